/**
 * The checks see a server's log through `view`. If that function is wrong, they accuse a correct Raft, so
 * after a check of the log has failed, the view is compared with the server's own writes.
 */
import type { LogView } from '../../contract/peer.ts';
import { isObject } from '../../lib/values/values.ts';
import { entryFact, entryName, peerName } from '../check/explain.ts';
import { invariantOf } from '../check/invariants/index.ts';
import { withNotes, type Violation } from '../check/violation.ts';
import { sameEntry } from '../node/commands.ts';
import type { Node } from '../node/node.ts';
import { findViewError } from '../peer/shapes.ts';
import { describeThrown } from '../peer/thrown.ts';

/** Returns `violation`, with both logs in a note if they differ at a running server. */
export function withWrongView(violation: Violation, nodes: readonly Node[]): Violation {
  if (!isAboutLog(violation)) return violation;
  const readable = nodes.filter(({ id, up, view }) => id > 0 && up && findViewError(view) === null);
  const offender = readable.filter(({ id }) => id === violation.peer);
  for (const node of new Set([...offender, ...readable])) {
    const contradiction = findContradiction(node.view.log);
    const difference = contradiction ?? (offender.includes(node) ? findDifference(node) : null);
    if (difference === null) continue;
    const { snapshotIndex, lastIndex } = node.view.log;
    const shown = `snapshotIndex ${snapshotIndex} and lastIndex ${lastIndex}${difference}`;
    const logs = `${peerName(node.id)} has written ${describeLog(node.memory)}, but its view has ${shown}.`;
    if (contradiction === null) {
      const text = `${logs} Either its log differs from its writes, or \`view\` is wrong.`;
      return withNotes(violation, { code: 'view-differs', text });
    }
    const note = { code: 'wrong-view', text: `Check \`view\` first: ${logs}` };
    return withNotes({ ...violation, declaration: 'view' }, note);
  }
  return violation;
}

/** Whether the violation rests on the entries in a server's view. */
function isAboutLog(violation: Violation): boolean {
  const { code, facts, kind } = violation;
  if (kind === 'contract') return code === 'dropped-entries';
  const check = invariantOf(violation);
  const entries = check?.breaches[code]?.subject?.(facts).entries;
  return (
    entries !== undefined || check?.onlyIfChanged === 'log' || check?.onlyIfChanged === 'progress'
  );
}

/** Describes where the members of a log's view disagree with each other, which no log can explain. */
function findContradiction(log: LogView): string | null {
  const { snapshotIndex, snapshotTerm, lastIndex, lastTerm } = log;
  if (lastIndex < snapshotIndex) return ', although lastIndex must count the snapshot too';
  let term = snapshotTerm;
  for (let index = snapshotIndex + 1; index <= lastIndex; index++) {
    try {
      const entry = log.entryAt(index);
      if (entry === undefined)
        return `, and entryAt(${index}) is undefined (it takes an index of the log, not a position in an array)`;
      term = entry.term;
    } catch (error) {
      return `, and entryAt(${index}) fails with ${describeThrown(error)}`;
    }
  }
  const end = lastIndex === snapshotIndex ? 'snapshotTerm' : `entryAt(${lastIndex}).term`;
  return term === lastTerm ? null : `, and lastTerm is ${lastTerm} while ${end} is ${term}`;
}

/** Returns null if the view has every written entry. It may be ahead, because a Raft may delay its writes. */
function findDifference({ state, view, memory }: Node): string | null {
  const { log } = view;
  // If the Raft's own log serves as the view, no declaration lies between them.
  if (isObject(state) && Object.values(state).includes(log)) return null;
  if (log.lastIndex < memory.lastIndex) return '';
  if (log.snapshotIndex === memory.snapshotIndex && log.snapshotTerm !== memory.snapshotTerm)
    return `, and snapshotTerm is ${log.snapshotTerm} instead of ${memory.snapshotTerm}`;
  const first = Math.max(log.snapshotIndex, memory.snapshotIndex) + 1;
  for (let index = first; index <= memory.lastIndex; index++) {
    const [shown, written] = [log.entryAt(index)!, memory.entryAt(index)!];
    if (!sameEntry(shown, written))
      return `, and ${entryName(entryFact(index, shown))} instead of ${entryName(entryFact(index, written))}`;
  }
  return null;
}

function describeLog({ snapshotIndex, lastIndex, lastTerm }: LogView): string {
  if (lastIndex === 0) return 'no entry';
  const end = `up to entry ${lastIndex} of term ${lastTerm}`;
  if (snapshotIndex === lastIndex) return `a snapshot ${end}`;
  return `${snapshotIndex === 0 ? '' : `a snapshot up to entry ${snapshotIndex} and `}a log ${end}`;
}
