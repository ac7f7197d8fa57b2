/** Part 2C: persistence. Servers crash and restart, and the network may be unreliable. */
import type { LabCommand } from '../api/api.ts';
import { ELECTION_TIMEOUT_MS, randomCommand } from '../harness/base-harness.ts';
import type { Harness } from '../harness/harness.ts';
import { Tasks } from '../harness/tasks.ts';
import type { RaftTest } from './lab-test.ts';

async function persist1(h: Harness): Promise<void> {
  await h.one(11, h.servers, true);
  for (let i = 0; i < h.servers; i++) h.start1(i);
  for (let i = 0; i < h.servers; i++) {
    h.disconnect(i);
    h.connect(i);
  }
  await h.one(12, h.servers, true);

  // A leader that only restarts.
  const first = await h.checkOneLeader();
  h.disconnect(first);
  revive(h, first);
  await h.one(13, h.servers, true);

  // A leader that misses a command.
  const second = await h.checkOneLeader();
  h.disconnect(second);
  await h.one(14, h.servers - 1, true);
  revive(h, second);
  // It must catch up before the next server is disconnected.
  await h.wait(4, h.servers, -1);

  // A follower that misses one.
  const follower = ((await h.checkOneLeader()) + 1) % h.servers;
  h.disconnect(follower);
  await h.one(15, h.servers - 1, true);
  revive(h, follower);
  await h.one(16, h.servers, true);
}

async function persist2(h: Harness): Promise<void> {
  let command = 11;
  for (let round = 0; round < 5; round++) {
    await h.one(command++, h.servers, true);
    const first = await h.checkOneLeader();
    const afterLeader = (k: number): number => (first + k) % h.servers;

    h.disconnect(afterLeader(1));
    h.disconnect(afterLeader(2));
    await h.one(command++, h.servers - 2, true);

    // Disconnect the rest. Then bring back the two stale servers, and later an up-to-date one.
    h.disconnect(afterLeader(0));
    h.disconnect(afterLeader(3));
    h.disconnect(afterLeader(4));
    h.start1(afterLeader(1));
    h.start1(afterLeader(2));
    h.connect(afterLeader(1));
    h.connect(afterLeader(2));
    await h.sleep(ELECTION_TIMEOUT_MS);
    revive(h, afterLeader(3));
    await h.one(command++, h.servers - 2, true);

    h.connect(afterLeader(4));
    h.connect(afterLeader(0));
  }
  await h.one(1000, h.servers, true);
}

async function persist3(h: Harness): Promise<void> {
  await h.one(101, 3, true);
  const leader = await h.checkOneLeader();
  const [second, third] = [(leader + 1) % h.servers, (leader + 2) % h.servers];
  h.disconnect(third);
  await h.one(102, 2, true);

  // Both servers that have 102 crash. The one that lacks it must not be able to erase it.
  h.crash1(leader);
  h.crash1(second);
  h.connect(third);
  revive(h, leader);
  await h.one(103, 2, true);
  revive(h, second);
  await h.one(104, h.servers, true);
}

async function unreliableAgree(h: Harness): Promise<void> {
  const others = new Tasks();
  for (let round = 1; round < 50; round++) {
    for (let k = 0; k < 4; k++) others.start(() => h.one(100 * round + k, 1, true));
    await h.one(round, 1, true);
  }
  h.setUnreliable(false);
  await others.join();
  // 100 is in the log already, from the first round.
  await h.one(100, h.servers, true);
}

/** Restarts `i` and connects it. */
function revive(h: Harness, i: number): void {
  h.start1(i);
  h.connect(i);
}

const PART = { part: '2C', snapshots: false } as const;

