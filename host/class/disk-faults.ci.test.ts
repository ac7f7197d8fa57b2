/** Errors and damage at the disk of a class: who may stop, and how a fault is stored and shrunk. */
import { expect, test } from '@jest/globals';
import { Cluster } from '../../api/cluster/index.ts';
import { FAILING_CALLS } from '../../contract/disk-faults.ts';
import { locateConflict } from '../../project/source/locate.ts';
import { Recording } from '../../record/recording.ts';
import { shrink } from '../../search/shrink/shrink.ts';
import { runSchedule } from '../../sim/run.ts';
import { decisionSchema } from '../../sim/schedule/file/schema.ts';
import { simulate } from '../../sim/simulate.ts';
import { toDecisions } from '../../sim/to-decisions.ts';
import { hostWal } from '../../test/guests/files/mistakes.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { ASYNC_CLASS, drawSeed, hostEdited, outcomeOf, runSeeds } from './testing.ts';

const ALL = { files: 'power', diskErrors: true, diskDamage: true };
const DAMAGE = { kind: 'damage', bit: 100 };
const failing = (kind) => ({ kind, code: 'EIO', after: 0, count: 1, keptPercent: 50 });
const startWith = (node, fault) => [
  { do: 'crash', node, writes: 0, torn: null },
  { do: 'fail-disk', node, fault },
  { do: 'restart', node },
];

function withOneEntry(peer) {
  const cluster = new Cluster(peer, { servers: 3 });
  cluster.elect(1);
  cluster.propose(1, 1);
  cluster.settle();
  return cluster.schedule();
}

/** Runs `decisions` after three servers have committed an entry. */
function after(peer, decisions, config = {}) {
  const base = withOneEntry(peer);
  const incidents = [];
  const onStep = ({ effects }) =>
    incidents.push(...effects.flatMap(({ incident }) => incident?.kind ?? []));
  const run = simulate({
    peer,
    ...base,
    config: { ...base.config, ...config },
    decisions: [...base.decisions, ...decisions],
    observer: { onEvent() {}, onStep },
  });
  run.run();
  const down = run.nodes.filter(({ id, up }) => id > 0 && !up).map(({ id }) => id);
  return {
    code: run.violation?.code,
    down,
    incidents: incidents.filter((kind) => kind !== 'changed'),
  };
}

let template;

test.each([...['read', 'write', 'sync', 'name'].map(failing), DAMAGE])(
  'the template refuses a start with a fault of kind $kind, and recovers after the repair',
  async (fault) => {
    template ??= await hostWal([], ALL);
    const incidents = [fault === DAMAGE ? 'damaged' : 'failed', 'stopped'];
    expect(after(template, startWith(2, fault))).toEqual({ down: [2], incidents });
    expect(after(template, [...startWith(2, fault), { do: 'restart', node: 2 }])).toEqual({
      down: [],
      incidents,
    });
  },
);

test('damaged and permanently failed servers stay a minority', async () => {
  template ??= await hostWal([], ALL);
  expect(
    after(template, [...startWith(3, DAMAGE).slice(0, 2), ...startWith(2, DAMAGE)]).incidents,
  ).toEqual([]);
  expect(after(template, startWith(2, DAMAGE), { lostForGood: [3] }).incidents).toEqual([]);
});

test('a disk keeps its first fault', async () => {
  template ??= await hostWal([], ALL);
  const [crash, first, restart] = startWith(2, failing('read'));
  const twice = [crash, first, { ...first, fault: DAMAGE }, restart];
  expect(after(template, twice).incidents).toEqual(['failed', 'stopped']);
});

test.each(['walks', 'timed runs'])(
  'the %s of a campaign apply every kind of fault that the class asks for',
  async (form) => {
    template ??= await hostWal([], ALL);
    const missing = new Set([...FAILING_CALLS, 'EIO', 'ENOSPC', 'damage', 'kill', 'power']);
    for (let seed = 1; seed <= 200 && missing.size > 0; seed++) {
      const { peer, schedule } = drawSeed(template, seed);
      if ((schedule.walk === undefined) === (form === 'walks')) continue;
      const observer = {
        onEvent() {},
        onCrash: (_, { power }) => missing.delete(power === undefined ? 'kill' : 'power'),
        // A fault counts once the class has met it, and not when it is merely set up.
        onStep({ node, effects }) {
          for (const { incident } of effects) {
            if (incident?.kind === 'damaged') missing.delete('damage');
            if (incident?.kind !== 'failed') continue;
            missing.delete(node.disk.fault?.kind);
            missing.delete(node.disk.fault?.code);
          }
        },
      };
      simulate({ peer, ...schedule, observer }).run();
    }
    expect([...missing]).toEqual([]);
  },
);

