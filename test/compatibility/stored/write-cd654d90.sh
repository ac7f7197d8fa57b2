#!/usr/bin/env bash
# Usage: write-cd654d90.sh CLONE
# Writes the files in cd654d90/ with the raft-sim in CLONE, which must be built. The sources of the
# projects are already there. It needs Go 1.26.
set -eu
clone=$(cd "$1" && pwd)
stored=$(cd "$(dirname "$0")" && pwd)
# Outside a repository, results do not record an unrelated commit.
work=$(mktemp -d)
trap 'rm -r "$work"' EXIT
cp -r "$stored/cd654d90/projects" "$stored/idle-raft.ts" "$work"
cd "$work"
mkdir node_modules
ln -s "$clone" node_modules/raft-sim
echo '{ "type": "module" }' > package.json

# Exit code 1 is a violation, which many of these commands are meant to find.
sim() { node "$clone/dist/cli/main.js" "$@" || [ $? = 1 ]; }

# Keeps the first failure of the campaign with the flags $2... as $1.json, and its shrunk form.
fail() {
  local name=$1
  shift
  sim fuzz --jobs 1 --servers 3 --seeds 1..200 --failures found "$@"
  mv found/*.json "$name.json"
  mv found/.shrunk/*.json "$name.short.json"
  rm -r found
}

# Writes two shards of a campaign into $1, and the report of the whole campaign beside them.
campaign() {
  local name=$1
  shift
  for shard in 1/2 2/2; do sim fuzz --jobs 1 --no-shrink --shard $shard --results "$name" "$@"; done
  sim fuzz --jobs 1 --no-shrink --failures found --reporter "json=$name.report.json" "$@"
  rm -rf found
}

canary=(--scenario canary --strategy macros --servers 3)
sim fuzz --scenario canary --servers 3 --seeds 1..20 --jobs 1 --failures found
mv found/*.json schedule.json
rm -r found
sim shrink schedule.json --output shrunk.json
sim export trace shrunk.json -o shrunk.trace.jsonl
sim export trace 2 --strategy macros --servers 3 --to 30 -o walk.trace.jsonl
sim coverage --servers 3 --seeds 1..4 --jobs 1 --json coverage.json
sim lab TestInitialElection2A --peer idle-raft.ts --seeds 1..2 --jobs 1 --failures found
mv found/TestInitialElection2A-1-*.json lab-run.json
rm -r found
flags=(--jobs 1 --shard 1/1 --results)
sim coverage --servers 3 --seeds 1..4 "${flags[@]}" shards/coverage
sim lab TestInitialElection2A --seeds 1..2 "${flags[@]}" shards/lab
sim bugs double-vote --strategy uniform --repeat 2 "${flags[@]}" shards/bugs
sim crash-points 1 --scenario calm --servers 3 --decisions 20 --limit 2 "${flags[@]}" shards/crash-points
sim fuzz "${canary[@]}" --jobs 1 --max-failures 1 --since history --reporter json=report.json
sim trends history --json trends.json

cd "$work/projects/class"
campaign results --seeds 1..20
sim export trace 1 --scenario calm --servers 3 --to 50 -o timed.trace.jsonl
sim export trace 1 --strategy macros --servers 3 --to 50 -o walk.trace.jsonl
fail forgetful --peer forgetful.ts --strategy macros

cd ../clock
fail timed --scenario chaos
fail walk --strategy macros
campaign results --strategy macros --servers 3 --seeds 1..2
sim export trace 1 --scenario calm --servers 3 --to 70 -o timed.trace.jsonl
sim export trace 1 --strategy macros --servers 3 --to 50 -o walk.trace.jsonl
sim export trace walk.short.json -o failing.trace.jsonl
sim lab TestRejoin2B TestBackup2B --seeds 1..2 "${flags[@]}" lab-results
sim crash-points 3 --scenario portfolio@macros --servers 3 --decisions 80 --limit 12 "${flags[@]}" crash-results
# These files are large, and merge writes them again.
rm lab-results/*.json crash-results/*.json

cd ../go
campaign etcd-results --peer etcd.ts#raft --seeds 1..4
# The report of a panic would name the module cache, so these seeds avoid one.
sim fuzz --peer etcd.ts#raft --seeds 83..83 --jobs 1 --failures found
mv found/*.json etcd.json
mv found/.shrunk/*.json etcd.short.json
rm -r found
sim export trace etcd.short.json --peer etcd.ts#raft --to 50 -o etcd-failing.trace.jsonl
sim export trace 1 --peer etcd.ts#raft --servers 3 --to 50 -o etcd-seed.trace.jsonl
sim shrink "$clone/examples/hashicorp/bugs/verify-counts-old-reply.json" --peer hashicorp.ts#raft -o hashicorp.json
sim export trace hashicorp.json --peer hashicorp.ts#raft --to 40 -o hashicorp.trace.jsonl

cd ../go-tests
sim lab --peer counter --own-tests --seeds 1..1 --jobs 1 --shard 1/1 --results results
cp results/TestAdds-*.json test-run.json

cd "$work"
rm -r node_modules package.json idle-raft.ts
cp -r . "$stored/cd654d90"
