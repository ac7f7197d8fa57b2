/** Recognises the effects that findings refer to, and has the words for them. */
import { NONE, type Effect, type LogEntry, type LogView } from '../../contract/peer.ts';
import { entryFact, entryName } from '../../sim/check/explain.ts';
import type { Reference } from '../../sim/check/finding.ts';

/** `wrote 2/3 no-op after term 2`, if the effects wrote an entry of this index and term to what is now `log`. */
export function firstWriteWords(
  effects: readonly Effect[],
  log: LogView,
  { index, term }: Extract<Reference, { kind: 'first-write' }>,
): string | false {
  const entry = effects.map((each) => writtenAt(each, index)).find((each) => each?.term === term);
  if (entry === undefined) return false;
  const previous = log.entryAt(index - 1)?.term ?? log.snapshotTerm;
  return `wrote ${entryWords(index, entry)}${previous === 0 ? '' : ` after term ${previous}`}`;
}

/** What an effect wrote, if that is what `of` asks for. */
export function writeWords(
  effect: Effect,
  of: Extract<Reference, { kind: 'last-write' }>['of'],
): string | false {
  if (effect.type === 'saveHardState') {
    const vote = effect.votedFor === NONE ? 'no vote' : `a vote for n${effect.votedFor}`;
    return of === 'term and vote' && `wrote term ${effect.term} and ${vote} to its disk`;
  }
  if (of === 'term and vote') return false;
  if (effect.type === 'saveSnapshot') {
    return of === 'log' && `stored a snapshot up to ${effect.snapshot.index}`;
  }
  if (effect.type !== 'appendEntries') return false;
  const { after, entries } = effect;
  if (of === 'log') return `wrote its log up to ${after + entries.length}`;
  const index =
    of === 'configuration'
      ? after + 1 + entries.findLastIndex(({ kind }) => kind === 'config')
      : of;
  const entry = writtenAt(effect, index);
  return entry !== undefined && `wrote ${entryWords(index, entry)}`;
}

function writtenAt(effect: Effect, index: number): LogEntry | undefined {
  return effect.type === 'appendEntries' ? effect.entries[index - effect.after - 1] : undefined;
}

/** The last index that an effect hands to the service; -1: none. */
export function handedUpTo(effect: Effect): number {
  if (effect.type === 'apply') return effect.first + effect.entries.length - 1;
  return effect.type === 'applySnapshot' ? effect.snapshot.index : -1;
}

/** `5/2 c1.7`, or `entry 5` if the log does not show it. */
export function entryWords(index: number, entry: LogEntry | undefined): string {
  return entry === undefined ? `entry ${index}` : entryName(entryFact(index, entry));
}
