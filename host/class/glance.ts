/**
 * Reads what a class shows in the middle of a step, so that a trace can tell which statement changed a
 * value. The state may be inconsistent at that moment, so no check reads it.
 */
import type {
  LogEntry,
  LogView,
  PeerId,
  PeerView,
  ProgressView,
  Role,
} from '../../contract/index.ts';
import { primitiveOf } from '../realm/boxes.ts';
import type { ClassShown } from '../realm/runtime.ts';
import { serverNamed } from './fields.ts';
import { indexed } from './shown-log.ts';
import type { Storage } from './storage.ts';

/** A member is read when it is asked for, and throws if the class shows it in a malformed way. */
export function glanceAt(
  shown: ClassShown,
  server: {
    readonly storage: Storage;
    readonly peers: readonly PeerId[];
    readonly infersLog: boolean;
  },
  readers: {
    role(): Role;
    progress(): readonly (ProgressView | null)[] | null;
    configuration(): PeerView['configuration'];
  },
): PeerView {
  const { storage, peers, infersLog } = server;
  const log = infersLog || shown.log === undefined ? storage.log : logOf(shown);
  return {
    term: shown.term,
    leader: 0,
    lastApplied: 0,
    commitIndex: shown.commitIndex ?? 0,
    log,
    get votedFor() {
      return shown.votedFor === undefined
        ? storage.vote
        : serverNamed(shown.votedFor, peers, 'a vote');
    },
    get role() {
      return readers.role();
    },
    get progress() {
      return readers.progress();
    },
    get configuration() {
      return readers.configuration();
    },
  };
}

/** Returns a view of the shown log, whose entries have only their terms. */
function logOf(shown: ClassShown): LogView {
  const { last, at } = indexed(shown);
  const { index = 0, term = 0 } = shown.snapshot ?? {};
  const entryAt = (each: number): LogEntry => ({ term: primitiveOf(at(each)?.term) }) as LogEntry;
  return { snapshotIndex: index, snapshotTerm: term, lastIndex: last, lastTerm: 0, entryAt };
}
