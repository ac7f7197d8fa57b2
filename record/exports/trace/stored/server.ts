/** Rebuilds the successive states of a server from a keyframe and the changes in a trace. */
import type { Configuration, LogEntry, ProgressView } from '../../../../contract/peer.ts';
import { fieldOf } from '../../../../sim/schedule/file/errors.ts';
import { MAX_PEERS } from '../../../../sim/schedule/file/fields.ts';
import type { Touch } from '../../../recorder/run-event.ts';
import { fromPlain, type Plain } from '../../format/plain.ts';
import { leavesOf } from '../checking.ts';
import type { ServerState } from '../server-state.ts';

export class StoredServer {
  private scalars: Omit<ServerState, 'log' | 'progress'>;
  private progress: readonly (ProgressView | null)[] = [];
  /** Every entry that each index has held, so that all views can share one log without copies. */
  private readonly entries = new Map<number, [since: number, entry: LogEntry | undefined][]>();
  private length = 0;
  private revision = 0;

  constructor(state: ServerState) {
    this.scalars = state;
    for (const [path, value] of leavesOf(state)) this.set(path, value);
  }

  /** Applies one change. `path` is as in a trace: `term`, `log.6`, `progress.2`. */
  set(path: string, value: Plain): void {
    const [field, key] = path.split('.');
    const index = Number(key);
    const pair = Array.isArray(value) ? (value as readonly Plain[]) : null;
    if (field === 'log') {
      const history = this.entries.get(index) ?? [];
      this.length += Number(pair !== null) - Number(history.at(-1)?.[1] !== undefined);
      history.push([++this.revision, pair === null ? undefined : entryOf(pair)]);
      this.entries.set(index, history);
    } else if (field === 'progress') {
      const next = pair && { matchIndex: Number(pair[0]), nextIndex: Number(pair[1]) };
      this.progress = Array.from({ length: MAX_PEERS + 1 }, (_, id) =>
        id === index ? next : (this.progress[id] ?? null),
      );
    } else {
      this.scalars = { ...this.scalars, [path]: value };
    }
  }

  /** The current state. Later changes do not affect it. */
  touch(): Touch<unknown> {
    const { revision, entries } = this;
    const { node, up, incarnation, snapshotIndex, snapshotTerm, ...shown } = this.scalars;
    const entryAt = (index: number): LogEntry | undefined =>
      entries.get(index)?.findLast(([since]) => since <= revision)?.[1];
    const lastIndex = snapshotIndex + this.length;
    const lastTerm = entryAt(lastIndex)?.term ?? snapshotTerm;
    const log = { snapshotIndex, snapshotTerm, lastIndex, lastTerm, entryAt };
    const progress = this.progress.some((each) => each !== null) ? this.progress : null;
    return { node, up, incarnation, view: { ...shown, log, progress }, state: null };
  }
}

function entryOf([stored, content = null]: readonly Plain[]): LogEntry {
  const term = Number(stored);
  if (content === null) return { term, kind: 'noop' };
  const command = fromPlain(content);
  const configuration = fieldOf(command, 'config');
  return isConfiguration(configuration)
    ? { term, kind: 'config', configuration }
    : { term, command };
}

function isConfiguration(value: unknown): value is Configuration {
  return ['voters', 'learners', 'outgoing'].every((name) => Array.isArray(fieldOf(value, name)));
}
