/** A class with files hides entries from the checks if it cuts its log before it takes its snapshot. */
import type { ReportNote } from '../../lib/notes.ts';
import type { InvariantContext } from '../check/invariant.ts';
import { withNotes, type Violation } from '../check/violation.ts';

const CUT_BEFORE_SNAPSHOT: ReportNote = {
  code: 'cut-before-snapshot',
  text: 'The class seems to cut its log before it calls `snapshot`, which can hide an entry from the checks. With `files`, call `snapshot` first, and then cut the log (docs/adapters.md, "The log in memory").',
};

/** A hidden entry seems to be skipped or deleted, or its successor seems to take its place. */
const SYMPTOMS: readonly string[] = ['left-out', 'leader-cut-log', 'written-otherwise-before'];

/** Every server counts as evidence, because a snapshot carries the gap to the others. */
export function withCutLog(violation: Violation, world: InvariantContext): Violation {
  const hasCutFirst = world.peer?.adapterTraits?.files?.hasCutFirst;
  if (hasCutFirst === undefined || !SYMPTOMS.includes(violation.code)) return violation;
  const isSeen = world.nodes.some(({ id, up }) => id > 0 && up && hasCutFirst(world.stateOf?.(id)));
  return isSeen ? withNotes(violation, CUT_BEFORE_SNAPSHOT) : violation;
}