/** The tests of part 2C, in the lab's order. */
export const persistence: readonly RaftTest[] = [
  {
    ...PART,
    name: 'TestPersist12C',
    title: 'basic persistence',
    servers: 3,
    reliable: true,
    catches: 'state that is not stored, or not read at a restart',
    run: persist1,
  },
  {
    ...PART,
    name: 'TestPersist22C',
    title: 'more persistence',
    servers: 5,
    reliable: true,
    catches: 'failed elections among restarted servers, logs that do not converge afterwards',
    run: persist2,
  },
  {
    ...PART,
    name: 'TestPersist32C',
    title: 'partitioned leader and one follower crash, leader restarts',
    servers: 3,
    reliable: true,
    catches: 'a committed entry that is lost when all its replicas crash',
    run: persist3,
  },
  {
    ...PART,
    name: 'TestFigure82C',
    title: 'Figure 8',
    servers: 5,
    reliable: true,
    catches: "an older term's entries committed by counting, logs that differ after restarts",
    run: figure8,
  },
  {
    ...PART,
    name: 'TestUnreliableAgree2C',
    title: 'unreliable agreement',
    servers: 5,
    reliable: false,
    catches: 'lost, repeated or delayed messages that stall or corrupt the log',
    run: unreliableAgree,
  },
  {
    ...PART,
    name: 'TestFigure8Unreliable2C',
    title: 'Figure 8 (unreliable)',
    servers: 5,
    reliable: false,
    catches: 'stale replies mistaken for current ones, a wrong nextIndex or matchIndex',
    run: figure8Unreliable,
  },
  {
    ...PART,
    name: 'TestReliableChurn2C',
    title: 'churn',
    servers: 5,
    reliable: true,
    catches: 'a committed value that is lost during crashes and disconnections',
    run: churn,
  },
  {
    ...PART,
    name: 'TestUnreliableChurn2C',
    title: 'unreliable churn',
    servers: 5,
    reliable: false,
    catches: 'a committed value that is lost during crashes, disconnections and message loss',
    run: churn,
  },
];

const FIGURE_8_ROUNDS = 1000;
/** The number of servers that the test tries to keep available: a majority of five. */
const MAJORITY = 3;
const REORDERING_FROM_ROUND = 200;

/**
 * TestFigure82C: a thousand rounds of the paper's figure 8. Leaders crash soon after accepting a
 * command, sometimes before they have replicated it.
 */
async function figure8(h: Harness): Promise<void> {
  await h.one(h.command(), 1, true);
  let up = h.servers;
  for (let round = 0; round < FIGURE_8_ROUNDS; round++) {
    let leader = -1;
    for (let i = 0; i < h.servers; i++) {
      if (h.isUp(i) && h.start(i, h.command()).isLeader) leader = i;
    }
    await pause(h);
    if (leader !== -1) {
      h.crash1(leader);
      up--;
    }
    if (up < MAJORITY) {
      const i = h.int(h.servers);
      if (!h.isUp(i)) {
        h.start1(i);
        h.connect(i);
        up++;
      }
    }
  }

  for (let i = 0; i < h.servers; i++) {
    if (h.isUp(i)) continue;
    h.start1(i);
    h.connect(i);
  }
  await h.one(h.command(), h.servers, true);
}

/**
 * TestFigure8Unreliable2C: the same with disconnections instead of crashes. The network loses,
 * delays and reorders messages until the end, and all five servers must still agree.
 */
async function figure8Unreliable(h: Harness): Promise<void> {
  const command = (): number => h.int(10_000);
  await h.one(command(), 1, true);
  let connected = h.servers;
  for (let round = 0; round < FIGURE_8_ROUNDS; round++) {
    if (round === REORDERING_FROM_ROUND) h.setLongReordering(true);
    // Disconnected leaders also receive commands, which fill their logs.
    let leader = -1;
    for (let i = 0; i < h.servers; i++) {
      if (h.start(i, command()).isLeader && h.isConnected(i)) leader = i;
    }
    await pause(h);
    if (leader !== -1 && h.chance(500)) {
      h.disconnect(leader);
      connected--;
    }
    if (connected < MAJORITY) {
      const i = h.int(h.servers);
      if (!h.isConnected(i)) {
        h.connect(i);
        connected++;
      }
    }
  }

  for (let i = 0; i < h.servers; i++) {
    if (!h.isConnected(i)) h.connect(i);
  }
  await h.one(command(), h.servers, true);
}

