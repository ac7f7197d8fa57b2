#!/bin/bash
# One campaign on every core of one or more machines, with GNU parallel. NODES=alice@node1,node2
# names machines that are reachable by ssh and share this folder, where the project is installed.
set -euo pipefail

NODES=${NODES:-:}
PARTS=${PARTS:-64}
SEEDS=${SEEDS:-1..10000000}

mkdir -p results
# If a machine fails, its shard resumes elsewhere. The merge below reports any violation.
seq "$PARTS" | parallel --sshlogin "$NODES" --workdir "$PWD" --retries 3 \
  "npx --no raft-sim fuzz --seeds $SEEDS --shard {}/$PARTS --jobs 1 --reporter console" > results/parts.log || true
npx --no raft-sim merge results
