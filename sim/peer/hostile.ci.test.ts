/**
 * Peers that misbehave in many ways. Each run must end with a verdict that names the peer, and must
 * never throw, so that a campaign can continue with its next seed.
 */
import { describe, expect, test } from '@jest/globals';
import type { Peer } from '../../contract/index.ts';
import { raft, type RaftMessage, type RaftState } from '../../raft/index.ts';
import { TraceLines } from '../../record/format/trace-lines.ts';
import { toSeed } from '../../campaign/engine/seeds.ts';
import { completePeer } from './complete-peer.ts';
import { effects, revoked, scheduleOf, shows, showsLog, type Raft } from './testing.ts';
import { runSchedule } from '../run.ts';
import { simulate } from '../simulate.ts';

type Result = ReturnType<Raft['step']>;

const NOTHING = undefined as never;
const cyclic = (): never => {
  const value: Record<string, unknown> = { type: 'AppendEntries' };
  value['self'] = value;
  return value as never;
};
const trap = (name: string): object =>
  Object.defineProperty({}, name, {
    enumerable: true,
    get() {
      throw new Error(`no ${name} for you`);
    },
  });

/** Changes the results of steps once a leader has been elected. */
function returns(change: (result: Result) => unknown): Partial<Raft> {
  return {
    step(config, state, input) {
      const result = raft.step(config, state, input);
      return state.role === 'leader' ? (change(result) as Result) : result;
    },
  };
}

function throws(what: () => unknown): Partial<Raft> {
  return returns(() => {
    throw what();
  });
}

const MISSHAPEN = 'returned a malformed value';

