#!/usr/bin/env bash
# Usage: write-05839f2f-upgrade.sh CLONE
# Writes the files in 05839f2f/projects/upgrade with the raft-sim in CLONE, which must be built.
set -eu
clone=$(cd "$1" && pwd)
project=$(cd "$(dirname "$0")" && pwd)/05839f2f/projects/upgrade
work=$(mktemp -d)
trap 'rm -r "$work"' EXIT
cd "$work"
cp "$project"/*.{mjs,ts} .
mkdir node_modules
ln -s "$clone" node_modules/raft-sim

# Exit code 1 is a violation, which these commands are meant to find.
sim() { node "$clone/dist/cli/main.js" "$@" || [ $? = 1 ]; }
flags=(--servers 3 --jobs 1 --no-shrink)

stale=(fuzz --peer stale.mjs --seeds adaptive-4:1..24 "${flags[@]}")
sim "${stale[@]}" --max-failures 100 --reporter json=baseline.json
sim "${stale[@]}" --known baseline.json --shard 1/2 --results results
rm -r failures

for name in copies cached; do
  sim fuzz --peer $name.mjs --seeds calm:1..1 "${flags[@]}"
  mv failures/*.json $name-timed.json
done
sim shrink adaptive-4:1 --peer copies.mjs --servers 3 -o copies.json
sim shrink cached-timed.json --peer cached.mjs -o cached.json
sim export trace copies.json --peer copies.mjs -o copies.trace.jsonl

rm -r node_modules failures
sed -i "s|$clone/dist/cli/main.js|raft-sim|g" ./*.json
cp -r . "$project"
