/** The clock of a class runs between its timers, and never makes a correct lease wrong. */
import { expect, test } from '@jest/globals';
import { runSchedule } from '../../sim/run.ts';
import { toDecisions } from '../../sim/to-decisions.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { leading, sized } from '../../test/tier.ts';
import {
  ASYNC_CLASS,
  drawSeed,
  evaluationsOf,
  hostEdited,
  outcomeOf,
  runSeeds,
  type Edit,
} from './testing.ts';

const folder = temporaryFolder();

/** A server votes for nobody for 140 ms after it has started or heard from a leader. */
const PROMISE: readonly Edit[] = [
  ['  term = 0;', '  term = 0;\n  heardAt = Date.now();'],
  ['      this.leader = from;', '      this.leader = from;\n      this.heardAt = Date.now();'],
  [
    'await this.observe(request.term);',
    `const isLoyal = this.role === 'leader' || Date.now() < this.heardAt + 140;
      if (request.type === 'RequestVote' && isLoyal) return { term: this.term, success: false };
      await this.observe(request.term);`,
  ],
];

const lease = (ms: number): readonly Edit[] => [
  ...PROMISE,
  ['await raft.start();', 'let lease = { term: 0, until: 0 };\n  await raft.start();'],
  [
    'read: () => raft.read(),',
    `async read() {
      if (raft.role === 'leader' && raft.term === lease.term && Date.now() < lease.until) return true;
      const asked = { term: raft.term, until: Date.now() + ${ms} };
      if (!(await raft.read())) return false;
      lease = asked;
      return true;
    },`,
  ],
];

/** Each message moves a deadline, and one timer sleeps until the deadline has passed. */
const DEADLINE: readonly Edit[] = [
  [
    'this.timer = setTimeout(() => void this.locked(() => this.campaign()), delayMs);',
    `const deadline = Date.now() + delayMs;
    const wait = () => {
      if (Date.now() >= deadline) void this.locked(() => this.campaign());
      else this.timer = setTimeout(wait, deadline - Date.now());
    };
    wait();`,
  ],
];

/** Throws once the clock has advanced between five appends in a row, without any timer firing. */
const NOTICES_TIME: readonly Edit[] = [
  ['await raft.start();', 'let [last, steps] = [0, 0];\n  await raft.start();'],
  [
    'receive: (from, request) => raft.handle(from, request),',
    `receive(from, request) {
      steps = performance.now() > last && request.entries !== undefined ? steps + 1 : 0;
      last = performance.now();
      if (steps === 5) throw new TypeError('the clock runs');
      return raft.handle(from, request);
    },`,
  ],
];

const SCENARIOS = [
  'adaptive-5',
  'portfolio',
  'chaos',
  'partitions',
  'crashes',
  'connections',
  'partial',
];

test.each(leading(SCENARIOS, 0, 3))('a correct lease and deadline pass in %s', async (scenario) => {
  const peer = await hostEdited(folder, ASYNC_CLASS, [...lease(100), ...DEADLINE]);
  const seeds = scenario === 'adaptive-5' ? sized(20) : sized(2);
  const results = runSeeds(peer, 1, seeds, scenario);
  expect(outcomeOf(results)).toBeNull();
  expect(evaluationsOf(results, 'Fresh Reads')).toBeGreaterThan(0);
  // Every read looks at the clock, so none has to hear from a quorum.
  expect(evaluationsOf(results, 'Read Quorum')).toBe(0);
});

test('a lease that outlasts the promise not to vote fails', async () => {
  const peer = await hostEdited(folder, ASYNC_CLASS, lease(2_000));
  expect(outcomeOf(runSeeds(peer, 1, 10))).toBe('Fresh Reads: stale');
});

test('the clock advances with each message, also after the run is reduced to decisions', async () => {
  const { peer, schedule } = drawSeed(
    await hostEdited(folder, ASYNC_CLASS, NOTICES_TIME),
    1,
    'calm',
  );
  expect(runSchedule(peer, schedule).violation?.message).toContain('the clock runs');
  const decided = toDecisions(peer, schedule).schedule;
  expect(decided.decisions).toBeDefined();
  expect(runSchedule(peer, decided).violation?.message).toContain('the clock runs');
});