/** Each case has a description, the misbehaviour, and the text that the report must contain. */
const HOSTILE: readonly (readonly [string, Partial<Raft>, RegExp | string])[] = [
  // Thrown values.
  ['an Error', throws(() => new Error('boom')), /threw Error: boom .*, at .*hostile\.ci\.test\.ts/],
  ['a text', throws(() => 'boom'), 'threw boom'],
  ['nothing', throws(() => undefined), 'threw undefined'],
  ['null', throws(() => null), 'threw null'],
  ['a symbol', throws(() => Symbol('boom')), 'threw Symbol(boom)'],
  ['an object without a prototype', throws(() => Object.create(null)), 'cannot be read'],
  ['a revoked proxy', throws(revoked), 'cannot be read'],
  [
    'a throwing message',
    throws(() => Object.assign(trap('message'), { name: 'X' })),
    'cannot be read',
  ],
  [
    'a throwing name',
    throws(() => Object.assign(trap('name'), { message: 'X' })),
    'cannot be read',
  ],
  [
    'a throwing stack',
    throws(() =>
      Object.defineProperty(new Error('boom'), 'stack', {
        get: () => {
          throw new Error('no');
        },
      }),
    ),
    'threw Error: boom',
  ],
  [
    'a stack that is no text',
    throws(() => Object.assign(new Error('boom'), { stack: 7 })),
    'threw Error: boom',
  ],
  ['a message of a megabyte', throws(() => new Error('x'.repeat(1e6))), /threw Error: x{900}/],
  ['a promise', throws(() => Promise.resolve()), 'threw'],
  [
    'endless recursion',
    returns(function again(): unknown {
      return [again()];
    }),
    'threw RangeError',
  ],

  // Return values.
  ['nothing', returns(() => undefined), `${MISSHAPEN} (`],
  ['null', returns(() => null), 'at step: found null'],
  ['a number', returns(() => 7), 'at step: found 7'],
  [
    'a promise of a result',
    returns((result) => Promise.resolve(result)),
    'at step, state: found nothing',
  ],
  ['no state', returns(({ effects: all }) => ({ effects: all })), 'at step, state: found nothing'],
  ['no effects', returns(({ state }) => ({ state })), 'at step, effects: found nothing'],
  [
    'effects that are no list',
    returns((result) => ({ ...result, effects: {} })),
    'at step, effects: found an object',
  ],
  [
    'a generator of effects',
    returns((result) => ({ ...result, effects: result.effects.values() })),
    'at step, effects',
  ],
  ['a revoked proxy as the result', returns(revoked), 'raft-sim failed on a step'],
  [
    'a revoked proxy as the state',
    returns((result) => ({ ...result, state: revoked() })),
    'threw TypeError',
  ],
  [
    'a revoked proxy as the effects',
    returns((result) => ({ ...result, effects: revoked() })),
    'raft-sim failed on a step',
  ],
  [
    'effects that throw when read',
    returns(({ state }) => Object.assign(trap('effects'), { state })),
    'no effects for you',
  ],
  [
    'holes among the effects',
    returns((result) => ({ ...result, effects: Array.from({ length: 5 }) })),
    'at effects[0]: found nothing',
  ],
  [
    'null among the effects',
    returns((result) => ({ ...result, effects: [null] })),
    'at effects[0]: found null',
  ],
  [
    'an unknown effect',
    returns((result) => ({ ...result, effects: [{ type: 'explode' }] })),
    'unknown effect',
  ],
  [
    'an unknown effect in a circle',
    returns((result) => ({ ...result, effects: [Object.assign(cyclic(), { type: 'x' })] })),
    'unknown effect',
  ],
  [
    'an effect with a bigint',
    returns((result) => ({ ...result, effects: [{ type: 'x', n: 1n }] })),
    'unknown effect',
  ],
  ['another state', returns((result) => ({ ...result, state: 7 })), 'at view: found 7'],

  // Effects.
  ['a term that is NaN', effects('saveHardState', () => ({ term: NaN })), '.term: found NaN'],
  ['a term that is a text', effects('saveHardState', () => ({ term: '3' })), '.term: found "3"'],
  ['a term below 0', effects('saveHardState', () => ({ term: -1 })), '.term: found -1'],
  ['half a vote', effects('saveHardState', () => ({ votedFor: 0.5 })), '.votedFor: found 0.5'],
  ['a token that is NaN', effects('saveHardState', () => ({ token: NaN })), 'numbered a write NaN'],
  ['no token', effects('appendEntries', () => ({ token: undefined })), 'numbered a write nothing'],
  ['entries behind NaN', effects('appendEntries', () => ({ after: NaN })), '.after: found NaN'],
  ['entries behind a half', effects('appendEntries', () => ({ after: 0.5 })), /after|behind/],
  [
    'no entries',
    effects('appendEntries', () => ({ entries: undefined })),
    '.entries: found nothing',
  ],
  [
    'an entry that is nothing',
    effects('appendEntries', () => ({ entries: [undefined] })),
    '.entries[0]: found nothing',
  ],
  [
    'an entry without a term',
    effects('appendEntries', () => ({ entries: [{ command: 1 }] })),
    /entries\[0\]\.term/,
  ],
  [
    'an entry of term NaN',
    effects('appendEntries', () => ({ entries: [{ term: NaN, command: 1 }] })),
    /entries\[0\]\.term/,
  ],
  [
    'a command that is a function',
    effects('appendEntries', () => ({ entries: [{ term: 1, command: () => 1 }] })),
    /n\d/,
  ],
  [
    'a command in a circle',
    effects('appendEntries', () => ({ entries: [{ term: 1, command: cyclic() }] })),
    /n\d/,
  ],
  ['no message', effects('send', () => ({ message: NOTHING })), '.message: found nothing'],
  [
    'a message that is a number',
    effects('send', () => ({ message: 7 })),
    /\.message: found 7|sent a message whose kind/,
  ],
  ['a message without a type', effects('send', () => ({ message: {} })), /n\d/],
  [
    'a message in a circle',
    effects('send', () => ({ message: cyclic() })),
    /threw RangeError|threw TypeError/,
  ],
  [
    'a message that is a revoked proxy',
    effects('send', () => ({ message: revoked() })),
    'threw TypeError',
  ],
  ['a message to NaN', effects('send', () => ({ to: NaN })), 'sent a message to nNaN'],
  ['a message to a text', effects('send', () => ({ to: '2' })), 'sent a message to n2'],
  [
    'a message that waits for NaN',
    effects('send', () => ({ requires: NaN })),
    'waits for write NaN',
  ],
  [
    'a message that waits for nothing',
    effects('send', () => ({ requires: undefined })),
    'waits for write nothing',
  ],
  ['a timer within NaN', effects('setTimer', () => ({ minUs: NaN })), 'asked for timer'],
  ['a timer for ever', effects('setTimer', () => ({ maxUs: Infinity })), 'asked for timer'],
  [
    'a timer without a name',
    effects('setTimer', () => ({ timer: undefined })),
    /\.timer: found nothing/,
  ],
  ['entries applied from NaN on', effects('apply', () => ({ first: NaN })), '.first: found NaN'],
  ['nothing applied', effects('apply', () => ({ entries: undefined })), '.entries: found nothing'],
  [
    'entries applied that are nothing',
    effects('apply', () => ({ entries: [null] })),
    '.entries[0]: found null',
  ],
  [
    'a snapshot that is nothing',
    effects('saveSnapshot', () => ({ snapshot: undefined })),
    '.snapshot: found nothing',
  ],
  [
    'a snapshot up to NaN',
    effects('saveSnapshot', () => ({ snapshot: { index: NaN, term: 1, data: 0 } })),
    '.snapshot.index: found NaN',
  ],
  ['an answer at NaN', effects('proposalAccepted', () => ({ index: NaN })), '.index: found NaN'],
  [
    'an answer to nobody',
    effects('proposalAccepted', () => ({ id: undefined })),
    '.id: found nothing',
  ],
  [
    'a leader that is NaN',
    effects('requestDropped', () => ({ leader: NaN })),
    '.leader: found NaN',
  ],

  // Views.
  ['no view', { view: () => NOTHING }, 'at view: found nothing'],
  ['a view without a log', shows(() => ({ log: undefined })), 'at view, log: found nothing'],
  ['a term that is no number', shows(() => ({ term: NaN })), 'at view, term: found NaN'],
  ['a commit index below 0', shows(() => ({ commitIndex: -1 })), 'at view, commitIndex: found -1'],
  ['an endless log', showsLog({ lastIndex: 1e12 }), 'at view, log.lastIndex: found 1000000000000'],
  ['a log that ends at NaN', showsLog({ lastIndex: NaN }), 'at view, log.lastIndex: found NaN'],
  ['a log of billions', showsLog({ lastIndex: 4e9 }), /n\d/],
  [
    'a throwing entryAt',
    showsLog({
      entryAt: () => {
        throw new Error('no entry');
      },
    }),
    /threw Error: no entry|n\d/,
  ],
  ['no entryAt', showsLog({ entryAt: undefined }), /threw TypeError|n\d/],
  ['a log that is a revoked proxy', shows(() => ({ log: revoked() })), 'threw TypeError'],
  ['a throwing getter', shows(() => trap('commitIndex')), /no commitIndex/],
  ['an unknown role', shows(() => ({ role: 'boss' })), 'shows the role "boss"'],
  ['no progress', shows(() => ({ progress: undefined })), 'at view, progress: found nothing'],
  [
    'progress that is nonsense',
    shows(() => ({ progress: [0, 7, { matchIndex: NaN }, 'x'] })),
    /n\d/,
  ],
  [
    'a throwing view',
    {
      view: () => {
        throw new Error('look away');
      },
    },
    'For n1, `view` threw Error: look away',
  ],

  // Other members.
  ['a digest that is NaN', { digest: () => NaN }, 'at digest: found NaN'],
  ['a digest that is a fraction', { digest: () => 0.1 }, 'at digest: found 0.1'],
  [
    'a throwing digest',
    {
      digest: () => {
        throw new Error('no digest');
      },
    },
    'threw Error: no digest (digest)',
  ],
  ['a kind that is a number', { kind: () => 7 as never }, 'sent a message whose kind'],
  [
    'a throwing kind',
    {
      kind: () => {
        throw new Error('unkind');
      },
    },
    'threw Error: unkind',
  ],
  [
    'claims in a circle',
    { claims: () => Object.assign(cyclic(), { term: -1 }) },
    'returned invalid claims for a message',
  ],
  [
    'throwing claims',
    {
      claims: () => {
        throw new Error('no claims');
      },
    },
    'threw Error: no claims',
  ],
  [
    'a meaning of timers that throws',
    {
      timer: () => {
        throw new Error('untimely');
      },
    },
    'threw Error: untimely',
  ],
  ['a start that returns nothing', { init: () => NOTHING }, 'at init: found nothing'],
  [
    'a start that throws',
    {
      init: () => {
        throw new Error('no start');
      },
    },
    /^n1 threw Error: no start \(init\), at .*hostile/,
  ],
  [
    'a start with a promise',
    { init: (async () => NOTHING) as never },
    'at init, state: found nothing',
  ],
];

describe('a misbehaving peer is named in the report:', () => {
  test.each(HOSTILE)('%s', (_name, members, words) => {
    const peer = { ...raft, ...members } as Peer<RaftState, RaftMessage>;
    for (const value of [1n, 2n, 3n]) {
      const schedule = scheduleOf(toSeed(value));
      const { violation } = runSchedule(peer, schedule);
      expect(violation?.message).toMatch(words);
      // Reports inspect the peer again.
      const trace = new TraceLines(completePeer(peer), { keep: 12 });
      const again = simulate({ peer, ...schedule, observer: trace });
      trace.attach(again);
      again.run();
      expect(again.violation?.message.slice(0, 200)).toBe(violation!.message.slice(0, 200));
    }
  });
});

test('a well-formed peer passes', () => {
  const peer = { ...raft, ...effects('appendEntries', () => ({})), ...shows(() => ({})) };
  expect(runSchedule(peer, scheduleOf(toSeed(1n))).verdict).toBe('pass');
});
