#!/usr/bin/env bash
# Usage: write-01fc6386.sh CLONE
# Writes the files in 01fc6386/ with the raft-sim in CLONE, which must be built. The sources of the
# projects `disk`, `go` and `go-tests` are shared with cd654d90 and 0.8.0; the others are already there.
# write-01fc6386-rejoin.sh writes the files of `rejoin`. It needs Go 1.26.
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
(cd "$stored/01fc6386" && find projects -maxdepth 2 -name '*.[jt]s' -o -name go.mod | tar c -T -) | tar x
(cd "$stored/01fc6386" && find projects/lab -name '*.go' | tar c -T -) | tar x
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

interrupt interrupted '"firstHash":"' fuzz "${canary[@]}" --seeds 1..60 --max-failures 100 --no-shrink
sim fuzz "${canary[@]}" --seeds 1..60 --max-failures 100 --no-shrink --failures found --reporter json=interrupted.report.json
rm -r found

# This failure needs a crash and a restart.
sim search --scenario bug-tail-forgotten --servers 2 -o search.json

# The peer is the pure template as released, which votes twice.
cd "$work/projects/pure"
campaign results --servers 3 --seeds 1..4
node --import "$clone/node_modules/tsx/dist/loader.mjs" property.ts write
for name in shrunk own; do
  mv "$name"/*.json "property-$name.json"
done
sim save property-shrunk.json --as votes-twice --directory regressions
sim search --servers 2 -o search.json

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

# These seeds have every freedom between them.
cd ../freedoms
campaign results --peer peers.ts#correct --scenario adaptive-5 --servers 3 --seeds 1..12
failure rewinding peers.ts#rewinding --servers 3 --seeds 1..400

cd ../class
campaign results --peer peer.ts --scenario adaptive-5 --servers 3 --seeds 1..4
sim export trace adaptive-5:1 --peer peer.ts --servers 3 --from 100 --to 130 -o seed.trace.jsonl
failure forgetful forgetful.ts --servers 3 --seeds 1..4

cd ../express
campaign results --peer peer.ts --scenario adaptive-5 --servers 3 --seeds 1..2
failure votes-twice peer.ts --servers 3 --seeds 1..40

# Shrinks the liveness failure of the peer $2 with the seed $3 into $1.json. Its trace ends at event $4.
stall() {
  campaign "$1" --peer "$2" --servers 3 --seeds "adaptive-5:$3..$3"
  sim shrink "adaptive-5:$3" --peer "$2" --servers 3 -o "$1.json"
  sim export trace "$1.json" --peer "$2" --to "$4" -o "$1.trace.jsonl"
}

# With seed 4, n3 is lost in event 463, and leaves the requests of the next election unanswered.
cd ../silent
campaign results --peer peer.ts --servers 3 --seeds adaptive-5:3..5
sim export trace adaptive-5:4 --peer peer.ts --servers 3 --from 460 --to 490 -o seed.trace.jsonl
stall waiting waiting-peer.ts 4 30

# With seed 5, n3 restarts with an empty disk in event 176.
cd ../emptied
campaign results --peer peers.ts#correct --servers 3 --seeds adaptive-5:1..6
sim export trace adaptive-5:5 --peer peers.ts#correct --servers 3 --from 170 -o seed.trace.jsonl
stall stuck peers.ts#stuck 1 70

# The two scenarios give other runs for seeds 6 to 9. Of seeds 4 to 9, `buggy` fails only the first.
cd ../lab
for scenario in lab-1 lab-2; do
  campaign "$scenario/passing" --peer raft --scenario "$scenario" --seeds 6..9
  sim export trace "$scenario:6" --peer raft --from 400 --to 430 -o "$scenario/seed.trace.jsonl"
  fuzz=(fuzz --peer buggy --scenario "$scenario" --jobs 1 --no-shrink --max-failures 100)
  for shard in 1/2 2/2; do
    sim "${fuzz[@]}" --seeds 4..9 --shard "$shard" --results "$scenario/failing"
  done
  sim "${fuzz[@]}" --seeds 4..9 --failures found --reporter "json=$scenario/failing.report.json"
  sim shrink "$scenario"/failing/*.json --peer buggy -o "$scenario/shrunk.json"
  sim export trace "$scenario/shrunk.json" --peer buggy -o "$scenario/shrunk.trace.jsonl"
  interrupt "$scenario/interrupted" '"failing":\[{' "${fuzz[@]}" --seeds 4..30
  sim "${fuzz[@]}" --seeds 4..30 --failures found --reporter "json=$scenario/interrupted.report.json"
  rm -r found
done
sim lab TestReElection3A TestPersist13C --peer raft --seeds 1..2 "${flags[@]}" ported --reporter json=ported.report.json

sim lab --own-tests --peer raft --seeds 1..2 "${flags[@]}" own/passing --reporter json=own/passing.report.json
own=(lab TestOldLeaderReturns TestSnapshotSmall --own-tests --peer buggy --jobs 1)
for shard in 1/2 2/2; do
  sim "${own[@]}" --seeds 1..2 --shard "$shard" --results own/failing
done
sim "${own[@]}" --seeds 1..2 --failures found --reporter json=own/failing.report.json
cp own/failing/TestSnapshotSmall-1-*.json own/test-run.json
interrupt own/interrupted '"found":\[{' "${own[@]}" --seeds 1..40
sim "${own[@]}" --seeds 1..40 --failures found --reporter json=own/interrupted.report.json
rm -r found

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
cp -r . "$stored/01fc6386"
