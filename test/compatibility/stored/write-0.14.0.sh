#!/usr/bin/env bash
# Writes 0.14.0/. Run it in the root of a built checkout.
set -eu
out=test/compatibility/stored/0.14.0
rm -rf "$out"

node --input-type=module - "$out/election.json" << 'END'
import { raft } from 'raft-sim';
import { recordSchedule } from 'raft-sim/property';
import { Cluster } from 'raft-sim/testing';
const cluster = new Cluster(raft);
cluster.elect(1);
const schedule = cluster.schedule();
const config = { ...schedule.config, silentServers: true };
recordSchedule(process.argv[2], raft, { ...schedule, config, scenario: 'calm' });
END
node dist/cli/main.js export trace "$out/election.json" -o "$out/election.trace.jsonl"
