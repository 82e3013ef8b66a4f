name: Weekly
on:
  schedule:
    - cron: "17 2 * * 6"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  thorough:
    runs-on: ubuntu-latest
    strategy:
      fail-fast: false
      matrix:
        part: [1, 2, 3, 4]
    steps:
      - uses: actions/checkout@v4
      - run: rustup update stable
      - run: .ci/weekly thorough
        env:
          PARTITION: ${{ matrix.part }}/${{ strategy.job-total }}
  others:
    runs-on: ubuntu-latest
    strategy:
      fail-fast: false
      matrix:
        job: [tests, whole, build_once, packages, nodes, policies, seeds, processes, release, oracles, walks, faults, servers]
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
      - run: rustup update stable
      - uses: taiki-e/install-action@v2
        with:
          tool: cargo-deny
      - run: .ci/tools
      - if: matrix.job == 'servers'
        run: sudo apt-get install --yes mariadb-server
      - if: matrix.job == 'servers'
        uses: mamba-org/setup-micromamba@v2
      - run: .ci/weekly ${{ matrix.job }}
