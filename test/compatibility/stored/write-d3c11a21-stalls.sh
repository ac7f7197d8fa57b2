#!/usr/bin/env bash
# Usage: write-d3c11a21-stalls.sh CLONE
# Writes d3c11a21/stalls/ with the raft-sim in CLONE, which must be built: a baseline and a schedule of a
# stall, and the first of two shards that ran with each of them as --known.
set -eu
clone=$(cd "$1" && pwd)
stored=$(cd "$(dirname "$0")" && pwd)
work=$(mktemp -d)
trap 'rm -r "$work"' EXIT
cd "$work"

fuzz() {
  node "$clone/dist/cli/main.js" fuzz --scenario bug-joint-for-ever --servers 3 --seeds 2..5 --jobs 1 \
    --no-shrink --max-failures 100 "$@" || [ $? = 1 ]
}

fuzz --failures found --reporter json=counts.json
cp "$clone/docs/bugs/joint-for-ever.json" stall.json
for name in counts stall; do
  fuzz --known $name.json --shard 1/2 --results "with-$name"
done
rm -rf found node_modules .raft-sim
sed -i "s|$clone/dist/cli/main.js|raft-sim|g" counts.json
mkdir -p "$stored/d3c11a21/stalls"
cp -r ./* "$stored/d3c11a21/stalls"
