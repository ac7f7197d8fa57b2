/** Part 2B: log replication. Servers may be disconnected, but they never crash. */
import type { LabCommand } from '../api/api.ts';
import { randomString, ELECTION_TIMEOUT_MS } from '../harness/base-harness.ts';
import type { Harness } from '../harness/harness.ts';
import { Tasks } from '../harness/tasks.ts';
import type { RaftTest } from './lab-test.ts';

/** How often a test starts over after a change of term. */
const TRIES = 5;
async function basicAgree(h: Harness): Promise<void> {
  for (let index = 1; index <= 3; index++) {
    const { count } = h.nCommitted(index);
    if (count > 0) {
      h.fail(`expected nothing at index ${index} yet, found that ${count} servers applied it`);
    }
    // A no-op entry that reaches the service would shift the indexes.
    await expectIndex(h, index, 100 * index);
  }
}

async function rpcBytes(h: Harness): Promise<void> {
  await h.one(99, h.servers, false);
  const before = h.bytesTotal();
  let sent = 0;
  for (let index = 2; index < 12; index++) {
    const command = randomString(h, 5000);
    await expectIndex(h, index, command);
    sent += command.length;
  }
  const bytes = h.bytesTotal() - before;
  const limit = h.servers * sent + 50_000;
  if (bytes > limit) {
    h.fail(`expected at most ${limit} bytes for ${sent} bytes of commands, found ${bytes}`);
  }
}

/** Commits a command without retrying, and checks that it has exactly `index`. */
async function expectIndex(h: Harness, index: number, command: number | string): Promise<void> {
  const found = await h.one(command, h.servers, false);
  if (found !== index) h.fail(`expected agreement at index ${index}, found it at ${found}`);
}

const PART = { part: '2B', reliable: true, snapshots: false } as const;

/** The tests of part 2B, in the lab's order. */
export const replication: readonly RaftTest[] = [
  {
    ...PART,
    name: 'TestBasicAgree2B',
    title: 'basic agreement',
    servers: 3,
    catches: 'commands applied too soon or at the wrong index, entries that were never proposed',
    run: basicAgree,
  },
  {
    ...PART,
    name: 'TestRPCBytes2B',
    title: 'RPC byte count',
    servers: 3,
    catches: 'a leader that sends an entry to a follower more than once',
    run: rpcBytes,
  },
  {
    ...PART,
    name: 'TestFollowerFailure2B',
    title: 'test progressive failure of followers',
    servers: 3,
    catches: 'a commit without a majority after followers fail',
    run: followerFailure,
  },
  {
    ...PART,
    name: 'TestLeaderFailure2B',
    title: 'test failure of leaders',
    servers: 3,
    catches: 'a commit without a majority after leaders fail',
    run: leaderFailure,
  },
  {
    ...PART,
    name: 'TestFailAgree2B',
    title: 'agreement after follower reconnects',
    servers: 3,
    catches: 'a follower that never catches up, or whose high term keeps disrupting the cluster',
    run: failAgree,
  },
  {
    ...PART,
    name: 'TestFailNoAgree2B',
    title: 'no agreement if too many followers disconnect',
    servers: 5,
    catches: 'a commit without a majority, entries that are lost or invented afterwards',
    run: failNoAgree,
  },
  {
    ...PART,
    name: 'TestConcurrentStarts2B',
    title: 'concurrent Start()s',
    servers: 3,
    catches: 'one index for two commands, entries that overwrite each other',
    run: concurrentStarts,
  },
  {
    ...PART,
    name: 'TestRejoin2B',
    title: 'rejoin of partitioned leader',
    servers: 3,
    catches: 'a conflicting tail that survives, equal commands mistaken for equal entries',
    run: rejoin,
  },
  {
    ...PART,
    name: 'TestBackup2B',
    title: 'leader backs up quickly over incorrect follower logs',
    servers: 5,
    catches:
      'a leader that searches for the common prefix one entry at a time, or in the wrong place',
    run: backup,
  },
  {
    ...PART,
    name: 'TestCount2B',
    title: "RPC counts aren't too high",
    servers: 3,
    catches: 'too many RPCs per election, a round of RPCs per command, too frequent heartbeats',
    run: rpcCounts,
  },
];

/** TestFollowerFailure2B: one follower is disconnected, then the other. */
async function followerFailure(h: Harness): Promise<void> {
  await h.one(101, h.servers, false);
  const first = await h.checkOneLeader();
  h.disconnect((first + 1) % h.servers);

  // Two of three servers can still commit.
  await h.one(102, h.servers - 1, false);
  await h.sleep(ELECTION_TIMEOUT_MS);
  await h.one(103, h.servers - 1, false);

  // The leader alone must not commit.
  const leader = await h.checkOneLeader();
  h.disconnect((leader + 1) % h.servers);
  h.disconnect((leader + 2) % h.servers);
  const { index, isLeader } = h.start(leader, 104);
  if (!isLeader) h.fail(`expected server ${leader} to accept 104 as leader, found it refused`);
  if (index !== 4) h.fail(`expected 104 at index 4, found it at ${index}`);
  await h.sleep(2 * ELECTION_TIMEOUT_MS);
  expectUncommitted(h, index);
}

