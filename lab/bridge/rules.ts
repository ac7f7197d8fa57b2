/**
 * The checks that only lab solutions have. A solution's view shows too little for hooks, so promises.ts and
 * rpc-checks.ts find the violations, and the view carries them. The hooks here only count the evaluations.
 */
import type { PeerConfig, PeerId, PeerView, Us } from '../../contract/index.ts';
import { effectConsistency } from '../../sim/check/contract.ts';
import { LAB_CHECKS } from '../../sim/check/external-checks.ts';
import { breach, type FindingOf } from '../../sim/check/finding.ts';
import { trust } from '../../sim/check/hooks.ts';
import { NOT_DUE, type Invariant } from '../../sim/check/invariant.ts';
import { electedByMajority } from '../../sim/check/invariants/election.ts';
import { declareAdded } from '../../sim/check/invariants/index.ts';

/** The course allows five seconds for a whole election. */
export const MAX_SILENCE_US: Us = 5_000_000;

const OF_ONE_SERVER = { kind: 'local', compares: 'own' } as const;

export const startIndex = {
  ...OF_ONE_SERVER,
  name: LAB_CHECKS.startIndex,
  statement: 'While the term lasts, the index that Start has returned holds its command.',
  source: '6.824 lab, part B',
  actions: ['answer'],
  breaches: {
    'started-elsewhere': breach<{ server?: PeerId; index: number; term: number }>({
      words: ({ server, index, term }) =>
        `n${server} returned index ${index} from Start in term ${term}, but has not applied that command there, although it is still in that term.`,
    }),
  },
  afterEachStep: (_, { before, after }) =>
    dueIf(after.role === 'leader' && after.lastApplied > before.lastApplied),
} satisfies Invariant;

export const wonTerm = {
  ...OF_ONE_SERVER,
  name: LAB_CHECKS.wonTerm,
  statement: 'A server sends AppendEntries only in a term that it has won.',
  source: 'Raft §5.2',
  actions: ['answer', 'send'],
  observes: ['entry terms', 'supporters'],
  breaches: {
    'sent-without-votes': breach<{ server?: PeerId; to: PeerId; term: number }>({
      words: ({ server, to, term }) =>
        `n${server} sent AppendEntries to n${to} in term ${term}, which it has not won.`,
    }),
  },
  afterEachStep: ({ config }, { after }) =>
    dueIf(after.role === 'leader' && isEnabled(electedByMajority, config)),
} satisfies Invariant;

export const entryTerms = {
  ...OF_ONE_SERVER,
  name: LAB_CHECKS.entryTerms,
  statement:
    'No entry has a later term than its request. Copy the entries, and read the term, in one critical section.',
  source: 'Raft §5.3',
  actions: ['answer', 'send'],
  observes: ['entry terms'],
  breaches: {
    'sent-later-entry': breach<{ server?: PeerId; to: PeerId; term: number; entryTerm: number }>({
      words: ({ server, to, term, entryTerm }) =>
        `n${server} sent AppendEntries of term ${term} to n${to}, with an entry of term ${entryTerm}.`,
    }),
  },
  afterEachStep: (_, { after }) => dueIf(after.role === 'leader'),
} satisfies Invariant;

type Untrimmed = { server?: PeerId; calls: number; first: number; last: number; bytes: number };

export const trimmedLog = {
  ...OF_ONE_SERVER,
  name: LAB_CHECKS.trimmedLog,
  stricterThanSafety: true,
  statement:
    'Snapshot stores the snapshot or discards the entries that it covers, on every server.',
  source: '6.824 lab, part D',
  actions: ['answer'],
  breaches: {
    'kept-entries': breach<Untrimmed>({
      words: ({ server, calls, first, last, bytes }) =>
        `n${server} returned from ${calls} calls of Snapshot, for the indices ${first} to ${last}, but stored none of these snapshots, and the state in its persister has grown to ${bytes} bytes.`,
    }),
  },
  // A late service may take a snapshot after any command.
  afterEachStep: (_, { before, after }) => dueIf(after.lastApplied > before.lastApplied),
} satisfies Invariant;

export const electionTimer = {
  ...OF_ONE_SERVER,
  name: LAB_CHECKS.electionTimer,
  stricterThanSafety: true,
  statement:
    'A server that hears nothing starts an election, even while some of its earlier calls are open.',
  source: 'Raft §5.2',
  actions: ['send', 'role'],
  breaches: {
    'stayed-silent': breach<{ server?: PeerId; term: number }>({
      words: ({ server, term }) =>
        `n${server} has heard nothing for ${MAX_SILENCE_US / 1_000_000} s, and has called nobody in that time. GetState last returned term ${term}.`,
    }),
  },
  afterEachStep: ({ config }, { after }) =>
    dueIf(after.term > 0 && config?.courseTiming !== undefined),
} satisfies Invariant;

const RULES = [startIndex, wonTerm, entryTerms, trimmedLog, electionTimer];
trust(RULES);

type FindingIn<R> = R extends Invariant ? FindingOf<R['breaches']> : never;
export type LabFinding = FindingIn<(typeof RULES)[number]>;

/** Returns the checks that a solution's peer brings. Trimmed Log needs one that `savesSnapshots`. */
export function labRules(savesSnapshots: boolean): readonly Invariant[] {
  for (const each of RULES) declareAdded(each);
  return RULES.filter((each) => savesSnapshots || each !== trimmedLog);
}

/** The view has room for one finding, which a disabled check must leave to the others. */
export function isEnabled(
  { name }: { readonly name: string },
  run: { readonly without?: readonly string[] | undefined } | undefined,
): boolean {
  return run?.without?.includes(name) !== true;
}

/** Returns a finding of the server `config.id` as its view carries it. */
export function shownFinding(finding: LabFinding, config: PeerConfig): PeerView['finding'] & {} {
  const { name } = RULES.find(({ breaches }) => finding.code in breaches)!;
  const advice = isEnabled(effectConsistency, config)
    ? undefined
    : `Disabling ${effectConsistency.name} does not disable this check; add --without "${name}".`;
  return { ...finding, check: name, facts: { server: config.id, ...finding.facts }, advice };
}

function dueIf(isDue: boolean): typeof NOT_DUE | null {
  return isDue ? null : NOT_DUE;
}
