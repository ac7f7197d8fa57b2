#!/usr/bin/env bash
# Usage: write-0.7.0.sh CLONE
# Replaces the files in 0.7.0/, with the raft-sim in CLONE, which must be built. It needs Go 1.26.
set -eu
clone=$(cd "$1" && pwd)
stored=$(cd "$(dirname "$0")" && pwd)
# Outside a repository, results do not record an unrelated commit.
work=$(mktemp -d)
trap 'rm -r "$work"' EXIT
mkdir -p "$work/node_modules" "$work/projects/go"
cp "$stored"/cd654d90/projects/go/{etcd.ts,go.mod,go.sum} "$work/projects/go"
cd "$work"
ln -s "$clone" node_modules/raft-sim
echo '{ "type": "module" }' > package.json

# Exit code 1 is a violation, which the first command is meant to find.
sim() { node "$clone/dist/cli/main.js" "$@" || [ $? = 1 ]; }

flags=(--jobs 1 --no-shrink --shard 1/1)
sim fuzz --scenario canary --strategy macros --servers 3 --seeds 1..4 "${flags[@]}" --results shards/fuzz

# The peer is the class template on its write-ahead log, without the sync after an append.
mkdir projects/files
cd projects/files
cp "$clone"/examples/class/{raft,wal,wal-adapter,wal-peer}.ts .
sed -i '/this.file!.sync()/d' wal.ts
sim shrink 2 --scenario adaptive-2 --servers 3 --peer wal-peer.ts -o power.json
sim export trace power.json --peer wal-peer.ts -o power.trace.jsonl

cd ../go
sim fuzz --peer etcd.ts#raft --seeds 1..4 "${flags[@]}" --results etcd-results \
  --reporter json=etcd-results.report.json
rm etcd.ts go.mod go.sum

cd "$work"
rm -rf "$stored/0.7.0"
mkdir "$stored/0.7.0"
cp -r shards projects "$stored/0.7.0"
