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
      - uses: actions/checkout@v4
      - name: The tag matches the version and the changelog
        run: |
          version=$(sed -n 's/^version = "\(.*\)"$/\1/p' Cargo.toml)
          [ "$GITHUB_REF_NAME" = "v$version" ] || { echo "The tag is $GITHUB_REF_NAME, but Cargo.toml has $version." >&2; exit 1; }
          grep -qxF "## $version" CHANGELOG.md || { echo "CHANGELOG.md has no section for $version." >&2; exit 1; }
      - run: gh release create "$GITHUB_REF_NAME" --draft --repo "$GITHUB_REPOSITORY" --notes "See CHANGELOG.md."
        env:
          GH_TOKEN: ${{ github.token }}
  archive:
    needs: draft
    strategy:
      matrix:
        machine: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.machine }}
    steps:
      - uses: actions/checkout@v4
      # A program needs the C library that it was built with, or a later one. The Debian 12
      # container fixes that version, whatever the runner has.
      - run: docker run --rm --volume "$PWD:/source" --workdir /source rust:1-bookworm .ci/archive
      - run: gh release upload "$GITHUB_REF_NAME" target/archive/*.tar.gz*
        env:
          GH_TOKEN: ${{ github.token }}
