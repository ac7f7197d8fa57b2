#!/usr/bin/env bash
# Writes 0.11.0/. Run it in the root of a built checkout, and give it a built checkout of 0.10.0.
set -eu
old=$(cd "$1" && pwd)
out=test/compatibility/stored/0.11.0
rm -rf "$out"

# The built package in the directory $1 records an election in the file $2.
record() {
  (cd "$1" && node --input-type=module - "$2") << 'END'
import { raft } from 'raft-sim';
import { recordSchedule } from 'raft-sim/property';
import { Cluster } from 'raft-sim/testing';
const cluster = new Cluster(raft);
cluster.elect(1);
recordSchedule(process.argv[2], raft, { ...cluster.schedule(), scenario: 'calm' });
END
}

record . "$out/election.json"
node dist/cli/main.js export trace "$out/election.json" -o "$out/election.trace.jsonl"

earlier=$out/crash-points-of-0.10.0
record "$old" "$PWD/$earlier.json"
node "$old/dist/cli/main.js" crash-points "$earlier.json" --limit 2 --shard 1/2 --results "$earlier"

# The older baseline makes this result omit some checks.
(cd "$out" && node "$OLDPWD/dist/cli/main.js" fuzz --scenario canary@macros --servers 3 --seeds 1..8 \
  --known ../05839f2f/baseline.json --shard 1/1 --results fuzz)
