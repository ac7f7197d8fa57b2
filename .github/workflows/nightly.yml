name: Nightly
on:
  schedule:
    - cron: '23 1 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  nightly:
    runs-on: ubuntu-latest
    # GitHub ends a job after six hours, so the run is split into parts.
    timeout-minutes: 350
    strategy:
      fail-fast: false
      matrix:
        part: [tests 1/4, tests 2/4, tests 3/4, tests 4/4, versions, campaigns]
    # This is the image of ci.yml with Cargo, which builds raft-rs.
    container:
      image: rust:1-bookworm
      options: --init
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: actions/setup-go@v7
        with:
          go-version: '1.27'
          cache: false
      # The checkout belongs to another user than the container's.
      - run: git config --system --add safe.directory '*'
      - run: .ci/nightly ${{ matrix.part }}
