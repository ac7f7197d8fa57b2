#!/usr/bin/env bash
# Writes 0.13.0/. Run it in the root of a built checkout.
set -eu
out=test/compatibility/stored/0.13.0
rm -rf "$out"

node --input-type=module - "$out/election.json" << 'END'
import { raft } from 'raft-sim';
import { recordSchedule } from 'raft-sim/property';
import { Cluster } from 'raft-sim/testing';
const cluster = new Cluster(raft);
cluster.elect(1);
const schedule = cluster.schedule();
const config = { ...schedule.config, freedoms: ['grouped-writes', 'copied-messages'] };
recordSchedule(process.argv[2], raft, { ...schedule, config, scenario: 'calm' });
END
node dist/cli/main.js export trace "$out/election.json" -o "$out/election.trace.jsonl"

# This seed has a long log, whose counters the result then holds.
(cd "$out" && node "$OLDPWD/dist/cli/main.js" fuzz --servers 3 --seeds adaptive-5:399..400 --shard 1/1 --results fuzz)

# Only the trends of a history with a hang have version 2.
project=$(mktemp -d)
echo "import { raft } from 'raft-sim'; export default { ...raft, step() { for (;;); } };" > "$project/peer.mjs"
(cd "$project" && node "$OLDPWD/dist/cli/main.js" fuzz --peer peer.mjs --since history --patience 2s) || [ $? = 5 ]
node dist/cli/main.js trends "$project/history" --json "$out/trends.json"
rm -r "$project"
