/** A server as the debuggers and reports show it. Unlike in `serverAt`, what an adapter hides is marked as unknown. */
import type { PeerId, PeerMessage, PeerView } from '../../contract/peer.ts';
import { leaf, shapeOf } from '../../lib/values/display/shape.ts';
import { isObject } from '../../lib/values/values.ts';
import { isLog } from '../../sim/node/values.ts';
import type { TextDifference } from '../diff.ts';
import { SURROUNDINGS, type Path } from '../paths.ts';
import type { Touch } from '../recorder/run-event.ts';
import type { Recording } from '../recording.ts';
import { isHandover, isServiceState, placeAt, shownBy, surroundingsAt } from '../server.ts';
import { asTexts, differences, differs } from './differences.ts';
import { ownStateAt } from './own-state.ts';
import { namedParts, partAt, SHOWN } from './values.ts';
import { withStepMemory } from '../../sim/peer/mutable/step-memory.ts';
import { inferred, inferredLog } from './inferred.ts';

type Fields = Readonly<Record<string, unknown>>;

export const UNKNOWN = leaf('<unknown>');

/** Returns the standard fields of a view. */
function knownIn(recording: Recording, view: PeerView): Fields {
  const known: Record<string, unknown> = shownBy(view);
  for (const name of recording.hiddenFields) {
    if (name === 'nextIndex')
      known['progress'] =
        view.progress?.map((each) => each && { ...each, nextIndex: UNKNOWN }) ?? null;
    else if (name === 'log') known[name] = inferredLog(view.log);
    else if (name === 'progress') known[name] = view.role === 'leader' ? UNKNOWN : null;
    else known[name] = name === 'leader' && view.leader === 0 ? UNKNOWN : inferred(view[name]);
  }
  return known;
}

/** Returns the fields that a display of the state need not repeat. A state that is its own view holds the placeholders too. */
export function viewedIn<S, M extends PeerMessage>(
  recording: Recording<S, M>,
  { state, view }: Touch<S>,
): Fields {
  return state === view ? shownBy(view) : knownIn(recording, view);
}

/** The simulator has only a placeholder for the durable part of a log that it cannot read. */
function shownDisk({ hiddenFields }: Pick<Recording, 'hiddenFields'>, disk: unknown): unknown {
  return isObject(disk) && hiddenFields.includes('log') ? { ...disk, log: UNKNOWN } : disk;
}

/** Returns the fields of a running server's state that its view does not show. */
export function privateFieldsIn<S, M extends PeerMessage>(
  recording: Recording<S, M>,
  touch: Touch<S>,
): object {
  const state = ownStateAt(recording, touch);
  if (!isObject(state)) return { value: state };
  if (shapeOf(state, SHOWN).kind === 'leaf') return state;
  const known = viewedIn(recording, touch);
  return Object.fromEntries(
    [...namedParts(state)].filter(([name, value]) => !isRepeated(known, name, value)),
  );
}

/** Whether the view has the same value as the state's field `name`. */
export function isRepeated(known: Fields, name: string, value: unknown): boolean {
  if (!Object.hasOwn(known, name)) return false;
  return Object.is(known[name], value) || (isLog(value) && !differs(known[name], value));
}

/** Returns the value at `path` of a server, or undefined. A part of its disk is valid only until the run moves. */
export function shownAt(
  recording: Recording,
  node: PeerId,
  position: number,
  [first, ...rest]: Path,
): unknown {
  if (first === undefined) return shownServer(recording, node, position);
  if (SURROUNDINGS.includes(first)) {
    const part = withStepMemory('recall', () => placeAt(recording, node, position, [first]));
    return partAt(first === 'disk' ? shownDisk(recording, part) : part, rest);
  }
  const touch = recording.touchAt(node, position);
  const { up, incarnation, view } = touch;
  if (first !== 'state' || !up)
    return partAt({ up, incarnation, ...(up && knownIn(recording, view)) }, [first, ...rest]);
  return rest.length === 0 ? privateFieldsIn(recording, touch) : ownStateAt(recording, touch, rest);
}

/** Returns all fields of a server, in display order. */
export function shownServer(
  recording: Recording,
  node: PeerId,
  position: number,
  hasState = true,
): Fields {
  const touch = recording.touchAt(node, position);
  const { up, incarnation, view } = touch;
  const { paused, ...around } = surroundingsAt(recording, node, position);
  return {
    up,
    ...(paused !== undefined && { paused }),
    incarnation,
    ...(up && knownIn(recording, view)),
    ...around,
    ...(around.disk && { disk: shownDisk(recording, around.disk) }),
    ...(up && hasState && { state: privateFieldsIn(recording, touch) }),
  };
}

/** Returns the changes that event `number` made, for each server that it changed. See `differences` for `onUnread`. */
export function shownChanges(
  recording: Recording,
  number: number,
  onUnread?: () => void,
): { readonly node: PeerId; readonly changes: readonly TextDifference[] }[] {
  const ids = Array.from({ length: recording.size }, (_, i) => i + 1);
  const isTouched = (id: PeerId): boolean =>
    recording.touchAt(id, number) !== recording.touchAt(id, number + 1);
  const [before, after] = [number, number + 1].map((at) =>
    ids.map((id) => shownServer(recording, id, at, isTouched(id))),
  );
  return ids
    .map((node, i) => ({ node, changes: changesOf(before![i], after![i], 'state.', onUnread) }))
    .filter(({ changes }) => changes.length > 0);
}

/** Returns the changes that event `number` made outside the view of `node`, which must run before and after it. */
export function privateChangesIn(
  recording: Recording,
  node: PeerId,
  number: number,
): TextDifference[] {
  const [before, after] = [number, number + 1].map((at) =>
    privateFieldsIn(recording, recording.touchAt(node, at)),
  );
  return changesOf(before, after, '');
}

function changesOf(
  before: unknown,
  after: unknown,
  prefix: string,
  onUnread?: () => void,
): TextDifference[] {
  return Array.from(
    differences(before, after, { skips: isServiceState, onUnread }),
    asTexts,
  ).filter((change) => !isHandover(change, prefix));
}
