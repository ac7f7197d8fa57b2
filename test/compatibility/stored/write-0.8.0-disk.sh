#!/usr/bin/env bash
# Usage: write-0.8.0-disk.sh CLONE
# Replaces the files in 0.8.0/projects/disk, with the raft-sim in CLONE, which must be built.
set -eu
clone=$(cd "$1" && pwd)
target=$(cd "$(dirname "$0")" && pwd)/0.8.0/projects/disk
work=$(mktemp -d)
trap 'rm -r "$work"' EXIT
mkdir "$work/node_modules" "$work/disk"
ln -s "$clone" "$work/node_modules/raft-sim"
echo '{ "type": "module" }' > "$work/package.json"
cd "$work/disk"

# Exit code 1 is a violation, which the first command is meant to find.
sim() { node "$clone/dist/cli/main.js" "$@" --peer wal-peer.ts || [ $? = 1 ]; }

# The peer is the class template on its write-ahead log, which here ignores a failed sync and stops
# reading at the first bad line.
cp "$clone"/examples/class/{raft,wal,wal-adapter,wal-peer}.ts .
sed -i 's/this.file!.sync()/&.catch(() => {})/; s/isTorn = true;/break;/' wal.ts
sed -i '/diskDamage/d' wal-peer.ts
sim fuzz --servers 3 --jobs 1
cp failures/.shrunk/*.json error.json
sim export trace error.json -o error.trace.jsonl

rm -rf "$target"
mkdir -p "$target"
cp ./*.ts error.* "$target"
