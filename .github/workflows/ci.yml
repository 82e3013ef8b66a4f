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
    strategy:
      fail-fast: false
      matrix:
        job: [lint, api, hosts, tests, mutants]
    steps:
      - uses: actions/checkout@v4
        with:
          # The changed handlers are found in the history.
          fetch-depth: 0
      - run: rustup update stable
      - uses: Swatinem/rust-cache@v2
        with:
          key: ${{ matrix.job }}
      # It installs the databases, z3 and a browser with .ci/tools.
      - run: .ci/run ${{ matrix.job }}
        env:
          BASE: ${{ github.event.pull_request.base.sha || github.event.before }}
