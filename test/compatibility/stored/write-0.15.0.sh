#!/usr/bin/env bash
# Writes 0.15.0/. Run it in the root of a built checkout.
set -eu
out=test/compatibility/stored/0.15.0
rm -rf "$out"

node dist/cli/main.js fuzz --scenario calm --servers 3 --seeds 1..2 --shard 1/1 --results "$out/fuzz"

node --input-type=module - "$out/election.json" << 'END'
import { raft } from 'raft-sim';
import { recordSchedule } from 'raft-sim/property';
import { Cluster } from 'raft-sim/testing';
const cluster = new Cluster(raft);
cluster.elect(1);
const schedule = cluster.schedule();
const config = { ...schedule.config, courseTiming: ['late-service', 'long-pauses', 'inline-snapshots'] };
recordSchedule(process.argv[2], raft, { ...schedule, config, scenario: 'calm' });
END
node dist/cli/main.js export trace "$out/election.json" -o "$out/election.trace.jsonl"
