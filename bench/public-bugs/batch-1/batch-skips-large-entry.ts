/**
 * logcabin/logcabin#160: a leader fills a request with entries up to a size limit. When one does
 * not fit, it leaves that one out but still tries the later ones. The follower stores a smaller,
 * later entry at the index of the one that was left out.
 *
 * Faulty step: the leader sends a request whose entries are not consecutive.
 */
import { extensionsOf } from '../../../raft/core/extensions.ts';
import {
  modernRaft,
  type AppendEntries,
  type LogEntry,
  type PeerConfig,
  type RaftLog,
  type RaftState,
} from '../../../raft/index.ts';
import {
  modelPeer,
  rewritten,
  sent,
  type Input,
  type Result,
} from '../../../test/peers/bug-model.ts';

const NAME = 'batch-skips-large-entry';

function bytesOf({ command }: LogEntry): number {
  return command === undefined ? 0 : JSON.stringify(command).length;
}

/** Returns the entries that still fit into a request, from behind the first one that did not. */
function stragglers(config: PeerConfig, log: RaftLog, request: AppendEntries): LogEntry[] {
  const { prevLogIndex, entries } = request;
  const limit = extensionsOf(config).maxBytesPerMessage;
  if (limit === 0 || entries.length === 0) return [];
  let bytes = entries.reduce((sum, entry) => sum + bytesOf(entry), 0);
  const fitting: LogEntry[] = [];
  for (const entry of log.slice(prevLogIndex + entries.length + 2, log.lastIndex + 1)) {
    if (entries.length + fitting.length >= config.maxEntriesPerMessage) break;
    if (bytes + bytesOf(entry) > limit) continue;
    bytes += bytesOf(entry);
    fitting.push(entry);
  }
  return fitting;
}

export function isFaultyStep(config: PeerConfig, state: RaftState, input: Input): boolean {
  const next = modernRaft.step(config, state, input);
  return sent(next, 'AppendEntries').some(
    (request) => stragglers(config, next.state.log, request).length > 0,
  );
}

function step(config: PeerConfig, state: RaftState, input: Input): Result {
  const next = modernRaft.step(config, state, input);
  return rewritten(next, 'AppendEntries', (request) => ({
    ...request,
    entries: [...request.entries, ...stragglers(config, next.state.log, request)],
  }));
}

export default modelPeer(NAME, step);
export const control = modelPeer(NAME);
