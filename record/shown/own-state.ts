/** Finds the user's own state of a server, and never the state of the host that runs it. */
import type { PeerMessage } from '../../contract/peer.ts';
import { copyForDisplay, type CopyStyle } from '../../lib/values/display/copy.ts';
import { leaf } from '../../lib/values/display/shape.ts';
import { privateReader } from '../../lib/values/display/inspector.ts';
import { roughCopies } from '../../lib/values/display/rough-copies.ts';
import { isObject } from '../../lib/values/values.ts';
import { isLog } from '../../sim/node/values.ts';
import { CapturedLog } from '../../sim/peer/mutable/captured-view.ts';
import { Memento } from '../../sim/peer/mutable/replaying-peer.ts';
import { valueAt, type Path } from '../paths.ts';
import type { Touch } from '../recorder/run-event.ts';
import type { Recording } from '../recording.ts';
import { partAt } from './values.ts';

export const UNREADABLE_STATE = leaf('<unknown: the fields of this program cannot be read>');

/** A host records an undefined item of a list as null, which predicates compare. */
export const UNDEFINED_ITEM = leaf('undefined');

/** The inspector is slow, so a copy of every step reads the private fields of only this many objects. */
const MAX_INSPECTED = 20;

/**
 * Returns the part at `path` of the state that a running server has in `touch`. A state that changes in place
 * is copied from a replay. A caller that reads every step passes `maxItems`, which abridges the large collections of hosted code.
 */
export function ownStateAt<S, M extends PeerMessage>(
  recording: Recording<S, M>,
  { state, view }: Touch<S>,
  path: Path = [],
  maxItems?: number,
): unknown {
  const given = view === state ? undefined : view.state;
  if (given !== undefined && !(isObject(given) && roughCopies.has(given)))
    return partAt(given, path);
  if (!(state instanceof Memento)) return partAt(given ?? state, path);
  // A recorded number or word is exact, and saves the replay.
  const recorded = valueAt(given, path);
  if (
    recorded != null &&
    !isObject(recorded) &&
    !(typeof recorded === 'string' && /^…$|^\d+ bytes$/.test(recorded))
  )
    return recorded;
  const { adapterTraits, states } = recording.peer;
  const isHosted = adapterTraits !== undefined;
  const otherwise = given === undefined ? UNREADABLE_STATE : recorded;
  if (states === 'unrepeatable' || (isHosted && adapterTraits.ownStateOf === undefined))
    return otherwise;
  const copy = recording.copies.of(state, JSON.stringify([path, maxItems]), (live) => {
    const root = isHosted ? adapterTraits.ownStateOf!(live) : live;
    if (root == null) return UNREADABLE_STATE;
    const style: CopyStyle = {
      maxItems: isHosted ? maxItems : maxItems && Number.MAX_SAFE_INTEGER,
      callsGetters: !isHosted,
      listsSets: isHosted,
      privateParts: privateReader(!isHosted, maxItems && MAX_INSPECTED),
      keeps: (value) =>
        !isHosted && isLog(value) ? CapturedLog.of(value, view.log as CapturedLog) : undefined,
    };
    return copyForDisplay(partAt(root, path, style), style, root);
  });
  if (copy === undefined) return recorded === null ? UNDEFINED_ITEM : recorded;
  return copy === UNREADABLE_STATE ? otherwise : copy;
}