/** Waits for a time that is usually too short for a command to commit. */
async function pause(h: Harness): Promise<void> {
  await h.sleep(h.chance(100) ? h.int(ELECTION_TIMEOUT_MS / 2) : h.int(13));
}

const CLIENTS = 3;
const CHURN_ROUNDS = 20;
/** A client checks for the commit before each of these pauses, and then gives up. */
const COMMIT_POLLS_MS = [10, 20, 50, 100, 200];

/** What the clients share with the test. */
interface Clients {
  stopped: boolean;
  readonly committed: number[];
}

/**
 * TestReliableChurn2C and TestUnreliableChurn2C: servers crash and disconnect while three clients
 * propose commands. The final log must contain every value that a client saw committed.
 */
async function churn(h: Harness): Promise<void> {
  const clients: Clients = { stopped: false, committed: [] };
  const tasks = new Tasks();
  for (let id = 0; id < CLIENTS; id++) tasks.start(() => client(h, id, clients));
  try {
    await injectChurn(h);
    await h.sleep(ELECTION_TIMEOUT_MS);
    h.setUnreliable(false);
    for (let i = 0; i < h.servers; i++) startAndConnect(h, i);
  } finally {
    clients.stopped = true;
  }
  await tasks.join();
  await h.sleep(ELECTION_TIMEOUT_MS);

  const last = await h.one(h.command(), h.servers, true);
  const log = new Set<LabCommand | null>();
  for (let index = 1; index <= last; index++) log.add(await h.wait(index, h.servers, -1));
  for (const value of clients.committed) {
    if (!log.has(value)) {
      h.fail(`expected ${value} in the log as a client saw it committed, found it missing`);
    }
  }
}

/** Injects faults at a rate at which the cluster often, but not always, keeps up. */
async function injectChurn(h: Harness): Promise<void> {
  for (let round = 0; round < CHURN_ROUNDS; round++) {
    if (h.chance(200)) h.disconnect(h.int(h.servers));
    if (h.chance(500)) startAndConnect(h, h.int(h.servers));
    if (h.chance(200)) {
      const i = h.int(h.servers);
      if (h.isUp(i)) h.crash1(i);
    }
    await h.sleep((ELECTION_TIMEOUT_MS * 7) / 10);
  }
}

function startAndConnect(h: Harness, i: number): void {
  if (!h.isUp(i)) h.start1(i);
  h.connect(i);
}

/** Proposes one value at a time to all servers, and records those that it sees committed. */
async function client(h: Harness, id: number, clients: Clients): Promise<void> {
  const random = h.stream(`client ${id}`);
  while (!clients.stopped) {
    const value = randomCommand(random);
    let index = -1;
    for (let i = 0; i < h.servers; i++) {
      if (!h.isUp(i)) continue;
      const offer = h.start(i, value);
      if (offer.isLeader) index = offer.index;
    }
    if (index === -1) await h.sleep(79 + 17 * id);
    else if (await seesCommit(h, index, value)) clients.committed.push(value);
  }
}

/** Whether `value` commits at `index` before another value does or the client gives up. */
async function seesCommit(h: Harness, index: number, value: number): Promise<boolean> {
  for (const [poll, ms] of COMMIT_POLLS_MS.entries()) {
    const { count, command } = h.nCommitted(index);
    if (count > 0) {
      // A stale leader returned an index that is already committed. Computation takes no virtual
      // time, so without this pause the client would retry in the same instant until that leader's
      // log is longer than the others'.
      if (poll === 0) await h.sleep(ms);
      return command === value;
    }
    await h.sleep(ms);
  }
  return false;
}
