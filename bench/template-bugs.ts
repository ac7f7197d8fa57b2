/**
 * Bugs for benchmarks and tests. Each is one edit of `raft.ts` in a template of `init`, and needs a
 * fault to show. Each template has five bugs of safety and five of liveness.
 */
export type Edit = readonly [before: string, after: string];

export interface Bug {
  readonly name: string;
  readonly template: 'pure' | 'class';
  readonly kind: 'safety' | 'liveness';
  readonly edits: readonly Edit[];
  /** Whether the shrinker's limits were chosen without this bug. */
  readonly isHeldOut: boolean;
  /** The seeds of the campaign, if it does not search from the first. */
  readonly seeds?: string;
}

/** Applies the edits in order. Throws Error unless each matches exactly once. */
export function edited(source: string, edits: readonly Edit[]): string {
  return edits.reduce((text, [before, after]) => {
    const parts = text.split(before);
    if (parts.length !== 2) throw new Error(`the template must have one ${before}`);
    return parts.join(after);
  }, source);
}

/** The pure template comes with a bug, which would hide the others. */
const IS_FREE = 'isFree = state.votedFor === NONE || candidate === state.votedFor';
export const REPAIRS: Readonly<Record<Bug['template'], readonly Edit[]>> = {
  pure: [['isFree = true', IS_FREE]],
  class: [],
};

function group(
  template: Bug['template'],
  kind: Bug['kind'],
  edits: Readonly<Record<string, Edit>>,
): Omit<Bug, 'isHeldOut'>[] {
  return Object.entries(edits).map(([name, edit]) => ({
    name: `${template}/${kind}/${name}`,
    template,
    kind,
    edits: [...REPAIRS[template], edit],
  }));
}

export const BUGS: readonly Bug[] = [
  ...group('pure', 'safety', {
    'vote-twice': [IS_FREE, 'isFree = true'],
    'stale-vote': ['message.voteGranted && isCurrent', 'message.voteGranted'],
    'longer-log-wins': [
      'request.lastLogTerm > lastTerm ||',
      'request.lastLogTerm > lastTerm || request.lastLogIndex > state.log.length ||',
    ],
    'commit-unchecked': [
      'request.leaderCommit, matchIndex',
      'request.leaderCommit, state.log.length',
    ],
    'no-term-check': ['ownTerm !== prevLogTerm', 'false'],
  }),
  ...group('pure', 'liveness', {
    'no-backoff': ['reply.nextIndex < nextIndex', 'false'],
    'one-campaign': [
      'effects.push(electionTimer(config));\n  const lastLogIndex',
      'const lastLogIndex',
    ],
    'conflict-hint': ['log.findIndex((it) => it.term === ownTerm) + 1', 'log.length + 1'],
    'no-truncation': [
      'if (firstNew >= 0) append',
      'if (firstNew >= 0 && prevLogIndex + firstNew < log.length) return;\n  if (firstNew >= 0) append',
    ],
    'idle-restart': [
      'effects: [electionTimer(config)]',
      'effects: disk.term > 0 ? [] : [electionTimer(config)]',
    ],
  }),
  ...group('class', 'safety', {
    'vote-twice': ['(this.votedFor ?? from) !== from', 'false'],
    'longer-log-wins': [
      'request.lastLogTerm > lastTerm ||',
      'request.lastLogTerm > lastTerm || request.lastLogIndex > this.lastIndex ||',
    ],
    'stale-reply': ['this.term === request.term', 'true'],
    'no-term-check': ['this.termAt(prevLogIndex) !== prevLogTerm', 'prevLogIndex > this.lastIndex'],
    'stale-request': ['request.term < this.term', 'false'],
  }),
  ...group('class', 'liveness', {
    'no-backoff': [
      'Math.min(prevLogIndex, lastIndex + 1)',
      'Math.min(prevLogIndex + 1, lastIndex + 1)',
    ],
    'no-truncation': [
      'if (fresh >= 0) await',
      'if (fresh >= 0 && prevLogIndex + fresh < this.lastIndex) return { term: this.term, success: false };\n    if (fresh >= 0) await',
    ],
    'hung-caller': ["caller.reject(new Error('leadership was lost'))", 'void caller'],
    'refused-snapshot': [
      'return this.onInstallSnapshot(request)',
      'return { term: this.term, success: false }',
    ],
    'idle-restart': [
      'this.restore(snapshot);\n    this.awaitLeader();',
      'this.restore(snapshot);\n    if (term === 0) this.awaitLeader();',
    ],
  }),
].map((bug, at) => ({
  ...bug,
  isHeldOut: at % 3 === 1 && bug.name !== 'pure/safety/no-term-check',
}));
