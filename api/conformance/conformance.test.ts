/** Correct peers pass every case that applies to them, and the outcomes are accurate. */
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import type { AnyInput, Peer } from '../../contract/index.ts';
import { wasmPeer } from '../../host/index.ts';
import { createRaftPeer, modernRaft, raft } from '../../raft/index.ts';
import { configured } from '../../scenarios/bugs/planting.ts';
import { withTripwires } from '../../sim/peer/purity-guard.ts';
import { logShipping } from '../../test/log-shipping-peer.ts';
import { dicing } from '../../test/peers/dicing.ts';
import { inBlobs } from '../../test/peers/in-blobs.ts';
import { inPlace } from '../../test/peers/in-place.ts';
import { lateAnswers } from '../../test/peers/late-answers.ts';
import { leasing } from '../../test/peers/leasing.ts';
import { operated } from '../../test/peers/operated.ts';
import { preVoting } from '../../test/peers/pre-vote.ts';
import { recognising } from '../../test/peers/recognising.ts';
import { retrying } from '../../test/peers/refused-writes.ts';
import { terse } from '../../test/peers/terse.ts';
import { wrapped } from '../../test/metamorphic/wrappers.ts';
import { timing } from '../../test/peers/timing.ts';
import { told } from '../../test/peers/told.ts';
import { tuned } from '../../test/peers/tuned.ts';
import {
  checkConformance,
  printConformance,
  testConformance,
  type ConformanceOptions,
  type Feature,
} from './index.ts';
import { conformanceCases } from './cases.ts';
import { shareOf } from './testing/sample.ts';
import { ciTest } from '../../test/tiered-test.ts';
import { sendingWithHeartbeats } from '../../scenarios/bugs/testing/lab-bugs.ts';
import { leading } from '../../test/tier.ts';

/** Every feature of a modern Raft, on a network that loses individual messages. */
const modern: typeof modernRaft = { ...modernRaft, inputs: ['read', 'transfer', 'reconfigure'] };

// Reading the name of a case probes it. Each step of a probe would otherwise install the tripwires.
const FACTS = new Set<string>();
withTripwires(() => {
  for (const each of conformanceCases(modern)) if (each.tier === 'facts') FACTS.add(each.name);
});

/** Facts take a few steps each. The other cases take whole runs. */
function register(name: string, check: () => void): void {
  (FACTS.has(name) ? test : ciTest)(name, check);
}

describe('a modern Raft', () => {
  withTripwires(() => testConformance(Object.assign(register, { skip: test.skip }), modern));

  ciTest('skips only the case about refused writes', () => {
    const skipped = conformanceCases(modern).filter(({ expected }) => expected === 'missing');
    expect(skipped.map(({ needs }) => needs)).toEqual([['writeFailed']]);
  });
});

ciTest('a case that does not apply is registered as skipped', () => {
  const run: string[] = [];
  const skipped: string[] = [];
  const skip = (name: string): number => skipped.push(name);
  testConformance(
    Object.assign((name: string) => run.push(name), { skip }),
    raft,
  );
  const names = conformanceCases(raft).map(({ name }) => name);
  expect(skipped.length).toBeGreaterThan(5);
  expect(skipped).toEqual(names.filter((name) => name.startsWith('missing')));
  expect(run).toEqual(names.filter((name) => !name.startsWith('missing')));
});

ciTest('a missing case skips its own test if the runner passes a context', () => {
  const { check } = conformanceCases(raft).find(({ expected }) => expected === 'missing')!;
  let skips = 0;
  Reflect.apply(check, undefined, [{ skip: () => skips++ }]);
  expect(skips).toBe(1);
  // Jest passes no context, and waits for a callback if a parameter is declared.
  expect(check).not.toThrow();
  expect(check).toHaveLength(0);
});

const count = (cases, outcome) => cases.filter(({ expected }) => expected === outcome).length;