/** TestLeaderFailure2B: the leader is disconnected, then its successor. */
async function leaderFailure(h: Harness): Promise<void> {
  await h.one(101, h.servers, false);
  h.disconnect(await h.checkOneLeader());
  await h.one(102, h.servers - 1, false);
  await h.sleep(ELECTION_TIMEOUT_MS);
  await h.one(103, h.servers - 1, false);

  // All three servers are now isolated, so none can commit.
  h.disconnect(await h.checkOneLeader());
  for (let i = 0; i < h.servers; i++) h.start(i, 104);
  await h.sleep(2 * ELECTION_TIMEOUT_MS);
  expectUncommitted(h, 4);
}

function expectUncommitted(h: Harness, index: number): void {
  const { count } = h.nCommitted(index);
  if (count > 0) {
    h.fail(`expected no commit of index ${index} without a majority, found it on ${count} servers`);
  }
}

/** TestFailAgree2B: a follower misses some commands. */
async function failAgree(h: Harness): Promise<void> {
  await h.one(101, h.servers, false);
  const leader = await h.checkOneLeader();
  const follower = (leader + 1) % h.servers;
  h.disconnect(follower);
  await h.one(102, h.servers - 1, false);
  await h.one(103, h.servers - 1, false);
  await h.sleep(ELECTION_TIMEOUT_MS);
  await h.one(104, h.servers - 1, false);
  await h.one(105, h.servers - 1, false);

  // The follower reconnects, perhaps with a high term, and must catch up.
  h.connect(follower);
  await h.one(106, h.servers, true);
  await h.sleep(ELECTION_TIMEOUT_MS);
  await h.one(107, h.servers, true);
}

/** TestFailNoAgree2B: a minority cannot commit. */
async function failNoAgree(h: Harness): Promise<void> {
  await h.one(10, h.servers, false);

  // Disconnect three of five.
  const first = await h.checkOneLeader();
  for (const k of [1, 2, 3]) h.disconnect((first + k) % h.servers);
  const offer = h.start(first, 20);
  if (!offer.isLeader) h.fail(`expected server ${first} to accept 20 as leader, found it refused`);
  if (offer.index !== 2) h.fail(`expected 20 at index 2, found it at ${offer.index}`);
  await h.sleep(2 * ELECTION_TIMEOUT_MS);
  expectUncommitted(h, offer.index);

  // Reconnect them. Whether 20 survives depends on which server is elected.
  for (const k of [1, 2, 3]) h.connect((first + k) % h.servers);
  const leader = await h.checkOneLeader();
  const again = h.start(leader, 30);
  if (!again.isLeader) h.fail(`expected server ${leader} to accept 30 as leader, found it refused`);
  if (again.index < 2 || again.index > 3) {
    h.fail(`expected 30 at index 2 or 3, found it at ${again.index}`);
  }
  await h.one(1000, h.servers, true);
}

/** TestRejoin2B: an old leader reconnects with uncommitted entries. */
async function rejoin(h: Harness): Promise<void> {
  await h.one(101, h.servers, true);

  // An isolated leader appends entries that no other server receives.
  const first = await h.checkOneLeader();
  h.disconnect(first);
  for (const command of [102, 103, 104]) h.start(first, command);
  // The others commit one of the same commands at a different index.
  await h.one(103, 2, true);

  const second = await h.checkOneLeader();
  h.disconnect(second);
  h.connect(first);
  await h.one(104, 2, true);
  h.connect(second);
  await h.one(105, h.servers, true);
}

/** TestBackup2B: logs that differ in many entries must converge. */
async function backup(h: Harness): Promise<void> {
  const startMany = (leader: number): void => {
    for (let i = 0; i < 50; i++) h.start(leader, h.command());
  };
  const agreeOnMany = async (): Promise<void> => {
    for (let i = 0; i < 50; i++) await h.one(h.command(), 3, true);
  };
  await h.one(h.command(), h.servers, true);

  // A leader with one follower appends fifty entries that cannot commit.
  const first = await h.checkOneLeader();
  const minority = [first, (first + 1) % h.servers];
  const majority = [2, 3, 4].map((k) => (first + k) % h.servers);
  for (const i of majority) h.disconnect(i);
  startMany(first);
  await h.sleep(ELECTION_TIMEOUT_MS / 2);

  // The other three servers commit fifty entries.
  for (const i of minority) h.disconnect(i);
  for (const i of majority) h.connect(i);
  await agreeOnMany();

  // Two of those three append fifty more that cannot commit.
  const second = await h.checkOneLeader();
  const beyond = (first + 2) % h.servers;
  const other = second === beyond ? (second + 1) % h.servers : beyond;
  h.disconnect(other);
  startMany(second);
  await h.sleep(ELECTION_TIMEOUT_MS / 2);

  // The first two join the remaining server. Their fifty entries must be replaced quickly.
  for (let i = 0; i < h.servers; i++) h.disconnect(i);
  for (const i of [...minority, other]) h.connect(i);
  await agreeOnMany();

  for (let i = 0; i < h.servers; i++) h.connect(i);
  await h.one(h.command(), h.servers, true);
}

