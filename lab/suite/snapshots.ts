/** Part 2D: log compaction with snapshots. */
import type { Harness } from '../harness/harness.ts';
import { SNAPSHOT_INTERVAL } from '../harness/services.ts';
import type { RaftTest } from './lab-test.ts';

const ROUNDS = 30;
const CRASH_ROUNDS = 5;
/** Bytes of Raft state. A log that is never compacted reaches this within a few rounds. */
const LOG_LIMIT = 2000;

/** The fault that one server suffers in each round. */
type Fault = 'none' | 'disconnect' | 'crash';

async function snapshotRounds(h: Harness, fault: Fault): Promise<void> {
  await h.one(h.command(), h.servers, true);
  let leader = await h.checkOneLeader();
  for (let round = 0; round < ROUNDS; round++) {
    // In every third round the leader is the victim. The other server then usually rejects the
    // commands, unless the fault made it the leader.
    const next = (leader + 1) % h.servers;
    const [victim, sender] = round % 3 === 1 ? [leader, next] : [next, leader];
    if (fault === 'disconnect') h.disconnect(victim);
    if (fault === 'crash') h.crash1(victim);
    if (fault !== 'none') await h.one(h.command(), h.servers - 1, true);

    const commands = drawCommandCount(h);
    for (let k = 0; k < commands; k++) h.start(sender, h.command());
    // Without a fault, wait for all servers, so that none of them needs InstallSnapshot.
    await h.one(h.command(), fault === 'none' ? h.servers : h.servers - 1, true);
    const size = h.logSize();
    if (size >= LOG_LIMIT) h.fail(`expected less than ${LOG_LIMIT} bytes of log, found ${size}`);

    if (fault === 'none') continue;
    // Bring the victim back. It is usually too far behind to catch up from the log.
    if (fault === 'crash') h.start1(victim);
    h.connect(victim);
    await h.one(h.command(), h.servers, true);
    leader = await h.checkOneLeader();
  }
}

/** Returns roughly enough commands to trigger a snapshot. */
function drawCommandCount(h: Harness): number {
  return SNAPSHOT_INTERVAL / 2 + h.int(SNAPSHOT_INTERVAL);
}

async function crashAll(h: Harness): Promise<void> {
  await h.one(h.command(), h.servers, true);
  for (let round = 0; round < CRASH_ROUNDS; round++) {
    const commands = drawCommandCount(h);
    for (let k = 0; k < commands; k++) await h.one(h.command(), h.servers, true);
    const before = await h.one(h.command(), h.servers, true);
    restartAll(h);
    const after = await h.one(h.command(), h.servers, true);
    if (after <= before) {
      h.fail(`expected an index above ${before} after the restart, found ${after}`);
    }
  }
}

async function snapshotInit(h: Harness): Promise<void> {
  await h.one(h.command(), h.servers, true);
  // Enough for a snapshot.
  for (let k = 0; k < SNAPSHOT_INTERVAL + 1; k++) await h.one(h.command(), h.servers, true);
  restartAll(h);
  // One command makes the servers persist again, which must preserve the existing snapshot.
  await h.one(h.command(), h.servers, true);
  restartAll(h);
  await h.one(h.command(), h.servers, true);
}

function restartAll(h: Harness): void {
  for (let i = 0; i < h.servers; i++) h.crash1(i);
  for (let i = 0; i < h.servers; i++) {
    h.start1(i);
    h.connect(i);
  }
}

const PART = { part: '2D', servers: 3, snapshots: true } as const;

/** The tests of part 2D, in the lab's order. */
export const snapshots: readonly RaftTest[] = [
  {
    ...PART,
    name: 'TestSnapshotBasic2D',
    title: 'snapshots basic',
    reliable: true,
    catches: 'a log that is not trimmed, indexes that are wrong once it is',
    run: (h) => snapshotRounds(h, 'none'),
  },
  {
    ...PART,
    name: 'TestSnapshotInstall2D',
    title: 'install snapshots (disconnect)',
    reliable: true,
    catches: 'a follower that gets no snapshot, commands applied out of order around it',
    run: (h) => snapshotRounds(h, 'disconnect'),
  },
  {
    ...PART,
    name: 'TestSnapshotInstallUnreliable2D',
    title: 'install snapshots (disconnect+unreliable)',
    reliable: false,
    catches: 'a stale or repeated snapshot that rolls a service back',
    run: (h) => snapshotRounds(h, 'disconnect'),
  },
  {
    ...PART,
    name: 'TestSnapshotInstallCrash2D',
    title: 'install snapshots (crash)',
    reliable: true,
    catches: 'a restart that does not restore both the snapshot and the log',
    run: (h) => snapshotRounds(h, 'crash'),
  },
  {
    ...PART,
    name: 'TestSnapshotInstallUnCrash2D',
    title: 'install snapshots (unreliable+crash)',
    reliable: false,
    catches: 'late snapshots at a server that restarted',
    run: (h) => snapshotRounds(h, 'crash'),
  },
  {
    ...PART,
    name: 'TestSnapshotAllCrash2D',
    title: 'crash and restart all servers',
    reliable: true,
    catches: 'indexes that start over after all servers restart',
    run: crashAll,
  },
  {
    ...PART,
    name: 'TestSnapshotInit2D',
    title: 'snapshot initialization after crash',
    reliable: true,
    catches: 'a snapshot that is not read at a restart and is erased by the next write',
    run: snapshotInit,
  },
];
