// @isolated: it replaces the recording and the diagnosis.
/** Which parts of a diagnosis make an identity. The diagnoses are made up, and differ in one respect. */
import { describe, expect, jest, test } from '@jest/globals';
import type * as Identities from './identity.ts';

interface Run {
  readonly violation?: object;
  /** Changes the violation of the repeated run. With null, that run passes. */
  readonly repeated?: object | null;
  readonly events?: number;
  readonly suspect?: object | null;
  /** Changes the suspect's step. With null, it is a restart. */
  readonly step?: object | null;
  /** The rule that the step provably breaks. */
  readonly rule?: string;
  readonly irregularity?: string;
  readonly outgoing?: readonly number[];
  readonly recogniser?: () => object | null;
}

const VIOLATION = { kind: 'local', property: 'Check', code: 'code', facts: {} };
const viewOf = (role: string, commitIndex = 1) => {
  return { role, term: 2, commitIndex, log: { lastIndex: 3 } };
};
const [FOLLOWER, LEADER] = [viewOf('follower'), viewOf('leader')];
const TIMER = { name: 'timer', what: 'election', effects: [] };
const STEP = { arrived: null, meaning: null, event: TIMER, before: FOLLOWER, after: FOLLOWER };

// The made-up run takes the place of the schedule.
jest.doMock('../recording.ts', () => ({
  Recording: function (_peer: unknown, run: Run) {
    const violation = run.repeated === null ? null : { ...run.violation, ...run.repeated };
    return { run, violation };
  },
}));
jest.doMock('./steps.ts', () => ({
  ...jest.requireActual<object>('./steps.ts'),
  Steps: function (recording: { readonly run: Run }) {
    const { step, outgoing } = recording.run;
    return {
      recording,
      at: () => (step === null ? undefined : { ...STEP, ...step }),
      configurationOf: () => outgoing && { outgoing },
      sentBy: () => [{ says: 'a reply' }],
    };
  },
}));
jest.doMock('./conflict.ts', () => ({
  recognise: ({ recording }) => recording.run.recogniser?.() ?? null,
  explain: ({
    recording: {
      run: { rule, suspect },
    },
  }) => ({
    misstep: rule === undefined ? null : { rule },
    suspects: suspect === null ? [] : [{ event: 0, kind: 'suspect', text: 'acted', ...suspect }],
  }),
}));
jest.doMock('./irregularities.ts', () => ({
  findIrregularities: ({ recording: { run } }, steps: object[]) =>
    steps.flatMap(() => (run.irregularity === undefined ? [] : { kind: run.irregularity })),
}));

const identities = jest.requireActual<typeof Identities>('./identity.ts');

function identify(run: Run) {
  const { recogniser, events = 9 } = run;
  const violation = { ...VIOLATION, ...run.violation };
  const [peer, schedule] = [{ adapterTraits: { recogniser } }, { ...run, violation }];
  return identities.identify(peer as never, schedule as never, { violation, events } as never);
}

const identityOf = (run: Run): string => identify(run).identity;
const diagnosisOf = (run: Run): string => identityOf(run).split('; ')[1];
const violating = (property: string): Run => ({ violation: { property } });

function fail(): never {
  throw new Error('broken');
}

test.each<[string, Run]>([
  ['is too long to record', { events: 200_001 }],
  ['passes when it is repeated', { repeated: null }],
  ['fails in another way when it is repeated', { repeated: { code: 'other' } }],
  ['cannot be diagnosed', { recogniser: fail }],
])('a run that %s has only its symptom', (_, run) => {
  expect(identify(run)).toEqual({ identity: 'Check: code' });
});

test('any other run has its first suspect too, if there is one', () => {
  expect(identityOf({ events: 200_000 })).toBe('Check: code; suspect');
  expect(diagnosisOf({ suspect: { detail: 'field' } })).toBe('suspect field');
  expect(identify({ suspect: null })).toEqual({
    identity: 'Check: code; ',
  });
});

describe('an exception', () => {
  const violation = { kind: 'contract', facts: { during: 'timer' } };

  test('without a line is told apart by its input, and by no suspect', () => {
    expect(identityOf({ violation })).toBe('Check: code during=timer');
    expect(identityOf({ violation, recogniser: () => null })).toBe('Check: code during=timer');
  });

  test('may be a known defect', () => {
    const recogniser = () => ({ defect: 'torn', rule: 'a rule' });
    expect(identityOf({ violation, recogniser })).toBe('Known defect: torn');
  });
});

