# .github/workflows/raft-sim-nightly.yml: new seeds each night, and a page of trends.
# GitHub publishes the page once "GitHub Actions" is the source under Settings, Pages.
name: raft-sim nightly
on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

concurrency: raft-sim-nightly

jobs:
  fuzz:
    runs-on: ubuntu-latest
    timeout-minutes: 150
    permissions:
      contents: read
      pages: write
      id-token: write
    environment: github-pages
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: npm ci
      - uses: actions/cache/restore@v5
        with:
          path: campaigns
          key: raft-sim-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: raft-sim-
      - run: npx --no raft-sim fuzz --since campaigns --time 2h
      # A violation fails the job, but must still be recorded for the next night.
      - if: always()
        uses: actions/cache/save@v5
        with:
          path: campaigns
          key: raft-sim-${{ github.run_id }}-${{ github.run_attempt }}
      - if: always()
        run: npx --no raft-sim trends campaigns --html site/index.html
      # A re-run keeps the artefact of the first attempt, and a deployment needs a unique name.
      - if: always()
        uses: actions/upload-pages-artifact@v5
        with:
          name: github-pages-${{ github.run_attempt }}
          path: site
      - if: always()
        uses: actions/deploy-pages@v5
        with:
          artifact_name: github-pages-${{ github.run_attempt }}
