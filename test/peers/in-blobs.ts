/**
 * The built-in Raft with blob storage. It keeps three kinds of file: the term and vote, a snapshot
 * with the log entries after it, and a journal of all later log writes. A crash may tear the end of
 * the journal.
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

/** A journal record, which truncates the log after an index or appends an entry. */
type Line = { readonly after: number } | LogEntry;

interface Files {
  readonly vote?: Pick<Durable, 'term' | 'votedFor'>;
  /** `journal` names the file that holds the writes since this snapshot. */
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

/** Recovers Raft's durable state from the files. */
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

/**
 * Converts Raft's writes into blob writes. A snapshot needs two, because it also starts a new
 * journal, so all tokens are doubled.
 */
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

/** Returns the members that make a built-in Raft keep its state in blobs. */
export const storingBlobs = (
  inner: typeof raft,
): Pick<Peer<State, RaftMessage>, 'storage' | 'init' | 'step' | 'view'> => ({
  storage: 'blobs',
  init(config, { blobs = {} }) {
    const files = blobs as Files;
    const durable = read(files);
    const { state, effects } = store(journalOf(files), inner.init(config, durable));
    const { snapshot } = durable;
    // The simulator cannot see the snapshot inside a blob, so the peer must restore the service.
    return snapshot === null
      ? { state, effects }
      : { state, effects: [{ type: 'applySnapshot', snapshot }, ...effects] };
  },
  step(config, { raft: before, journal }, input) {
    const innerInput =
      input.type === 'persisted' ? { ...input, token: Math.floor(input.token / 2) } : input;
    return store(journal, inner.step(config, before, innerInput));
  },
  view: (state) => state.raft,
});

export const inBlobs: Peer<State, RaftMessage> = {
  name: 'in-blobs',
  ...storingBlobs(raft),
  kinds: raft.kinds,
  kind: (message) => raft.kind(message),
  claims: (message, from, to) => raft.claims(message, from, to),
  describe: (message) => raft.describe(message),
};
