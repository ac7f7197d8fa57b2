/** The gaps of a pass: how they are named, and how a test is told of them. */
import { argumentsOf } from '../lib/arguments.ts';
import { abridge } from '../lib/arrays.ts';
import { describeValue, didYouMean, RaftSimError } from '../lib/errors.ts';
import { warnOnce } from '../lib/warnings.ts';

/** A gap has one of these names, or that of a check. Tests list them in `untested`, so none may change. */
export const GAP_NAMES = [
  'your Raft',
  'parts of the class',
  'claims',
  'reads',
  'membership changes',
  'transfers',
  'failed sends',
  'snapshots',
  'replies to clients',
  'reads that hang',
  'undecided histories',
  'hidden content',
  'times of answers',
  'calls of stubs',
  'long logs',
  'emptied followers',
  'leases',
  'recovery',
  'faults',
  'situations',
  'the planted bug',
  'rare bugs',
  'durability',
  'restarts',
  'power loss',
  'disk errors',
  'short writes',
  'damaged files',
  'damage to the last write',
  'the vote after a restart',
  'messages during a start',
  'the log in memory',
  'early replies to snapshots',
  'initial learners',
  'initial non-members',
  'silent servers',
  'missing timeouts',
  'how the program applies entries',
  'pre-vote',
  'replaced parts',
] as const;

/** The name of something that a pass does not cover: one of {@link GAP_NAMES}, or that of a check. */
export type GapName = (typeof GAP_NAMES)[number] | (string & {});

/** Something that a pass does not cover. `campaign/coverage/caveats.ts` lists them all. */
export interface Caveat {
  /** There is at least one. */
  readonly names: readonly GapName[];
  /** A few words on the cause or the extent. */
  readonly why?: string | undefined;
  /** What the user can do to cover it, as an imperative clause of at most 85 characters. */
  readonly remedy?: string | undefined;
  /** Whether a short summary may only count it. */
  readonly isMinor?: boolean;
}

/** Returns text such as ``reads, membership changes (not in `inputs`)``, with at most `most` names. */
export function describeCaveat({ names, why }: Caveat, most = Infinity): string {
  return abridge(names, most) + (why === undefined ? '' : ` (${why})`);
}

/** Like {@link describeCaveat}, with the remedy. */
export function describeInFull(caveat: Caveat): string {
  return describeCaveat(caveat) + (caveat.remedy === undefined ? '' : `: ${caveat.remedy}`);
}

/** Removes the `accepted` names, and the caveats that have no other. */
export function withoutAccepted(
  caveats: readonly Caveat[],
  accepted: readonly GapName[] = [],
): Caveat[] {
  return caveats
    .map((each) => ({ ...each, names: each.names.filter((name) => !accepted.includes(name)) }))
    .filter(({ names }) => names.length > 0);
}

/** Throws RaftSimError E_USAGE, naming `source`, unless each item of `untested` is a gap or one of `checks`. */
export function checkUntested(
  source: string,
  untested: readonly GapName[] = [],
  checks: readonly string[],
): void {
  argumentsOf(source).list('untested', untested);
  const names: readonly string[] = [...GAP_NAMES, ...checks];
  const at = untested.findIndex((name) => !names.includes(name));
  if (at < 0) return;
  throw new RaftSimError('E_USAGE', {
    source,
    path: `untested[${at}]`,
    found: describeValue(untested[at]),
    expected: `one of ${names.map((name) => `'${name}'`).join(', ')}`,
    hint: didYouMean(String(untested[at]), names),
  });
}

/** What the checks of a run, a campaign or a history could not tell about its answers. */
interface Unjudged {
  /** The number of histories that the check of linearizability has left undecided. */
  readonly undecided?: number;
  readonly partlyCompared?: readonly string[];
  readonly stubGaps?: readonly string[];
}

const MAX_LISTED = 6;

/** The caveats that arise within a run. Even a function that makes only one run warns of these. */
export function caveatsWithinRuns(found: Unjudged): Caveat[] {
  const { undecided = 0, partlyCompared = [], stubGaps = [] } = found;
  return [
    undecided > 0 && {
      names: ['undecided histories'],
      why: `the check of linearizability gave up on ${undecided}, so a wrong answer may have passed`,
    },
    partlyCompared.length > 0 && {
      names: ['hidden content'],
      why: `of ${abridge(partlyCompared, MAX_LISTED)}, only fields and getters were compared`,
      remedy: 'give such answers and states a `toJSON` that returns all their content',
    },
    stubGaps.length > 0 && {
      names: ['calls of stubs'],
      why: `${stubGaps.join(', and ')}, and the class caught that error`,
      remedy: 'to run the code after the call, define the member',
    },
  ].filter((each) => each !== false);
}

/**
 * Emits the warning RAFT_SIM_UNTESTED for the caveats that are not `accepted`. That is null for a caller
 * without the option `untested`.
 */
export function warnOfCaveats(
  subject: string,
  caveats: readonly Caveat[],
  accepted: readonly GapName[] | null,
): void {
  const open = withoutAccepted(caveats, accepted ?? []);
  if (open.length === 0) return;
  const list = open.map((each) => describeCaveat(each)).join('; ');
  const remedy = open.find((each) => each.remedy !== undefined)?.remedy;
  const quoted = [...new Set(open.flatMap(({ names }) => names))].map((name) => `'${name}'`);
  const sentences = [
    `Not tested in ${subject}: ${list}.`,
    remedy !== undefined && `Remedy: ${remedy}.`,
    accepted !== null && `To accept this, add to the option \`untested\`: ${quoted.join(', ')}.`,
  ];
  warnOnce('RAFT_SIM_UNTESTED', sentences.filter(Boolean).join(' '));
}
