name: raft
on: [push, pull_request]

jobs:
  raft:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 24
      - uses: actions/setup-go@v5
        with:
          go-version: '1.26'
      # package.json says where raft-sim comes from: a file in this repository, or a URL.
      - run: npm ci
      - run: npm run typecheck
      - run: npm test
      # Fails for failures that baseline.json lacks, or that have become more frequent.
      - run: npm run simulate
      # The runs that failed, for `replay`, `shrink` and `step`.
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: failures
          path: failures
          # Shrunk schedules are in failures/.shrunk.
          include-hidden-files: true
          if-no-files-found: ignore