const COMMANDS = [100, 101, 102, 103, 104];

/**
 * TestConcurrentStarts2B: five clients each propose a command in the same instant. The test starts
 * over if the term changes, which is not a bug.
 */
async function concurrentStarts(h: Harness): Promise<void> {
  for (let attempt = 0; attempt < TRIES; attempt++) {
    if (attempt > 0) await h.sleep(3 * ELECTION_TIMEOUT_MS);
    const committed = await tryOnce(h);
    if (committed === null) continue;
    for (const command of COMMANDS) {
      if (!committed.includes(command)) {
        h.fail(`expected ${command} among the committed commands, found ${committed.join(', ')}`);
      }
    }
    return;
  }
  h.fail(`expected one term to last for a moment, found it changing in all of ${TRIES} tries`);
}

/** Returns the commands committed at the assigned indexes, or null if the term changed. */
async function tryOnce(h: Harness): Promise<LabCommand[] | null> {
  const leader = await h.checkOneLeader();
  const { term, isLeader } = h.start(leader, 1);
  if (!isLeader) return null;

  const indexes: number[] = [];
  const clients = new Tasks();
  for (const command of COMMANDS) {
    clients.start(async () => {
      // This takes no virtual time, but lets all five clients start before the first proposes.
      await h.sleep(0);
      const offer = h.start(leader, command);
      if (offer.isLeader && offer.term === term) indexes.push(offer.index);
    });
  }
  await clients.join();

  for (let i = 0; i < h.servers; i++) {
    if (h.getState(i).term !== term) return null;
  }
  const committed: LabCommand[] = [];
  for (const index of indexes) {
    const command = await h.wait(index, h.servers, term);
    if (command === null) return null;
    committed.push(command);
  }
  return committed;
}

const ELECTION_LIMIT = 30;
/** The number of commands in a burst whose commit is awaited. */
const BURST = 10;
const BURST_LIMIT = (BURST + 1 + 3) * 3;
const IDLE_LIMIT = 3 * 20;

/** TestCount2B: limits the requests for an election, a burst of commands and an idle second. */
async function rpcCounts(h: Harness): Promise<void> {
  await h.checkOneLeader();
  const election = requests(h);
  if (election < 1 || election > ELECTION_LIMIT) {
    h.fail(`expected 1 to ${ELECTION_LIMIT} requests to elect a leader, found ${election}`);
  }

  const afterBurst = await burst(h);

  await h.sleep(ELECTION_TIMEOUT_MS);
  const idle = requests(h) - afterBurst;
  if (idle > IDLE_LIMIT) {
    h.fail(`expected at most ${IDLE_LIMIT} requests in a second without commands, found ${idle}`);
  }
}

/** Retries until a burst commits within one term. Returns the total number of requests so far. */
async function burst(h: Harness): Promise<number> {
  for (let attempt = 0; attempt < TRIES; attempt++) {
    if (attempt > 0) await h.sleep(3 * ELECTION_TIMEOUT_MS);
    const leader = await h.checkOneLeader();
    const before = requests(h);
    const term = await commitBurst(h, leader);
    if (term === null) continue;
    const after = requests(h);
    if (after - before > BURST_LIMIT) {
      h.fail(
        `expected at most ${BURST_LIMIT} requests for ${BURST + 2} commands, found ${after - before}`,
      );
    }
    return after;
  }
  return h.fail(
    `expected one term to last for a moment, found it changing in all of ${TRIES} tries`,
  );
}

/** Proposes twelve commands in one instant. Returns their term, or null if it changed. */
async function commitBurst(h: Harness, leader: number): Promise<number | null> {
  const first = h.start(leader, 1);
  if (!first.isLeader) return null;
  const { term } = first;
  const commands: number[] = [];
  // One more than is awaited: the last may still be in flight when the requests are counted.
  for (let k = 1; k <= BURST + 1; k++) {
    const command = h.command();
    commands.push(command);
    const offer = h.start(leader, command);
    if (!offer.isLeader || offer.term !== term) return null;
    if (offer.index !== first.index + k) {
      h.fail(`expected index ${first.index + k} for the next command, found ${offer.index}`);
    }
  }
  for (let k = 1; k <= BURST; k++) {
    const index = first.index + k;
    const command = await h.wait(index, h.servers, term);
    if (command === null) return null;
    if (command !== commands[k - 1]) {
      h.fail(`expected ${commands[k - 1]} at index ${index}, found ${command}`);
    }
  }
  for (let i = 0; i < h.servers; i++) {
    if (h.getState(i).term !== term) return null;
  }
  return term;
}

/** The number of requests that reached the servers. */
function requests(h: Harness): number {
  let sum = 0;
  for (let i = 0; i < h.servers; i++) sum += h.rpcCount(i);
  return sum;
}
