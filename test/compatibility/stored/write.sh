#!/usr/bin/env bash
# Usage: write.sh CLONE NAME
# Writes the fixtures in NAME/ with the raft-sim in CLONE, which must have its dependencies,
# and from 57d5cfd6 on must be built.
set -eu
clone=$(cd "$1" && pwd)
name=$2
stored=$(cd "$(dirname "$0")" && pwd)
mkdir "$stored/$name"
# Outside a repository, results do not record an unrelated commit.
work=$(mktemp -d)
trap 'rm -rf "$work/idle-raft.ts" "$work/project/node_modules"; cp -r "$work/." "$stored/$name"; rm -r "$work"' EXIT
cd "$work"
program=(node --import "$clone/node_modules/tsx/dist/loader.mjs" "$clone/cli/main.ts")
[ ! -f "$clone/dist/cli/main.js" ] || program=(node "$clone/dist/cli/main.js")

# Exit code 1 is a violation, which most of these commands are meant to find.
sim() { "${program[@]}" "$@" || [ $? = 1 ]; }

# Kills a campaign as soon as it has written its journal into the directory $1.
interrupt() {
  "${program[@]}" fuzz --jobs 1 --failures "$@" &
  until compgen -G "$1/*.journal" >/dev/null; do kill -0 $!; sleep 0.01; done
  kill -9 $!
  wait $! || true
  find "$1" -name '.*' -type f -delete
}

sim fuzz --scenario canary --peers 3 --seeds 1..20 --jobs 1 --failures found
mv found/*.json schedule.json
rm -r found
[ "$name" != ed79f76 ] || exit 0

sim shrink schedule.json --output shrunk.json
sim export trace shrunk.json -o shrunk.trace.jsonl
sim export trace 1 --scenario calm --peers 3 --to 60 -o start.trace.jsonl
sim export trace 3 --scenario chaos --peers 3 --from 480 --to 520 -o window.trace.jsonl
sim export trace 2 --strategy macros --peers 3 --to 60 -o walk.trace.jsonl
for trace in shrunk start; do
  sim export itf $trace.trace.jsonl --to 12 -o $trace.itf
done
sim save shrunk.json --as double-vote --directory regressions
# The generated test imports the clone by its path.
rm regressions/*.test.*
canary=(--scenario canary --strategy macros --peers 3)
interrupt interrupted "${canary[@]}" --seeds 1..60 --max-failures 100
sim coverage --peers 3 --seeds 1..4 --jobs 1 --json coverage.json
if [ "$name" = cb26ade ]; then
  interrupt interrupted-passing --peers 3 --seeds 1..100000
  exit
fi

cp "$stored/idle-raft.ts" .
sim lab TestInitialElection2A --peer idle-raft.ts --seeds 1..2 --jobs 1 --failures found
mv found/TestInitialElection2A-1-*.json lab-run.json
rm -r found
[ "$name" != 0489697 ] || exit 0

for shard in 1/2 2/2; do
  flags=(--jobs 1 --shard $shard --results)
  sim fuzz "${canary[@]}" --seeds 1..4 "${flags[@]}" shards/fuzz
  sim coverage --peers 3 --seeds 1..4 "${flags[@]}" shards/coverage
  sim lab TestInitialElection2A --seeds 1..2 "${flags[@]}" shards/lab
  sim bugs double-vote --strategy uniform --repeat 2 "${flags[@]}" shards/bugs
  sim crash-points 1 --scenario calm --peers 3 --decisions 20 --limit 2 "${flags[@]}" shards/crash-points
done
sim fuzz "${canary[@]}" --jobs 1 --max-failures 1 --since history
sim trends history --json trends.json
sim fuzz "${canary[@]}" --jobs 1 --seeds 1..60 --max-failures 100 --failures found --reporter json=report.json
rm -r found
[ "$name" != f7a05a6 ] || exit 0

# A user's project: a saved regression with its test, and passing results of the user's own peer.
mkdir -p project/node_modules
cd project
ln -s "$clone" node_modules/raft-sim
echo '{ "type": "module" }' > package.json
cat > peer.ts <<'END'
import { createRaftPeer } from 'raft-sim/raft';

export default createRaftPeer({});
export const votesTwice = createRaftPeer({ mayVoteFor: () => true });
END
own=(--scenario portfolio --peers 3 --jobs 1)
for shard in 1/2 2/2; do
  sim fuzz --peer peer.ts "${own[@]}" --seeds 1..4 --shard $shard
done
sim fuzz --peer peer.ts#votesTwice "${own[@]}" --seeds 1..20 --failures found
sim save found/.shrunk/*.json --peer peer.ts#votesTwice --as votes-twice --directory regressions
rm -r found
