#!/usr/bin/env bash
# Usage: write-5dc65f86.sh CLONE
# Writes the files in 5dc65f86/ with the raft-sim in CLONE, which must be built. The sources of the
# projects are already there, except those that are shared with cd654d90. It needs Go 1.26.
set -eu
clone=$(cd "$1" && pwd)
stored=$(cd "$(dirname "$0")" && pwd)
# Outside a repository, results do not record an unrelated commit.
work=$(mktemp -d)
trap 'rm -r "$work"' EXIT
cd "$stored/cd654d90"
shared=$(find projects/{clock,go,go-tests} -name '*.ts' -o -name '*.go' -o -name 'go.mod' -o -name 'go.sum')
tar c $shared | tar x -C "$work"
cd "$stored/5dc65f86"
tar c projects/{template,saved,undeclared}/*.ts | tar x -C "$work"
cp "$stored/idle-raft.ts" "$work"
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

# Writes the result of a campaign into $1, and its report beside it.
campaign() {
  local name=$1
  shift
  sim fuzz --jobs 1 --no-shrink --shard 1/1 --results "$name" --reporter "json=$name.report.json" "$@"
}

canary=(--scenario canary --strategy macros --servers 3 --jobs 1)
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
sim fuzz "${canary[@]}" --max-failures 1 --since history --reporter json=report.json
sim trends history --json trends.json
sim fuzz "${canary[@]}" --seeds 1..8 --max-failures 100 --no-shrink --failures found --reporter json=baseline.json
rm -r found

# A journal of a campaign that was killed.
node "$clone/dist/cli/main.js" fuzz "${canary[@]}" --seeds 1..60 --max-failures 100 --no-shrink --failures interrupted &
until compgen -G 'interrupted/*.journal' > /dev/null; do kill -0 $!; sleep 0.01; done
kill -9 $!
wait $! || true
find interrupted -name '.*' -type f -delete
sim fuzz "${canary[@]}" --seeds 1..60 --max-failures 100 --no-shrink --failures found --reporter json=interrupted.report.json
rm -r found

cd "$work/projects/saved"
sim fuzz --peer peer.ts#votesTwice --scenario portfolio --servers 3 --jobs 1 --seeds 1..20 --failures found
sim save found/.shrunk/*.json --peer peer.ts#votesTwice --as votes-twice --directory regressions
rm -r found

cd ../undeclared
campaign results --peer peer.ts --scenario calm@uniform --servers 3 --seeds 1..1
sim shrink results/*.json --peer peer.ts -o shrunk.json
sim export trace shrunk.json --peer peer.ts -o shrunk.trace.jsonl

cd ../template
campaign results --seeds 1..6
campaign store-results --peer store-peer.ts --seeds 1..4
sim export trace 1 --scenario calm --servers 3 --to 30 -o timed.trace.jsonl
sim export trace 1 --strategy macros --servers 3 --to 30 -o walk.trace.jsonl
fail forgetful --peer forgetful.ts --strategy macros

cd ../clock
fail timed --scenario chaos
fail walk --strategy macros

cd ../go
campaign etcd-results --peer etcd.ts#raft --seeds 1..4
# These seeds fail early, and without a panic, whose report would name the module cache.
for run in etcd:83 hashicorp:26; do
  sim fuzz --peer "${run%:*}.ts#raft" --scenario adaptive-2 --servers 3 --seeds "${run#*:}..${run#*:}" \
    --jobs 1 --no-shrink --failures found
  mv found/*.json "${run%:*}.json"
  rm -r found
done
sim export trace 1 --peer etcd.ts#raft --servers 3 --to 30 -o etcd-seed.trace.jsonl
campaign hashicorp-results --peer hashicorp.ts#raft --seeds 1..2
sed -i "s|$(go env GOMODCACHE)|GOMODCACHE|" hashicorp-results.report.json
sim export trace hashicorp.json --peer hashicorp.ts#raft --to 20 -o hashicorp.trace.jsonl

cd ../go-tests
sim lab --peer counter --own-tests --seeds 1..1 --jobs 1 --shard 1/1 --results results
cp results/TestAdds-*.json test-run.json

cd "$work"
rm -r node_modules package.json idle-raft.ts $shared
find . -type d -empty -delete
cp -r . "$stored/5dc65f86"
