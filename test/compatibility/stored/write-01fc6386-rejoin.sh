#!/usr/bin/env bash
# Usage: write-01fc6386-rejoin.sh CLONE
# Writes the files in 01fc6386/projects/rejoin with the raft-sim in CLONE, which must be built. The
# sources are already there. Every stored failure is a false alarm of Monotone Match.
set -eu
clone=$(cd "$1" && pwd)
project=$(cd "$(dirname "$0")" && pwd)/01fc6386/projects/rejoin
# Outside a repository, results do not record an unrelated commit.
work=$(mktemp -d)
trap 'rm -r "$work"' EXIT
cd "$work"
cp "$project"/*.js .
mkdir node_modules
ln -s "$clone" node_modules/raft-sim
echo '{ "type": "module" }' > package.json

fuzz=(node "$clone/dist/cli/main.js" fuzz --scenario adaptive-5 --jobs 1 --no-shrink --max-failures 100)
# Exit code 1 is a violation, which these commands are meant to find.
failing() { "${fuzz[@]}" "$@" || [ $? = 1 ]; }

# Seeds 32 and 33 fail, so each shard has a failure.
for shard in 1/2 2/2; do
  failing --peer peer.js --seeds 31..34 --shard "$shard" --results results
done
for shard in 1/2 2/2; do
  "${fuzz[@]}" --peer peer.js --seeds 31..34 --shard "$shard" --results knowing --known results/monotone-match-6ed6defa4b94df06.json
done
failing --peer peer.js --seeds 31..34 --failures found --reporter json=baseline.json
rm -r found

# A journal of a campaign that was killed after it had found a failure.
"${fuzz[@]}" --peer peer.js --seeds 31..70 --failures interrupted &
until grep -qs '"failing":\[{' interrupted/*.journal; do kill -0 $!; sleep 0.01; done
kill -9 $!
wait $! || true
find interrupted -name '.*' -type f -delete

# Without Monotone Match, this run goes on and violates Committed Never Truncated.
failing --peer truncating.js --seeds 32..32 --shard 1/1 --results truncating --reporter json=truncating.report.json

rm -r node_modules package.json
find . -type d -empty -delete
sed -i "s|$clone/dist/cli/main.js|raft-sim|g" $(find . -name '*.json')
cp -r . "$project"