test.each([
  [undefined, 'Known defect'],
  [true, 'Regression'],
])('a recognised defect with isRegression %p is a %s', (isRegression, title) => {
  expect(identify({ recogniser: () => ({ defect: 'torn', rule: 'r', isRegression }) })).toEqual({
    identity: `${title}: torn`,
    isRegression: isRegression === true,
  });
  expect(identities.defectIdentity('torn', isRegression)).toBe(`${title}: torn`);
});

test('the checks of logs are one failure only if a step is wrong', () => {
  const run = violating('Log Matching');
  expect(identityOf({ ...run, rule: 'rule' })).toBe('Log safety; suspect rule');
  expect(identityOf({ ...run, irregularity: 'odd' })).toBe('Log safety; odd');
  expect(identityOf(run)).toBe('Log Matching: code; suspect');
  expect(identityOf({ ...run, step: null })).toBe('Log Matching: code; suspect');
  expect(identityOf({ rule: 'rule' })).toBe('Check: code; suspect rule');
});

test('a read without a quorum is the same failure as a stale one, with or without a rule', () => {
  const facts = { server: 1, request: 'r1', index: 2, shown: 3 };
  const stale = identityOf({ violation: { property: 'Fresh Reads', code: 'stale', facts } });
  const violation = { property: 'Read Quorum', peer: 2, facts: { request: 'r7' } };
  expect([identityOf({ violation }), identityOf({ violation, rule: 'rule' })]).toEqual([
    stale,
    stale,
  ]);
});

test('an irregularity is one failure, whether or not it provably breaks a rule', () => {
  expect(diagnosisOf({ irregularity: 'odd', rule: 'rule' })).toBe('odd');
});

describe('a step that receives', () => {
  const receiving = (meaning: string | null, term: number) => {
    return { step: { meaning, arrived: { term, says: 'a message', from: 2 } } };
  };

  test.each([
    ['append', 1, 'older request'],
    [null, 1, 'older request'],
    ['vote reply', 1, 'older reply'],
    ['append', 2, 'suspect'],
    ['append', 0, 'suspect'],
  ])('%p of term %i in term 2 is diagnosed as %p', (meaning, term, diagnosis) => {
    expect(diagnosisOf(receiving(meaning, term))).toBe(diagnosis);
  });

  test('an older message is not blamed for that in a failure to recover', () => {
    const violation = { kind: 'liveness' };
    expect(diagnosisOf({ ...receiving('append', 1), violation })).toBe('suspect');
  });

  test('a snapshot is told apart by it only if the step is wrong', () => {
    expect(diagnosisOf({ ...receiving('snapshot', 2), rule: 'r' })).toBe('suspect snapshot r');
    expect(diagnosisOf({ ...receiving('append', 2), rule: 'r' })).toBe('suspect r');
    expect(diagnosisOf(receiving('snapshot', 2))).toBe('suspect');
  });
});

const ELECTION = { after: LEADER };
const COMMIT = { before: LEADER, after: viewOf('leader', 2) };

test.each<[string, Run, string]>([
  ['a wrong election', { step: ELECTION, rule: 'r' }, 'joint quorum'],
  ['a wrong commit', { step: COMMIT, rule: 'r' }, 'joint quorum'],
  [
    'a commit that is not durable',
    { step: COMMIT, ...violating('Commit Durability') },
    'joint quorum',
  ],
  ['any other commit', { step: COMMIT }, 'suspect'],
  ["a follower's commit", { step: { after: viewOf('follower', 2) }, rule: 'r' }, 'suspect r'],
  ["a leader's other step", { step: { before: LEADER, after: LEADER }, rule: 'r' }, 'suspect r'],
])('in a joint configuration, %s is diagnosed', (_, run, diagnosis) => {
  expect(diagnosisOf({ ...run, outgoing: [1] })).toBe(diagnosis);
});

test.each([[[]], [undefined]])('with the outgoing voters %j, a quorum is not joint', (outgoing) => {
  expect(diagnosisOf({ step: ELECTION, rule: 'r', outgoing })).toBe('suspect timer r');
});

test('a truncation tells suspects apart, unless the step is wrong anyway', () => {
  const writing = (after: number) => {
    const effects = [{ type: 'send' }, { type: 'appendEntries', after }];
    return { step: { event: { ...TIMER, effects } } };
  };
  expect(identify(writing(2))).toEqual({
    identity: 'Check: code; suspect truncates',
  });
  expect(diagnosisOf(writing(3))).toBe('suspect');
  expect(diagnosisOf({ ...writing(2), rule: 'r' })).toBe('suspect r');
});
