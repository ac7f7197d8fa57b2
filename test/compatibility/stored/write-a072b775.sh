#!/usr/bin/env bash
# Usage: write-a072b775.sh CLONE
# Writes the files in a072b775/ with the raft-sim in CLONE, which must be built. The sources of the
# projects `pure`, `freedoms`, `class` and `express` are already there; the others are shared with
# cd654d90 and 0.8.0. It needs Go 1.26.
set -eu
clone=$(cd "$1" && pwd)
stored=$(cd "$(dirname "$0")" && pwd)
# Outside a repository, results do not record an unrelated commit.
work=$(mktemp -d)
trap 'rm -r "$work"' EXIT
cd "$stored/cd654d90"
find projects/{go,go-tests} -name '*.ts' -o -name '*.go' -o -name 'go.mod' -o -name 'go.sum' |
  tar c -T - | tar x -C "$work"
tar c -C "$stored/0.8.0" projects/disk/{raft,wal,wal-adapter,wal-peer}.ts | tar x -C "$work"
cp "$stored/idle-raft.ts" "$work"
cd "$work"
shared=$(find . -type f)
(cd "$stored/a072b775" && find projects -maxdepth 2 -name '*.[jt]s' | tar c -T -) | tar x
mkdir node_modules
ln -s "$clone" node_modules/raft-sim
ln -s "$clone"/node_modules/{express,fast-check} node_modules
echo '{ "type": "module" }' > package.json

# Exit code 1 is a violation, which many of these commands are meant to find.
sim() { node "$clone/dist/cli/main.js" "$@" || [ $? = 1 ]; }

# Writes the result of a campaign into $1, and its report beside it.
campaign() {
  local name=$1
  shift
  sim fuzz --jobs 1 --no-shrink --shard 1/1 --results "$name" --reporter "json=$name.report.json" "$@"
}

canary=(--scenario canary --strategy macros --servers 3 --jobs 1)
sim shrink 2 --scenario canary --output shrunk.json
sim export trace shrunk.json -o shrunk.trace.jsonl
sim coverage --servers 3 --seeds 1..4 --jobs 1 --json coverage.json
sim lab TestInitialElection2A --peer idle-raft.ts --seeds 1..2 --jobs 1 --failures found
mv found/TestInitialElection2A-1-*.json lab-run.json
rm -r found
flags=(--jobs 1 --shard 1/1 --results)
sim coverage --servers 3 --seeds 1..4 "${flags[@]}" shards/coverage
sim lab TestInitialElection2A --seeds 1..2 "${flags[@]}" shards/lab
sim bugs double-vote --strategy uniform --repeat 2 "${flags[@]}" shards/bugs
sim crash-points 1 --scenario calm --servers 3 --decisions 20 --limit 2 "${flags[@]}" shards/crash-points
sim fuzz "${canary[@]}" --max-failures 1 --no-shrink --since history --reporter json=report.json
sim trends history --json trends.json
sim fuzz "${canary[@]}" --seeds 1..8 --max-failures 100 --no-shrink --failures found --reporter json=baseline.json
rm -r found

# A journal of a campaign that was killed after some of its seeds.
node "$clone/dist/cli/main.js" fuzz "${canary[@]}" --seeds 1..60 --max-failures 100 --no-shrink --failures interrupted &
until grep -qs '"firstHash":"' interrupted/*.journal; do kill -0 $!; sleep 0.01; done
kill -9 $!
wait $! || true
find interrupted -name '.*' -type f -delete
sim fuzz "${canary[@]}" --seeds 1..60 --max-failures 100 --no-shrink --failures found --reporter json=interrupted.report.json
rm -r found

# The peer is the pure template as released, which votes twice.
cd "$work/projects/pure"
campaign results --servers 3 --seeds 1..4
node --import "$clone/node_modules/tsx/dist/loader.mjs" property.ts write
for name in shrunk own; do
  mv "$name"/*.json "property-$name.json"
done
sim save property-shrunk.json --as votes-twice --directory regressions

cd ../disk
campaign results --peer wal-peer.ts --scenario adaptive-5 --servers 3 --seeds 1..4

# Shrinks the first violation of the peer $2 into $1.json, and writes its trace.
failure() {
  local name=$1 peer=$2
  shift 2
  sim fuzz --peer "$peer" --scenario adaptive-5 --jobs 1 --no-shrink --failures found "$@"
  local files=(found/*.json)
  sim shrink "${files[0]}" --peer "$peer" -o "$name.json"
  sim export trace "$name.json" --peer "$peer" -o "$name.trace.jsonl"
  rm -r found
}

# These seeds have every freedom between them. Each trace holds a whole run.
cd ../freedoms
campaign results --peer peers.ts#correct --scenario adaptive-5 --servers 3 --seeds 1..12
for seed in 1 11 12; do
  sim export trace "adaptive-5:$seed" --peer peers.ts#correct --servers 3 -o "$seed.trace.jsonl"
done
failure rewinding peers.ts#rewinding --servers 3 --seeds 1..400

cd ../class
campaign results --peer peer.ts --scenario adaptive-5 --servers 3 --seeds 1..4
sim export trace adaptive-5:1 --peer peer.ts --servers 3 --from 100 --to 130 -o seed.trace.jsonl
failure forgetful forgetful.ts --servers 3 --seeds 1..4

cd ../express
campaign results --peer peer.ts --scenario adaptive-5 --servers 3 --seeds 1..2
failure votes-twice peer.ts --servers 3 --seeds 1..40

cd ../go
# This seed fails early, and without a panic, whose report would name the module cache.
sim fuzz --peer etcd.ts#raft --scenario adaptive-2 --servers 3 --seeds 83..83 --jobs 1 --no-shrink --failures found
mv found/*.json etcd.json
rm -r found
sim export trace 1 --peer hashicorp.ts#raft --scenario adaptive-2 --servers 3 --to 30 -o hashicorp.trace.jsonl

cd ../go-tests
sim lab --peer counter --own-tests --seeds 1..1 --jobs 1 --shard 1/1 --results results
cp results/TestAdds-*.json test-run.json

cd "$work"
rm -r node_modules package.json $shared
find . -type d -empty -delete
sed -i "s|$clone/dist/cli/main.js|raft-sim|g" $(find . -name '*.json')
cp -r . "$stored/a072b775"
