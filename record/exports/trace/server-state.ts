/** A server's view as a trace stores it, and the changes between two such states. */
import type { LogEntry, PeerView, ProgressView } from '../../../contract/peer.ts';
import { diff } from '../../diff.ts';
import type { Touch } from '../../recorder/run-event.ts';
import { shownBy, type Shown } from '../../server.ts';
import { sameValue } from './value-json.ts';

/** For a server that is down, this is its state when it crashed. */
export interface ServerState extends Omit<Shown, 'log' | 'progress'> {
  readonly node: number;
  readonly up: boolean;
  readonly incarnation: number;
  readonly snapshotIndex: number;
  readonly snapshotTerm: number;
  /** Index, term and command of each entry, ascending. */
  readonly log: readonly (readonly [index: number, term: number, command: unknown])[];
  /** A leader's replication progress for each server. */
  readonly progress: readonly (readonly [node: number, matchIndex: number, nextIndex: number])[];
}

/**
 * A leaf of a server's state before and after an event, null where absent. `log.6` is `[term,
 * command]`.
 */
export type StateChange = readonly [node: number, path: string, before: unknown, after: unknown];

/** The leaves that are always present, in the order in which they are written. */
export const SCALARS = [
  'up',
  'incarnation',
  'role',
  'term',
  'votedFor',
  'leader',
  'commitIndex',
  'lastApplied',
  'snapshotIndex',
  'snapshotTerm',
] as const satisfies readonly (keyof ServerState)[];

type Scalars = Pick<ServerState, (typeof SCALARS)[number]>;

export function serverStateOf(touch: Touch<unknown>): ServerState {
  const { view } = touch;
  const { log, progress } = view;
  const entries: ServerState['log'][number][] = [];
  for (let index = log.snapshotIndex + 1; index <= log.lastIndex; index++) {
    const entry = log.entryAt(index);
    if (entry !== undefined) entries.push([index, entry.term, contentOf(entry)]);
  }
  return {
    node: touch.node,
    ...scalarsOf(touch),
    log: entries,
    progress: (progress ?? []).flatMap((each, node) =>
      each === null ? [] : [[node, each.matchIndex, each.nextIndex] as const],
    ),
  };
}

/** Returns the changes to one server: scalars first, then log entries and progress, ascending. */
export function changesBetween(before: Touch<unknown>, after: Touch<unknown>): StateChange[] {
  const { node } = after;
  const [old, now] = [scalarsOf(before), scalarsOf(after)];
  const changes: StateChange[] = SCALARS.filter((name) => old[name] !== now[name]).map((name) => [
    node,
    name,
    old[name],
    now[name],
  ]);
  const options = { depth: 2, compacted: true };
  for (const leaf of diff(listsIn(before.view), listsIn(after.view), options).leaves) {
    // The other fields of the log are among the scalars.
    if (!/\d$/.test(leaf.path)) continue;
    const [from, to] = [storedLeaf(leaf.before), storedLeaf(leaf.after)];
    if (!sameValue(from, to)) changes.push([node, leaf.path, from, to]);
  }
  return changes;
}

function listsIn({ log, progress }: PeerView): Pick<PeerView, 'log' | 'progress'> {
  return { log, progress: progress ?? [] };
}

/** The command or configuration of an entry; null for a no-op. */
function contentOf(entry: LogEntry): unknown {
  if (entry.kind === 'noop') return null;
  return entry.kind === 'config' ? { config: entry.configuration } : entry.command;
}

/** Encodes an entry as `[term, command]`, and a follower's progress as `[match, next]`. */
function storedLeaf(leaf: unknown): unknown {
  const value = leaf as LogEntry | ProgressView | null | undefined;
  if (value === undefined || value === null) return null;
  return 'term' in value ? [value.term, contentOf(value)] : [value.matchIndex, value.nextIndex];
}

function scalarsOf({ up, incarnation, view }: Touch<unknown>): Scalars {
  const { log, progress: _progress, ...shown } = shownBy(view);
  const { snapshotIndex, snapshotTerm } = log;
  return { up, incarnation, ...shown, snapshotIndex, snapshotTerm };
}