/** Peers, the minimum number of cases that they pass, and their deviations. */
const CORRECT: readonly (readonly [string, Peer, number, ConformanceOptions['deviations']?])[] = [
  ['the paper', raft, 85],
  ['four members', terse, 70],
  ['connections', told, 70],
  ['everything on connections', modernRaft, 100],
  [
    'a pre-vote',
    preVoting,
    90,
    {
      'a server that hears from a leader refuses a pre-vote':
        'it supports whoever has a log that is new enough',
    },
  ],
  [
    'reads and transfers',
    operated,
    90,
    {
      'a successor that lags behind is brought up to date first':
        'its successor may lose the election',
    },
  ],
  ['leases', leasing, 85],
  ['files of its own', inBlobs, 85],
  ['refused writes', retrying, 85],
  ['a clock', timing, 20],
  ['a state that changes in place', inPlace(raft, { saves: false }), 85],
  ['late answers', lateAnswers, 85],
  ['random numbers', dicing, 85],
  ['options', tuned, 85],
  ['requests that it recognises', recognising, 85],
  ['entries that wait for heartbeats', sendingWithHeartbeats(raft), 85],
  [
    'logs compared entry by entry',
    createRaftPeer({ nextIndexAfterConflict: (_log, reply) => reply.rejectedIndex }),
    85,
  ],
];

// These rows all expect the same, so CI takes a sample of them.
const USUAL = CORRECT.filter(([, , atLeast, deviations]) => atLeast === 85 && !deviations);
const SAMPLED = [...CORRECT.filter((row) => !USUAL.includes(row)), ...leading(USUAL, 0, 1)];

ciTest.each(SAMPLED)('a Raft with %s passes', (name, peer, atLeast, deviations = {}) => {
  const cases = conformanceCases(peer, { deviations });
  expect(count(cases, 'passes')).toBeGreaterThanOrEqual(atLeast);
  expect(count(cases, 'deviates')).toBe(Object.keys(deviations).length);
  const row = SAMPLED.findIndex(([each]) => each === name);
  for (const { check } of shareOf(cases, row)) check();
});

ciTest('a WebAssembly module conforms, except for features that it lacks', async () => {
  const peer = await wasmPeer({ module: resolve('examples/wasm/raft.wasm') });
  const facts = conformanceCases(peer, { lacks: ['snapshots', 'pre-vote'] }).filter(
    ({ tier, expected }) => tier === 'facts' && expected === 'passes',
  );
  expect(facts.length).toBeGreaterThan(45);
  for (const { check } of facts) expect(check).not.toThrow();
});

ciTest('a protocol with a fixed leader fails the cases that need a new leader', () => {
  const failures = checkConformance(logShipping).filter(({ outcome }) => outcome === 'fails');
  expect(failures).toEqual([
    {
      title: 'two of five servers never come back',
      tier: 'scenarios',
      source: 'Raft §5.5',
      outcome: 'fails',
      why: expect.stringMatching(/^Liveness After Heal violated: no leader/),
    },
  ]);
});

/** The titles of the facts that `peer` passes, among those that need `feature`. */
function passedFacts(peer: object, feature?: Feature): string[] {
  return conformanceCases(peer as Peer)
    .filter(
      ({ tier, needs }) => tier === 'facts' && (feature === undefined || needs.includes(feature)),
    )
    .filter(({ expected, check }) => {
      try {
        check();
        return expected === 'passes';
      } catch {
        return false;
      }
    })
    .map(({ title }) => title);
}

/** The modern Raft, which ignores one kind of input or rejects it. */
function refusing(type: AnyInput['type']): object {
  const step: typeof modern.step = (config, state, input) => {
    if (input.type !== type) return modern.step(config, state, input);
    return {
      state,
      effects: 'id' in input ? [{ type: 'requestDropped', id: input.id, leader: 0 }] : [],
    };
  };
  return { ...modern, step };
}

describe('a case does not pass without its subject', () => {
  ciTest.each([
    ['read', 'read'],
    ['transfer', 'transfer'],
    ['snapshot', 'snapshots'],
  ] as const)('for a peer that refuses every %s', (input, feature) => {
    expect(passedFacts(refusing(input), feature)).toEqual([]);
  });

  ciTest('for a peer that refuses every change, except about its initial learners', () => {
    const passed = passedFacts(refusing('reconfigure'), 'reconfigure');
    expect(passed.filter((title) => !title.startsWith('a learner'))).toEqual([]);
  });

  ciTest('for a peer that never starts an election', () => {
    expect(passedFacts(refusing('timer'))).toEqual([]);
  });

  test('for a peer that declares pre-votes and sends none', () => {
    const options = { ...modern.options, preVote: { default: false } };
    expect(passedFacts({ ...modern, options }, 'pre-vote')).toEqual([]);
  });

  ciTest('for a peer that cannot start', () => {
    const init = (): never => {
      throw new Error('no disk');
    };
    const cases = conformanceCases({ ...raft, init }).filter(({ tier }) => tier === 'contract');
    expect(cases).toHaveLength(8);
    for (const { check } of cases) expect(check).toThrow('no disk');
  });

  test('but is missing if the design never reaches it', () => {
    const withNoop = configured(raft, () => ({ noopOnElection: true }));
    const title = 'an entry of an older term is not committed by counting';
    expect(conformanceCases(withNoop).find((each) => each.title === title)).toMatchObject({
      expected: 'missing',
      why: 'needs a leader that obeys `noopOnElection: false`',
    });
  });
});

