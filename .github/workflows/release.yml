name: Release
on:
  push:
    tags: ["v*"]
permissions:
  contents: write
jobs:
  draft:
    runs-on: ubuntu-latest
    steps:
      - run: gh release create "$GITHUB_REF_NAME" --draft --repo "$GITHUB_REPOSITORY" --notes "See CHANGELOG.md."
        env:
          GH_TOKEN: ${{ github.token }}
  archive:
    needs: draft
    strategy:
      matrix:
        # A program needs the C library that it was built with, or a later one.
        machine: [ubuntu-22.04, ubuntu-22.04-arm]
    runs-on: ${{ matrix.machine }}
    steps:
      - uses: actions/checkout@v4
      - run: rustup update stable
      - run: .ci/archive
      - run: gh release upload "$GITHUB_REF_NAME" target/archive/*.tar.gz*
        env:
          GH_TOKEN: ${{ github.token }}
