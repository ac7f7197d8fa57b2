#!/usr/bin/env bash
# Usage: write-58558b5f.sh CLONE
# Writes the files in 58558b5f/ with the raft-sim in CLONE, which must be built. The sources of `service`,
# `property` and `go/node` are already there; the others are shared with 01fc6386 and cd654d90.
# It needs Go 1.26.
set -eu
clone=$(cd "$1" && pwd)
stored=$(cd "$(dirname "$0")" && pwd)
# Outside a repository, results do not record an unrelated commit.
work=$(mktemp -d)
trap 'rm -r "$work"' EXIT

# Copies the sources of the release $1 that are in the given projects.
sources() {
  (cd "$stored/$1" && shift && find "${@/#/projects/}" -regex '.*\.\(m?[jt]s\|go\|mod\|sum\)' -not -path '*/regressions/*' |
    tar c -T -) | tar x -C "$work"
}
cd "$work"
sources cd654d90 go go-tests
sources 01fc6386 pure class express lab go
cp "$stored/idle-raft.ts" .
shared=$(find . -type f)
sources 58558b5f service property go hang
mkdir node_modules
ln -s "$clone" node_modules/raft-sim
ln -s "$clone"/node_modules/{express,fast-check} node_modules
echo '{ "type": "module" }' > package.json

# Exit code 1 is a violation, which many of these commands are meant to find.
sim() { node "$clone/dist/cli/main.js" "$@" || [ $? = 1 ]; }

# Runs the command $2 as one shard, with its result in $1 and its report beside it.
result() {
  local name=$1
  shift
  sim "$@" --jobs 1 --shard 1/1 --results "$name" --reporter "json=$name.report.json"
}

# Leaves in $1 the journal of a campaign that was killed once that journal matched $2.
interrupt() {
  local folder=$1 pattern=$2
  shift 2
  node "$clone/dist/cli/main.js" "$@" --failures "$folder" &
  until grep -qs "$pattern" "$folder"/*.journal; do kill -0 $!; sleep 0.01; done
  kill -9 $!
  wait $! || true
  grep -q '"ended":false' "$folder"/*.journal
  find "$folder" -name '.*' -type f -delete
}

# Shrinks the first violation of the peer $2 into $1.json, and writes its trace.
failure() {
  local name=$1 peer=$2
  shift 2
  sim fuzz --peer "$peer" --servers 3 --jobs 1 --no-shrink --failures found "$@"
  local files=(found/*.json)
  sim shrink "${files[0]}" --peer "$peer" -o "$name.json"
  sim export trace "$name.json" --peer "$peer" -o "$name.trace.jsonl"
  rm -r found
}

canary=(--scenario canary --strategy macros --servers 3 --jobs 1)
flags=(--jobs 1 --shard 1/1 --results)
sim shrink 2 --scenario canary --output shrunk.json
sim export trace shrunk.json -o shrunk.trace.jsonl
sim coverage --servers 3 --seeds 1..4 --jobs 1 --json coverage.json
sim search --scenario bug-tail-forgotten --servers 2 -o search.json

sim coverage --servers 3 --seeds 1..4 "${flags[@]}" shards/coverage
sim bugs double-vote --strategy uniform --repeat 2 "${flags[@]}" shards/bugs
result shards/lab lab TestInitialElection2A --seeds 1..2
result shards/lab-failing lab TestInitialElection2A --peer idle-raft.ts --seeds 1..2
cp shards/lab-failing/TestInitialElection2A-1-*.json lab-run.json
sim crash-points 1 --scenario calm --servers 3 --decisions 20 --limit 2 "${flags[@]}" shards/crash-points
sim crash-points 1 --scenario bug-tail-forgotten --servers 3 --decisions 60 --limit 40 "${flags[@]}" shards/crash-points-failing
for shard in 1/2 2/2; do
  sim fuzz "${canary[@]}" --seeds 1..4 --max-failures 100 --no-shrink --shard "$shard" --results shards/fuzz
done
sim fuzz "${canary[@]}" --seeds 1..4 --max-failures 100 --no-shrink --failures found --reporter json=shards/fuzz.report.json
rm -r found

sim fuzz "${canary[@]}" --max-failures 1 --no-shrink --since history --reporter json=report.json
sim trends history --json trends.json
sim fuzz "${canary[@]}" --seeds 1..8 --max-failures 100 --no-shrink --failures found --reporter json=baseline.json
rm -r found
interrupt interrupted '"firstHash":"' fuzz "${canary[@]}" --seeds 1..60 --max-failures 100 --no-shrink

# The peer is the pure template, which votes twice. Without its configuration, the scenario is adaptive-1.
cd "$work/projects/pure"
result default fuzz --no-config --peer peer.ts#raft --servers 3 --seeds 1..40
sim shrink default/*.json --no-config --peer peer.ts#raft -o default.json
sim save default.json --no-config --peer peer.ts#raft --as votes-twice --directory regressions

# `runs` chooses the scenario, which is adaptive-3, and the folder and the name of the file.
cd ../property
node --import "$clone/node_modules/tsx/dist/loader.mjs" property.ts 100 || [ $? = 1 ]

cd ../class
result results fuzz --peer peer.ts --scenario adaptive-5 --servers 3 --seeds 1..2
failure forgetful forgetful.ts --scenario adaptive-5 --seeds 1..4

cd ../express
failure votes-twice peer.ts --scenario adaptive-5 --seeds 1..40

cd ../service
failure wraps peer.ts --scenario adaptive-5 --seeds 1..40

cd ../lab
result lab-3/passing fuzz --peer raft --scenario lab-3 --seeds 1..2
result lab-3/failing fuzz --peer buggy --scenario lab-3 --servers 3 --seeds 1..1 --no-shrink
sim shrink lab-3/failing/*.json --peer buggy -o lab-3/shrunk.json
# Without --scenario, a solution gets lab-1.
failure default buggy --seeds 1..40
result ported lab TestSnapshotBasic3D --peer buggy --seeds 1..2
result own/passing lab TestOldLeaderReturns --own-tests --peer raft --seeds 1..2
result own/failing lab TestSnapshotSmall --own-tests --peer buggy --seeds 1..2
interrupt own/interrupted '"found":\[{' lab TestSnapshotSmall --own-tests --peer buggy --jobs 1 --seeds 1..400

# The loop on etcd/raft sends before it writes, and the store on hashicorp/raft needs whole reads in Restore.
cd ../go
failure node node/peer.ts --scenario adaptive-5 --seeds 1..20
failure store store-peer.ts --scenario adaptive-5 --seeds 1..20

# Trends have version 2 only if a run has hung.
cd ../hang
sim fuzz hanging.mjs --scenario calm --servers 3 --seeds 1..1 --jobs 1 --shard 1/1 --results history
sim trends history --json trends.json
rm -r history

cd ../go-tests
result results lab --peer counter --own-tests --seeds 1..1

cd "$work"
rm -r node_modules package.json $shared
find . -type d -empty -delete
sed -i "s|$clone/dist/cli/main.js|raft-sim|g" $(find . -name '*.json')
cp -r . "$stored/58558b5f"
