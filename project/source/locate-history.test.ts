import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { Cluster } from '../../api/cluster/index.ts';
import { ASYNC_CLASS, BY_INDEX, drawSeed, hostEdited } from '../../host/class/testing.ts';
import { raft } from '../../raft/index.ts';
import { conflictOf } from '../../record/cause/conflict.ts';
import { findingLines } from '../../record/counterexample/report.ts';
import { selectRows } from '../../record/history/history.ts';
import { printHistory } from '../../record/history/print.ts';
import { Recording } from '../../record/recording.ts';
import { allInvariants, isCustom } from '../../sim/check/invariants/index.ts';
import { runSchedule } from '../../sim/run.ts';
import { expectReport } from '../../test/reports/expect-report.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { ciTest } from '../../test/tiered-test.ts';
import { locateConflict } from './locate.ts';

const WAL_CLASS = ['wal-adapter.ts', 'wal.ts', 'raft.ts'].map((file) => `examples/class/${file}`);
const STALE_REPLY = [
  'if (this.term === request.term) await onReply(reply);',
  'await onReply(reply);',
];

/** Explains the first seed in which the edited class violates `check`. */
async function explain(check, edits, files = ASYNC_CLASS, options = {}) {
  const hosted = await hostEdited(temporaryFolder(), files, edits, {
    acknowledges: 'committed',
    ...options,
  });
  for (let seed = 1; seed <= 40; seed++) {
    const { peer, schedule } = drawSeed(hosted, seed, 'adaptive-5');
    if (runSchedule(peer, schedule).violation?.property !== check) continue;
    const recording = new Recording(peer, schedule, { strict: false });
    return { ...locateConflict(recording), recording };
  }
  throw new Error(`no seed violates ${check}`);
}

const codeAt = ({ file, line }) => readFileSync(file, 'utf8').split('\n')[line - 1].trim();
const namesIn = ({ stack }) => stack.map((each) => each.function);
const lastRow = ({ history }, pattern) => history.rows.findLast(({ text }) => pattern.test(text));

test('every kind of violation of an invariant declares its subject, except those of linearizability', () => {
  const lacking = allInvariants.filter(
    ({ name, breaches }) =>
      !isCustom(name) && Object.values(breaches).some((each) => !('subject' in each)),
  );
  expect(lacking.map(({ name }) => name)).toEqual(['Linearizability']);
});

test('each row has the statement that acted, and its callers across an await', async () => {
  const found = await explain('Acknowledged Means Committed', [BY_INDEX]);
  const deposed = lastRow(found, /^stops leading/);
  expect([namesIn(deposed)[0], codeAt(deposed.stack[0])]).toEqual([
    'observe',
    "this.role = 'follower';",
  ]);
  expect(namesIn(lastRow(found, /^receives request/))).toEqual(['propose']);
  // `onAppendEntries` commits only after it has awaited its write.
  expect(namesIn(lastRow(found, /^answers/))).toEqual(['commit', 'onAppendEntries', 'handle']);
  expect(codeAt(found.misstep.source)).toContain('resolve(true)');
  expect(found.lastWrite.source).toBe(found.misstep.source);
  const lines = findingLines(found);
  expect(lines[0]).toMatch(/^ {2}Look at {4}raft\.ts:\d+ in commit$/);
  expect(lines.join('\n')).not.toMatch(/Suspect|Origin|Noticed/);
});

ciTest('a private field with an unusual name is followed', async () => {
  const found = await explain('Elected By Majority', [
    STALE_REPLY,
    ['this.role', 'this.#hat'],
    ['  role: ', '  get role() { return this.#hat; }\n  #hat: '],
  ]);
  const row = lastRow(found, /^becomes leader/);
  expect(codeAt(row.stack[0])).toBe("this.#hat = 'leader';");
  expect(namesIn(row)).toEqual(['lead', 'campaign', 'ask']);
});

ciTest('a show that changes the run still gives the right lines', async () => {
  const found = await explain('Elected By Majority', [
    STALE_REPLY,
    ['show() {', 'show() {\nMath.random();'],
  ]);
  expect(codeAt(lastRow(found, /^becomes leader/).stack[0])).toBe("this.role = 'leader';");
});

ciTest('a lost file call and the calls of recovery have rows', async () => {
  const found = await explain('Recovery Truth', [['await directory.sync();', '']], WAL_CLASS, {
    files: 'power',
  });
  const lost = lastRow(found, /^renames.*lost/);
  expect([namesIn(lost)[0], lost.isContext]).toEqual(['rewrite', false]);
  const recovery = found.history.rows.filter(({ event }) => event === found.detection);
  expect(recovery.flatMap(namesIn)).toContain('load');
  expect(recovery.at(-1).text).toMatch(/^restarts/);
  expectReport('history-files', found.recording, found);
});

ciTest('a term and a vote that different functions change have a row each', async () => {
  const { history } = await explain('Effect Ordering', [
    ['await this.options.storage.saveVote(this.term, from);', ''],
  ]);
  const changes = history.rows.filter(({ text }) => /^(?:enters|votes)/.test(text)).slice(-2);
  expect(changes.map((row) => namesIn(row)[0])).toEqual(['observe', 'onRequestVote']);
});

ciTest('a call that hangs is shown at the promise for which it waits', async () => {
  const wait = 'await new Promise(() => {});';
  const found = await explain('Calls Return', [
    ['  async start(', `  async stall() {\n${wait}\n}\n  async start(`],
    ['raft.read()', 'raft.stall()'],
  ]);
  expect(found.history).toBeUndefined();
  expect(conflictOf(found.recording).suspects[0].kind).toBe('call-never-returned');
  expect(codeAt(found.suspects[0].source)).toBe(wait);
});

test('a short history omits context first, and keeps its last row', () => {
  const rows = ['a', 'b', 'c', 'd'].map((text, event) => ({
    event,
    node: 1,
    text,
    stack: [],
    isContext: text === 'b',
  }));
  const kept = (lines) =>
    printHistory({ subject: 'x', rows, isTraced: true }, 100, lines)
      .slice(1)
      .map((line) => line.at(-1))
      .join('');
  expect([Infinity, 3, 1].map(kept)).toEqual(['abcd', 'acd', 'd']);
});

test('a write that was durable before a crash is told from one that was not', () => {
  const init = (config, durable) => raft.init(config, { ...durable, votedFor: 0 });
  const cluster = new Cluster(raft);
  cluster.timeout(1);
  cluster.crash(1);
  cluster.restart(1);
  cluster.timeout(1);
  cluster.persist(1);
  cluster.crash(1);
  cluster.restart(1);
  const { rows } = selectRows(
    new Recording({ ...raft, init }, cluster.schedule(), { strict: false }),
  );
  const writes = rows.filter(({ action }) => action === 'write');
  expect(writes.map(({ text }) => text.includes('durable'))).toEqual([false, true]);
});

ciTest('a frozen state that a class replaces has the statement that made its copy', async () => {
  const found = await explain('Acknowledged Means Committed', [
    BY_INDEX,
    [
      '  commitIndex = 0;',
      `state = Object.freeze({ commit: 0 });
      get commitIndex() { return this.state.commit; }
      set commitIndex(index) {
        this.state = this.advanced(this.state, index);
      }
      advanced(state, commit) {
        return Object.freeze({ ...state, commit });
      }`,
    ],
  ]);
  expect(namesIn(lastRow(found, /^commits/))[0]).toBe('advanced');
});
