name: CI
on: [push, pull_request]

permissions:
  contents: read

jobs:
  platforms:
    strategy:
      fail-fast: false
      matrix:
        os: [windows-latest, macos-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    env:
      TIER: ci
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: npm ci
      - run: node tools/build/run-cached.js fuzz --seeds 1..1000
      - run: npm run check:static
      - run: node --import tsx test/golden/golden.ts --every 11
      - run: npx jest test/installed/set-ups

  ci:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        part:
          - tests 1/6
          - tests 2/6
          - tests 3/6
          - tests 4/6
          - tests 5/6
          - tests 6/6
          - package
          - versions
          - campaigns
    # The script installs Debian 12's packages as root. Tests of signals need an init process.
    container:
      image: buildpack-deps:bookworm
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
      - run: .ci/run ${{ matrix.part }}
