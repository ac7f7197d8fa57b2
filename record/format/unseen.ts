/**
 * Finds the events that the code under test never sees. A lab's `Save` and its send on `applyCh` simply
 * return, so the debuggers leave out the events in which the simulator completes them.
 */
import type { PeerMessage } from '../../contract/peer.ts';
import type { RunMessage } from '../recorder/run-event.ts';
import type { Recording } from '../recording.ts';

export interface Unseen<M extends PeerMessage> {
  readonly events: ReadonlySet<number>;
  /** For each step whose messages leave in such an event, all the messages that it sends. */
  readonly sent: ReadonlyMap<number, readonly RunMessage<M>[]>;
}

const known = new WeakMap<object, unknown>();

/** A completion stays visible if it violates a check, or releases messages after another server's step. */
export function unseenIn<S, M extends PeerMessage>(recording: Recording<S, M>): Unseen<M> {
  return known.getOrInsertComputed(recording, () => findUnseen(recording)) as Unseen<M>;
}

function findUnseen(recording: Recording): Unseen<PeerMessage> {
  const unseen = { events: new Set<number>(), sent: new Map<number, RunMessage[]>() };
  const events = recording.peer.adapterTraits?.hidesCompletions === true ? recording.events : [];
  let step: (typeof events)[number] | undefined;
  for (const event of events) {
    const { name, number, node, sent } = event;
    const isCompletion = /^(?:persisted|applied)$/.test(name) && number !== recording.violationAt;
    if (step === undefined || !isCompletion || (sent.length > 0 && node !== step.node)) {
      step = event;
      continue;
    }
    unseen.events.add(number);
    if (sent.length > 0)
      unseen.sent.set(step.number, [...(unseen.sent.get(step.number) ?? step.sent), ...sent]);
  }

  return unseen;
}
