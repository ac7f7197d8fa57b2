#!/usr/bin/env bash
# Writes 0.15.0/. Run it in the root of a built checkout.
set -eu
out=test/compatibility/stored/0.15.0
rm -rf "$out"

node dist/cli/main.js fuzz --scenario calm --servers 3 --seeds 1..2 --shard 1/1 --results "$out/fuzz"