test('the template passes a campaign with faults of the disk', async () => {
  template ??= await hostWal([], ALL);
  expect(outcomeOf(runSeeds(template, 1, 12))).toBeNull();
});

test('a server that drops what follows the damage has broken a promise', async () => {
  const peer = await hostWal([['isTorn = true;', 'break;']], ALL);
  expect(after(peer, startWith(2, DAMAGE)).code).toBe('forgot-term');
});

test('a fault that no call has met excuses nothing', async () => {
  const peer = await hostWal(
    [['await this.rewrite(saved);', 'if (saved.term > 0) process.exit(1); $&']],
    ALL,
  );
  expect(after(peer, startWith(2, failing('sync'))).code).toBe('threw');
});

test('a process that ends after a failed sync is not advised to catch the error', async () => {
  template ??= await hostWal([], ALL);
  const cluster = new Cluster(template, { servers: 2 });
  cluster.settle();
  const { length } = cluster.schedule().decisions;
  cluster.elect(1);
  const schedule = cluster.schedule();
  const decisions = schedule.decisions.toSpliced(length, 0, {
    do: 'fail-disk',
    node: 2,
    fault: failing('sync'),
  });
  const { events } = new Recording(template, { ...schedule, decisions });
  const lines = events.flatMap(({ logs }) => logs.map(({ text }) => text));
  expect(lines.filter((line) => line.includes('process ends'))).toEqual([
    expect.stringMatching(/EIO.*sync$/),
  ]);
});

test('a walk with faults has the hash of its decisions, which a file can hold', async () => {
  template ??= await hostWal([], ALL);
  const runs = Array.from({ length: 20 }, (_, low) => drawSeed(template, low));
  const { peer, schedule } = runs.find((each) => each.schedule.walk?.refusedWritePpm > 10_000);
  const walk = {
    ...schedule,
    config: { ...schedule.config, durationUs: schedule.config.healAtUs },
  };
  const written = toDecisions(peer, walk).schedule;
  const decisions = written.decisions.map((each) => decisionSchema.parse(each));
  expect(decisions.some((each) => each.do === 'fail-disk')).toBe(true);
  expect(runSchedule(peer, { ...written, decisions }).hash).toBe(runSchedule(peer, walk).hash);
});

test('with `storage`, a swallowed error is found and shrinks to one fault', async () => {
  const host = (edits) => hostEdited(temporaryFolder(), ASYNC_CLASS, edits, { diskErrors: true });
  const careless = await host([['saveVote(this.term, from)', '$&.catch(() => {})']]);
  const results = runSeeds(careless, 1, 100);
  expect(outcomeOf(results)).toBe('Effect Ordering: unsaved-vote');
  expect(outcomeOf(runSeeds(await host([]), 1, results.length))).toBeNull();
  const { peer, schedule } = drawSeed(careless, results.length);
  const { decisions } = shrink(peer, schedule, 600).best.schedule;
  expect(decisions.filter((each) => each.do === 'fail-disk')).toMatchObject([
    { fault: { count: 1 } },
  ]);
  expect(decisions.length).toBeLessThan(10);
});

test.each([
  [{ diskErrors: 'yes' }, 'diskErrors'],
  [{ diskDamage: true, files: undefined }, 'files'],
])('%j is a usage error', async (options, path) => {
  await expect(hostWal([], options)).rejects.toMatchObject({ code: 'E_USAGE', path });
});

test('a start that throws is explained by the calls of the start that the disk ended', async () => {
  const peer = await hostWal([["}.new`, 'w')", "}.new`, 'wx')"]], ALL);
  const base = withOneEntry(peer);
  const decisions = [
    ...base.decisions,
    ...startWith(2, failing('sync')),
    { do: 'restart', node: 2 },
  ];
  const { history } = locateConflict(
    new Recording(peer, { ...base, decisions }, { strict: false }),
  );
  const stop = history.rows.findIndex(({ text }) => text.includes('EIO'));
  const start = history.rows
    .slice(0, stop + 1)
    .filter(({ event }) => event === history.rows[stop].event);
  expect(start.flatMap(({ stack }) => stack[0]?.function ?? [])).toEqual([
    'read',
    'rewrite',
    'rewrite',
    'rewrite',
  ]);
});
