#!/bin/bash
# One campaign on a Slurm cluster: a job array for the shards, then a job that merges them.
# Run it where the project is installed, in a folder that all nodes share.
set -euo pipefail

PARTS=${PARTS:-16}
SEEDS=${SEEDS:-1..10000000}
CPUS=${CPUS:-2}

mkdir -p results
# A killed shard resumes where it stopped when Slurm restarts the same command.
array=$(sbatch --parsable --array="1-$PARTS" --cpus-per-task="$CPUS" --requeue --open-mode=append \
  --output='results/part-%a.log' \
  --wrap "npx --no raft-sim fuzz --seeds $SEEDS --shard auto --jobs $CPUS")
# The id of the job may be followed by a semicolon and the name of its cluster.
sbatch --parsable --dependency="afterany:${array%%;*}" --output=results/report.txt \
  --wrap 'npx --no raft-sim merge results --reporter console --reporter junit=results/report.xml'
