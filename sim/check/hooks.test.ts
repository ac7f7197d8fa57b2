/** Tests faulty custom invariants, for which neither the peer nor the simulator is to blame. */
import { describe, expect, test } from '@jest/globals';
import { exitCodeFor } from '../../cli/output/exit-codes.ts';
import { raft } from '../../raft/index.ts';
import { errorOf } from '../../test/error-of.ts';
import { runSchedule } from '../run.ts';
import { CALM_CONFIG } from '../schedule/config.ts';
import { breach, type Finding } from './finding.ts';
import { invariant, type Invariant } from './invariant.ts';

const schedule = {
  scenario: 'test',
  seed: { high: 0, low: 5 },
  config: { ...CALM_CONFIG, peers: 3 },
  faults: [],
};

function failing(hooks: Partial<Invariant>): ReturnType<typeof errorOf> {
  const own: Invariant = {
    name: 'Mine',
    kind: 'local',
    statement: 'holds',
    source: 'here',
    breaches: {
      silent: breach<Record<string, never>>({
        words() {
          throw new Error('no words');
        },
      }),
    },
    ...hooks,
  };
  return errorOf(() => runSchedule(raft, schedule, { invariants: [own] }));
}

const boom = (): never => {
  throw new Error('boom');
};

describe('an invariant ends the run with its name, the seed and the line, if it', () => {
  test.each<[string, Partial<Invariant>, RegExp]>([
    ['throws', { onElected: boom }, /onElected, in event \d+ of seed 5: found Error: boom, thrown/],
    // A peer step is in progress here, but it is not to blame.
    ['throws in the midst of a step', { onAppend: boom }, /onAppend, .*hooks\.test\.ts:\d+:/],
    [
      'returns nothing',
      // Simulates an untyped caller.
      { onStep: (() => undefined) as unknown as () => null },
      /onStep, .* found TypeError: onStep returned undefined/,
    ],
    ['has no breach of that code', { onStep: () => ({ code: 'x', facts: {} }) }, /found 'x'/],
    [
      'has a breach without words',
      { onStep: (): Finding => ({ code: 'silent', facts: {} }) },
      /found Error: no words/,
    ],
  ])('%s', (_name, hooks, words) => {
    const error = failing(hooks);
    expect(error.code).toBe('E_INVARIANT');
    expect(error.message).toMatch(/^invariant Mine: at /);
    expect(error.message).toMatch(words);
    expect(exitCodeFor(error)).toBe(3);
  });
});

describe('beside a correct hook', () => {
  const base = { name: 'Mine', kind: 'local', statement: '', source: '', breaches: {} } as const;
  const withMember = (key: string, value: unknown): Invariant => ({
    ...base,
    onElected: () => null,
    [key]: value,
  });

  test.each(['onComit', 'oncommit', 'on_commit', 'OnCommit', 'noCommit', 'inCommit', 'onTimeout'])(
    'the function %s is an error',
    (key) => {
      const given = withMember(key, () => null);
      expect(() => invariant(given)).toThrow(`at ${key}: `);
      expect(() => runSchedule(raft, schedule, { invariants: [given] })).toThrow(`at ${key}: `);
    },
  );

  test('a misspelt method of a class is an error that suggests the hook', () => {
    class Mine {
      onComit(): null {
        return null;
      }
    }
    const given = Object.assign(new Mine(), withMember('owner', 'us'));
    expect(errorOf(() => invariant(given)).hint).toBe("Did you mean 'onCommit'?");
  });

  test.each([
    ['once', () => null],
    ['online', () => null],
    ['commit', () => null],
    ['onCall', 'the storage team'],
  ])('the member %s is harmless', (key, value) => {
    const given = withMember(key, value);
    expect(invariant(given)).toBe(given);
  });
});
