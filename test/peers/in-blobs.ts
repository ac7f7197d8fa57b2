/**
 * Our Raft with all that it stores in files of its own: term and vote, a snapshot with what remains of the log behind it, and
 * a journal of all that was written to the log since. A crash may tear the end of the journal.
 */
import {
  NONE,
  type Durable,
  type Effect,
  type LogEntry,
  type Peer,
  type Snapshot,
  type StepResult,
  type WriteToken,
} from '../../contract/index.ts';
import { raft, type RaftMessage, type RaftState } from '../../raft/index.ts';

/** The log is cut behind `after`, or extended by an entry. */
type Line = { readonly after: number } | LogEntry;

interface Files {
  readonly vote?: Pick<Durable, 'term' | 'votedFor'>;
  /** `journal`: the file with what came behind the snapshot. */
  readonly base?: {
    readonly snapshot: Snapshot;
    readonly entries: readonly LogEntry[];
    readonly journal: string;
  };
  readonly [journal: `journal ${number}`]: readonly Line[];
}

interface State {
  readonly raft: RaftState;
  readonly journal: string;
}

const JOURNALS = ['journal 0', 'journal 1'] as const;

/** What Raft finds in the files. */
function read(files: Files): Durable {
  const { vote = { term: 0, votedFor: NONE }, base } = files;
  const start = base?.snapshot.index ?? 0;
  let entries = base?.entries ?? [];
  for (const line of files[journalOf(files)] ?? []) {
    entries = 'after' in line ? entries.slice(0, line.after - start) : [...entries, line];
  }
  return { ...vote, snapshot: base?.snapshot ?? null, entries };
}

function journalOf({ base }: Files): (typeof JOURNALS)[number] {
  return JOURNALS.find((each) => each === base?.journal) ?? JOURNALS[0];
}

function save(key: string, data: unknown, token: WriteToken): Effect<RaftMessage> {
  return { type: 'saveBlob', token, key, data };
}

/** Each write of Raft is one of a file, but a snapshot: it begins a journal as well. So tokens are twice as many. */
function store(
  before: string,
  { state, effects }: StepResult<RaftState, RaftMessage>,
): StepResult<State, RaftMessage> {
  let journal = before;
  const stored = effects.flatMap((effect): Effect<RaftMessage>[] => {
    switch (effect.type) {
      case 'saveHardState': {
        const { token, term, votedFor } = effect;
        return [save('vote', { term, votedFor }, token * 2)];
      }
      case 'appendEntries': {
        const { token, after, entries } = effect;
        const data: readonly Line[] = [{ after }, ...entries];
        return [{ type: 'saveBlob', token: token * 2, key: journal, data, append: true }];
      }
      case 'saveSnapshot': {
        const { token, snapshot } = effect;
        const { log } = state;
        const kept = Array.from({ length: log.lastIndex - snapshot.index }, (_, i) => {
          return log.entryAt(snapshot.index + 1 + i)!;
        });
        journal = JOURNALS.find((each) => each !== journal)!;
        const base = { snapshot, entries: kept, journal };
        return [save(journal, [], token * 2 - 1), save('base', base, token * 2)];
      }
      case 'send':
        return [{ ...effect, requires: effect.requires * 2 }];
      default:
        return [effect];
    }
  });
  return { state: { raft: state, journal }, effects: stored };
}

export const inBlobs: Peer<State, RaftMessage> = {
  name: 'in-blobs',
  storage: 'blobs',
  init(config, { blobs = {} }) {
    const files = blobs as Files;
    const durable = read(files);
    const { state, effects } = store(journalOf(files), raft.init(config, durable));
    const { snapshot } = durable;
    // The world does not know the snapshot from which the service has to start.
    return snapshot === null
      ? { state, effects }
      : { state, effects: [{ type: 'applySnapshot', snapshot }, ...effects] };
  },
  step(config, { raft: before, journal }, input) {
    const told =
      input.type === 'persisted' ? { ...input, token: Math.floor(input.token / 2) } : input;
    return store(journal, raft.step(config, before, told));
  },
  view: (state) => state.raft,
  kinds: raft.kinds,
  kind: (message) => raft.kind(message),
  claims: (message, from, to) => raft.claims(message, from, to),
  describe: (message) => raft.describe(message),
};