test.each([
  [undefined, 'at peer: found nothing'],
  [Promise.resolve(raft), 'not a promise'],
  [{ default: raft }, 'at init'],
])('%p is rejected, as it is not a peer', (value, problem) => {
  expect(() => checkConformance(value as never)).toThrow(problem);
  expect(() => conformanceCases(value as never)).toThrow(problem);
});

ciTest('a Raft with one timer for both roles passes every fact', () => {
  expect(passedFacts(wrapped(modern, 'one timer'))).toHaveLength(FACTS.size);
});

describe('the outcome', () => {
  const title = 'a leader counts its own entries when they are durable';

  test('names what a peer does not declare', () => {
    const reads = conformanceCases(raft).filter(({ needs }) => needs.includes('read'));
    expect(reads.map(({ name }) => name)).toEqual([
      "missing, needs `inputs: ['read']`: a leader that was cut off answers no read from the past (Dissertation §6.4)",
      "missing, needs `inputs: ['read']`: a follower that was cut off answers no read from the past (Dissertation §6.4)",
      "missing, needs `inputs: ['read']`: a new leader answers reads with all that is committed (Dissertation §6.4)",
      "missing, needs `inputs: ['read']`: a leader that hands over answers no read from the past (Dissertation §6.4.1)",
      "missing, needs `inputs: ['read']`: a leader answers no read from the past although its followers have restarted (Dissertation §6.4.1)",
    ]);
  });

  test('trusts a peer that declares a feature missing', () => {
    const cases = conformanceCases(raft, { lacks: ['snapshots'] });
    const [first] = cases.filter(({ needs }) => needs.includes('snapshots'));
    expect(first).toMatchObject({
      name: 'missing, has no snapshots: a snapshot takes the place of the log (Raft §7)',
      expected: 'missing',
    });
  });

  test('rejects a declared deviation that does not occur', () => {
    const { name, check } = conformanceCases(raft, { deviations: { [title]: 'no time yet' } }).find(
      (each) => each.title === title,
    )!;
    expect(name).toBe(`deviates, no time yet: ${title} (Dissertation §10.2.1)`);
    expect(check).toThrow(`the peer passes "${title}": remove it from the deviations`);
  });

  test.each(['a leader counts its own entries', 'a learner gets the log, and applies it'])(
    'rejects a declared deviation from a case that is not checked: %s',
    (unchecked) => {
      const deviations = { [unchecked]: 'whatever' };
      expect(() => conformanceCases(raft, { deviations })).toThrow(
        `deviations: found "${unchecked}", expected the title of a case that is checked for raft`,
      );
    },
  );

  test('is printed line by line, with the totals', () => {
    const line = { title: 'it works', tier: 'facts', source: 'Raft §1' } as const;
    const text = printConformance([
      { ...line, outcome: 'passes', why: '' },
      { ...line, source: 'Raft §10', outcome: 'missing', why: 'needs more' },
    ]);
    expect(text.split('\n')).toEqual([
      'passes    Raft §1   it works',
      'missing   Raft §10  it works (needs more)',
      '1 passes, 0 deviates, 1 missing, 0 fails',
    ]);
  });

  ciTest('may deviate as documented', () => {
    const page = readFileSync('docs/testing.md', 'utf8');
    const [, fact, reason] = /deviations = \{\s*'([^']+)':\s*'([^']+)'/.exec(page)!;
    const cases = conformanceCases(raft, { deviations: { [fact!]: reason! } });
    expect(cases.filter(({ why }) => why === reason)).toHaveLength(1);
  });

  test('has no duplicate case titles', () => {
    const titles = conformanceCases(modern).map((each) => each.title);
    expect(titles).toHaveLength(new Set(titles).size);
  });
});
