#!/usr/bin/env bash
# Usage: write-89d26750.sh CLONE
# Writes the files in 89d26750/ with the raft-sim in CLONE, which must be built.
set -eu
clone=$(cd "$1" && pwd)
out=$(cd "$(dirname "$0")" && pwd)/89d26750
mkdir -p "$out"
cd "$out"

# Exit code 1 is the violation that is meant to be found.
sim() { node "$clone/dist/cli/main.js" "$@" || [ $? = 1 ]; }

sim shrink 2 --scenario canary --output shrunk.json
sim export trace shrunk.json -o shrunk.trace.jsonl
