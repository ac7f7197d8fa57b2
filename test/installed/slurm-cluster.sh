#!/bin/bash
# Runs a command with a local two-node Slurm cluster: slurm-cluster.sh FOLDER COMMAND...
set -euo pipefail

FOLDER=$(realpath "$1")
shift
export SLURM_CONF="$FOLDER/slurm.conf"
HOST=$(hostname -s)

cat > "$SLURM_CONF" << CONF
ClusterName=test
SlurmctldHost=$HOST(127.0.0.1)
SlurmUser=root
AuthType=auth/munge
SchedulerParameters=sched_interval=1
ProctrackType=proctrack/linuxproc
TaskPlugin=task/none
SelectType=select/cons_tres
SelectTypeParameters=CR_CPU
ReturnToService=2
MpiDefault=none
SlurmctldPidFile=$FOLDER/slurmctld.pid
SlurmdPidFile=$FOLDER/slurmd-%n.pid
SlurmctldLogFile=$FOLDER/slurmctld.log
SlurmdLogFile=$FOLDER/slurmd-%n.log
StateSaveLocation=$FOLDER/state
SlurmdSpoolDir=$FOLDER/spool-%n
NodeName=w[1-2] NodeHostname=$HOST NodeAddr=127.0.0.1 Port=[17001-17002] CPUs=2
PartitionName=all Nodes=w[1-2] Default=YES State=UP
CONF
mkdir -p "$FOLDER/state" "$FOLDER/spool-w1" "$FOLDER/spool-w2"

pids=()
end() {
  kill "${pids[@]}" 2> /dev/null || true
  wait || true
}
trap end EXIT

if ! pgrep -x munged > /dev/null; then
  mkdir -p /run/munge
  chown munge: /run/munge
  setpriv --reuid=munge --regid=munge --clear-groups munged --foreground &
  pids+=($!)
  sleep 1
fi
# Paths must be absolute: otherwise the step daemon waits forever for its configuration.
slurmctld -D -f "$SLURM_CONF" &
pids+=($!)
for node in w1 w2; do
  slurmd -D -f "$SLURM_CONF" -N "$node" &
  pids+=($!)
done
for _ in $(seq 150); do
  sinfo --noheader --states=idle --format=%D 2> /dev/null | grep -q 2 && break
  sleep 0.2
done
sinfo --noheader --states=idle --format=%D | grep -q 2 || exit 3

"$@"
