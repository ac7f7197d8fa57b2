# .github/workflows/raft-sim.yml: a sharded campaign with one report, and new seeds per commit.
name: raft-sim
on: [push, pull_request]

jobs:
  fuzz:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    strategy:
      fail-fast: false
      matrix:
        part: [1, 2, 3, 4]
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: npm ci
      # A violation fails the report job below, which merges the shards.
      - run: npx --no raft-sim fuzz --seeds from:${{ github.sha }} --time 3m --shard ${{ matrix.part }}/4 --reporter console || true
      - uses: actions/upload-artifact@v7
        with:
          name: results-${{ matrix.part }}
          path: results
          include-hidden-files: true

  report:
    needs: fuzz
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: npm ci
      - uses: actions/download-artifact@v8
        with:
          pattern: results-*
          path: results
      # This also writes annotations and the job summary.
      - run: npx --no raft-sim merge results --report report
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: report
          path: report
