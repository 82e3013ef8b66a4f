name: CI
on:
  push:
    branches: [main]
  pull_request:
permissions:
  contents: read
jobs:
  run:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v4
        with:
          # The released API and the changed handlers are found in the history.
          fetch-depth: 0
      - run: rustup update stable
      - uses: taiki-e/install-action@v2
        with:
          tool: cargo-deny,cargo-semver-checks
      # It installs the databases, z3 and a browser with .ci/tools.
      - run: .ci/run
        env:
          BASE: ${{ github.event.pull_request.base.sha }}
