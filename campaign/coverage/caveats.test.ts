import { describe, expect, test } from '@jest/globals';
import { describeCaveat, GAP_NAMES } from '../../contract/caveat.ts';
import { raft } from '../../raft/index.ts';
import { resolvePeer } from '../../scenarios/resolve-subject.ts';
import { lacking, lackingInput, skippedFor } from '../../sim/check/invariants/catalogue.ts';
import { NO_RUNS } from '../kinds/fuzz/totals.ts';
import { findCaveats } from './caveats.ts';

describe('the caveats of a pass', () => {
  const check = (name: string, [status, reason, why], times = 0) => ({
    name,
    status,
    reason,
    why,
    times,
  });
  const NO_GAPS = {
    faults: [],
    situations: [],
    cells: [],
    contradicted: [],
    features: [],
    blindRegressions: [],
    invariants: [],
  };

  /** Lists the caveats of ten runs that have tested everything, except for the given changes. */
  function caveatsOf({ rules = {}, totals, peer, scenario, checks = [], gaps, ...more }) {
    const caveats = findCaveats({
      peer: { name: 'mine', acknowledges: 'committed', ...peer },
      rules,
      sums: { ...NO_RUNS, runs: 10, ...totals },
      checks: [check('Election Safety', ['evaluated', ''], 1), ...checks],
      campaign: { scenario: { name: 'chaos', ...scenario }, unreached: { ...NO_GAPS, ...gaps } },
      ...more,
    });
    const accepted = [...GAP_NAMES, ...checks.map(({ name }) => name), KEEPS_UP.name];
    expect(accepted).toEqual(expect.arrayContaining(caveats.flatMap(({ names }) => names)));
    return caveats.map((each) => `${each.isMinor ? 'minor' : 'major'}: ${describeCaveat(each)}`);
  }

  const OPTIONAL = [
    check('Commit Progress', skippedFor('not-asked-for')),
    check('Other', skippedFor('not-asked-for')),
  ];
  const KEEPS_UP = check('Commit Keeps Up', ['evaluated', ''], 1);
  const LIBRARY = { adapterTraits: { recogniser: {} } };
  const LATE = { excusedLateCommits: 2 };

  test.each([
    ['nothing is missing', {}, []],
    [
      'its scenario empties no disk of a peer that rejoins',
      { peer: { rejoinsEmpty: true }, scenario: { draw: () => ({ config: {} }) } },
      ['major: emptied followers (no thorough recovery)'],
    ],
    [
      'its scenario empties one',
      {
        peer: { rejoinsEmpty: true },
        scenario: { draw: () => ({ config: { recovery: 'thorough' } }) },
      },
      [],
    ],
    [
      'the Raft is a template',
      { template: 'raft.ts' },
      ["major: your Raft (raft.ts is still the template's own)"],
    ],
    [
      'the trial run has failed',
      {
        peer: { adapterTraits: { failedTrial: { shortfall: 'nobody led' } } },
        checks: [check('A', skippedFor('nothing-claimed'))],
      },
      [
        'major: parts of the class (its trial run failed: nobody led)',
        'major: claims (needed by A)',
      ],
    ],
    [
      'an adapter has no reads',
      {
        peer: { adapterTraits: { hasAdapter: true } },
        checks: [check('A', lackingInput('read'))],
      },
      ['major: reads (not in the adapter)'],
    ],
    [
      'violations and stalls were excused',
      { totals: { excused: 1, excusedStalls: 2, excusedRequests: 1 } },
      [
        'major: leases (excused 1 violation while clocks were outside their bounds)',
        'major: recovery (excused a stall under an old configuration in 2 runs, and a request that a late membership change overtook in 1 run)',
      ],
    ],
    [
      'a stub has lacked a member',
      { totals: { stubGaps: { 'the stub lacks x': 1 } } },
      ['major: calls of stubs (the stub lacks x, and the class caught that error)'],
    ],
    [
      'it is a single run, which need not reach anything',
      {
        campaign: undefined,
        totals: { lowestSnapshot: 900, untimed: 1 },
        checks: [check('A', ['never triggered', ''])],
      },
      ['major: times of answers (no trusted clock in 1 run)'],
    ],
    [
      'answers had no times',
      { totals: { untimed: 1 } },
      ['major: times of answers (no trusted clock in 1 run)'],
    ],
    ['long logs committed half', { totals: { longLogCommands: 40, longLogCommitted: 20 } }, []],
    [
      'they committed less',
      { totals: { longLogCommands: 40, longLogCommitted: 19 } },
      ['major: long logs (only 19 of their 40 commands were committed)'],
    ],
    [
      'one reached its bound',
      { totals: { longLogStoppedAt: 90 } },
      [
        'major: long logs (some were stopped from entry 90, as their messages and writes grew too large)',
      ],
    ],
    [
      'reads timed out',
      { totals: { timedOutReads: 1 } },
      ['minor: reads that hang (the simulator timed out 1 read)'],
    ],
    [
      'a solution has taken no snapshot',
      { peer: { adapterTraits: { hidden: { snapshots: 'opaque' }, unwritten: {} } } },
      ['major: snapshots (no run has taken one)'],
    ],
    [
      'it has taken one',
      {
        peer: { adapterTraits: { hidden: { snapshots: 'opaque' }, unwritten: {} } },
        totals: { ownSnapshots: 1 },
      },
      [],
    ],
    [
      'it lacks a part that snapshots need',
      {
        peer: {
          adapterTraits: { hidden: { snapshots: 'opaque' }, unwritten: { persistence: 'A' } },
        },
      },
      [],
    ],
    ['snapshots come early', { totals: { lowestSnapshot: 40 } }, []],
    [
      'ordinary runs are long enough for snapshots',
      { totals: { lowestSnapshot: 100, committed: 500 } },
      [],
    ],
    [
      'they are too short',
      { totals: { lowestSnapshot: 101, committed: 500 } },
      ['major: snapshots (only in long runs, from entry 101)'],
    ],
    [
      'it has gaps',
      {
        gaps: { features: ['snapshots'], faults: ['crash'], invariants: ['A'] },
        totals: { undecided: 2 },
      },
      [
        'major: undecided histories (the check of linearizability gave up on 2, so a wrong answer may have passed)',
        'major: snapshots',
        'minor: faults (no crash)',
      ],
    ],
    [
      'the adapter has its own',
      { peer: { adapterTraits: { caveats: [{ names: ['disk errors'] }] } } },
      ['major: disk errors'],
    ],
    [
      'replies are not declared',
      { peer: { acknowledges: undefined } },
      ['minor: replies to clients'],
    ],
    [
      'those of a store are not',
      { peer: { acknowledges: undefined, adapterTraits: { ownStore: {} } } },
      ['minor: replies to clients (whether every call returns)'],
    ],
    [
      'those of a replica are not',
      { peer: { acknowledges: undefined, service: { replica: {} } } },
      [],
    ],
    [
      'checks are disabled',
      { checks: ['A', 'B', 'C', 'D'].map((name) => check(name, skippedFor('left-out'))) },
      ['major: A, B, C, D (disabled)'],
    ],
    [
      'Voter Keeps Timer is off',
      { checks: [check('Voter Keeps Timer', skippedFor('not-asked-for'))] },
      ['major: Voter Keeps Timer (not in `rules`)'],
    ],
    ['it cannot apply', { checks: [check('Voter Keeps Timer', skippedFor('log-in-blobs'))] }, []],
    [
      'only end-to-end checks run',
      { checks: [check('A', skippedFor('no-promise'))] },
      ['major: A (not end-to-end)'],
    ],
    [
      'a check is never triggered',
      { rules: { with: ['A'] }, checks: [check('A', ['never triggered', 'idle'])] },
      ['minor: A (never triggered)'],
    ],
    [
      'a requested check cannot run',
      {
        rules: { with: ['Log Matching'] },
        checks: [check('Log Matching', skippedFor('log-not-shown'))],
      },
      ['major: Log Matching'],
    ],
    [
      'reads use a lease',
      { checks: [check('A', lacking('reads without a lease'))] },
      ['major: A (reads seem to use a lease)'],
    ],
    [
      'the view lacks a member',
      { checks: [check('A', lacking('leader'))] },
      ['minor: A (no `leader`)'],
    ],
    [
      'the peer lacks claims',
      { checks: [check('A', skippedFor('nothing-claimed'))] },
      ['major: claims (needed by A)'],
    ],
    [
      'it lacks an input',
      { checks: [check('A', lackingInput('read'))] },
      ['major: reads (not in `inputs`)'],
    ],
    [
      'a stricter check of commits could run',
      { checks: [...OPTIONAL, KEEPS_UP] },
      ['minor: Commit Progress (optional)'],
    ],
    [
      'commits cannot be checked',
      { checks: [...OPTIONAL, { ...KEEPS_UP, status: 'not applicable' }] },
      [],
    ],
    [
      'late commits were excused',
      { totals: LATE, checks: OPTIONAL },
      ['major: Commit Keeps Up (a timer excused a late commit in 2 runs)'],
    ],
    ['the stricter check has seen them', { totals: LATE, checks: [OPTIONAL[1], KEEPS_UP] }, []],
    ["they were a library's", { totals: LATE, checks: OPTIONAL, peer: LIBRARY }, []],
  ])('if %s', (_, changes, expected) => {
    expect(caveatsOf(changes)).toEqual(expected);
  });

  test('ask for no declaration in a library, a lab solution or the built-in Raft', () => {
    const checks = [
      ...OPTIONAL,
      KEEPS_UP,
      check('A', lacking('leader')),
      check('B', lackingInput('read')),
    ];
    const peer = { acknowledges: undefined };
    expect(caveatsOf({ checks, peer })).toHaveLength(4);
    expect(caveatsOf({ checks, peer: { ...peer, adapterTraits: { unwritten: {} } } })).toEqual([]);
    expect(caveatsOf({ checks, peer: { ...peer, ...LIBRARY } })).toEqual([]);
    const builtIn = resolvePeer(raft, 'the test');
    expect(findCaveats({ peer: builtIn, rules: {}, sums: NO_RUNS, checks })).toEqual([]);
  });
});
