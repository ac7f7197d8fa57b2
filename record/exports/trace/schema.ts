/**
 * The schemas of the lines of a trace. Unknown fields are errors. consistency.ts checks the
 * relations between lines.
 */
import { z } from 'zod';
import { DISABLED_REASONS } from '../../../sim/check/disabled.ts';
import { bool, hash, int, MAX_PEERS, node, oneOf, us } from '../../../sim/schedule/file/fields.ts';
import { longList } from '../../../sim/schedule/file/list.ts';
import { powerLoss } from '../../../sim/schedule/file/schema.ts';
import { EFFECTS } from './trace.ts';
import { EVENT_KINDS } from '../../predicates/facts.ts';

const MAX_EVENTS = 10_000_000;

const number = int(0, Number.MAX_SAFE_INTEGER);
const integer = int(Number.MIN_SAFE_INTEGER, Number.MAX_SAFE_INTEGER);
const place = int(0, MAX_PEERS);
const position = int(0, MAX_EVENTS);

/** Peers and invariants choose these texts, so only the size of the file limits them. */
const words = z.custom<string>((value) => typeof value === 'string', { error: 'a text' });

const plain = z.custom<unknown>((value) => value !== undefined, { error: 'JSON' });

const effect = z.custom<readonly [keyof typeof EFFECTS, ...(number | string)[]]>(
  (value) => {
    if (!Array.isArray(value) || typeof value[0] !== 'string') return false;
    if (!Object.hasOwn(EFFECTS, value[0])) return false;
    const names = EFFECTS[value[0] as keyof typeof EFFECTS];
    return (
      value.length === names.length + 1 &&
      names.every((name, i) =>
        ['timer', 'says', 'key'].includes(name)
          ? typeof value[i + 1] === 'string'
          : Number.isSafeInteger(value[i + 1]),
      )
    );
  },
  { error: `one of ${Object.keys(EFFECTS).join(', ')}, followed by its values` },
);

const FATES = ['sent', 'lost', 'cut', 'clogged', 'duplicated', 'held-back'] as const;

const send = z.tuple([
  number,
  node,
  node,
  words,
  int(1, Number.MAX_SAFE_INTEGER),
  words,
  oneOf(FATES),
  plain,
]);

export const headerSchema = z.strictObject({
  format: words,
  formatVersion: int(1, 1_000_000),
  engine: z.unknown(),
  peer: z.unknown(),
  schedule: z.looseObject({}),
  walk: bool,
  unwatched: longList(z.strictObject({ name: words, why: oneOf(DISABLED_REASONS) })).optional(),
  from: position,
  sends: longList(send).optional(),
  digest: hash,
});

export const keyframeSchema = z.strictObject({
  key: position,
  servers: longList(
    z.strictObject({
      node,
      up: bool,
      incarnation: number,
      role: oneOf(['follower', 'candidate', 'leader']),
      term: integer,
      votedFor: integer,
      leader: integer,
      commitIndex: integer,
      lastApplied: integer,
      snapshotIndex: integer,
      snapshotTerm: integer,
      log: longList(z.tuple([integer, integer, plain])),
      progress: longList(z.tuple([number, integer, integer])),
    }),
  ),
  h: hash,
  digest: hash,
});

export const eventSchema = z.strictObject({
  event: position,
  t: us,
  k: oneOf(EVENT_KINDS),
  at: place,
  from: node.optional(),
  m: number.optional(),
  what: words,
  body: plain.optional(),
  note: words.optional(),
  asides: longList(words).optional(),
  crashes: longList(
    z.tuple([
      node,
      number,
      z.tuple([number, int(-1, 1_000_000_000)]).nullable(),
      words,
      powerLoss.optional(),
    ]),
  ).optional(),
  answers: longList(z.tuple([node, plain])).optional(),
  effects: longList(effect).optional(),
  sends: longList(send).optional(),
  state: longList(z.tuple([node, words, plain, plain])).optional(),
  h: hash,
  digest: hash,
});

export const violationSchema = z.strictObject({
  violation: words,
  kind: oneOf(['end-to-end', 'local', 'liveness', 'contract']),
  // A first start precedes event 0.
  at: z.union([z.literal(-1), position]),
  node: place,
  message: words,
  statement: words,
  source: words,
  digest: hash,
});

export const endSchema = z.strictObject({
  end: position,
  t: us,
  verdict: oneOf(['pass', 'violation', 'limit']),
  h: hash,
  digest: hash,
});
