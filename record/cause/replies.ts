/** Traces a wrong or missing reply to the application back to the step that decided it. */
import type { Effect, PeerId, RequestId } from '../../contract/peer.ts';
import { transferId } from '../../sim/check/calls.ts';
import { acknowledgedMeansCommitted } from '../../sim/check/invariants/acknowledgements.ts';
import { linearizability } from '../../sim/check/invariants/clients.ts';
import { readQuorum } from '../../sim/check/invariants/reads.ts';
import { refusalTruth } from '../../sim/check/invariants/refusal-truth.ts';
import { replicaAgreement } from '../../sim/check/invariants/state-machine.ts';
import type { Violation } from '../../sim/check/violation.ts';
import type { FindingKind } from './kinds.ts';
import { resolveReference } from './references.ts';
import { shownStates, traceDisagreement } from './replicas.ts';
import {
  inputOf,
  lead,
  leadAt,
  requestIn,
  snapshotIndexOf,
  stepsDown,
  type Lead,
  type ServerStep,
  type Steps,
} from './steps.ts';

type Return = Extract<Effect, { readonly type: 'callReturned' }>;

function returnsIn({ event }: ServerStep): Return[] {
  return event.effects.filter((each) => each.type === 'callReturned');
}

function installsSnapshot({ event }: ServerStep): boolean {
  return event.effects.some(({ type }) => type === 'applySnapshot');
}

/** Whether a step receives the request `id`. */
export function asks(step: ServerStep, id: RequestId): boolean {
  const request = requestIn(step);
  return request !== undefined && ('id' in request ? request.id : transferId(request.to)) === id;
}

/**
 * A lead at the line that returned from a call. A server that is blocked by a write tells its caller
 * only when the write is durable, but the line ran in the step before.
 */
function answerLead(
  steps: Steps,
  step: ServerStep,
  request: RequestId,
  weight: number,
  kind: FindingKind,
  words: string,
): Lead {
  const isDeferred = returnsIn(step).some(
    (each) => each.id === request && each.isDeferred === true,
  );
  const decided = isDeferred ? (steps.of(step.node, 0, step.number - 1).at(-1) ?? step) : step;
  return { ...lead(decided, weight, kind, words), focus: { actions: ['answer'], request } };
}

/** Whether the violation is in what the application was told, whatever else went wrong in the run. */
export function isAboutReplies({ property, code }: Violation): boolean {
  return (
    property === acknowledgedMeansCommitted.name ||
    property === refusalTruth.name ||
    ['refused-took-effect', 'call-hangs', 'left-unanswered'].includes(code)
  );
}

/** Returns the leads for a safety violation that concerns replies, or the peer's own store. */
export function traceReplies(steps: Steps, violation: Violation): Lead[] {
  const { recording } = steps;
  const { property, code, facts, refersTo } = violation;
  const last = steps.at(recording.violationAt);
  if (property === acknowledgedMeansCommitted.name) {
    const { request } = facts['write'] as { readonly request: RequestId };
    const acknowledges = (step: ServerStep): boolean =>
      returnsIn(step).some(({ id, outcome }) => id === request && outcome === 'acknowledged');
    const step = steps.of(facts['server'] as PeerId).findLast(acknowledges);
    if (step === undefined) return [];
    const words = `told its caller that ${request} had succeeded, although it was not committed`;
    return [
      {
        ...answerLead(steps, step, request, 100, 'acknowledged-uncommitted', words),
        rule: 'Raft §5.3',
      },
    ];
  }
  if (code === 'left-unanswered') return traceHangingCall(steps, violation);
  if (code === 'refused-took-effect' || property === refusalTruth.name) {
    const { request } = (facts['refused'] ?? facts['write']) as { readonly request: RequestId };
    const [side] = resolveReference(recording, refersTo[0]!, recording.violationAt);
    const step = steps.at(side?.event ?? -1);
    const words = `told its caller that ${request} had no effect, although it still could have`;
    return step === undefined
      ? []
      : [answerLead(steps, step, request, 95, 'refused-possible-write', words)];
  }
  // The stored identities of a pure peer's failures have no leads from here.
  const isOfStates = property === replicaAgreement.name && !steps.isForIdentity;
  if (recording.peer.adapterTraits?.ownStore === undefined && !isOfStates) return [];
  const shown = shownStates(steps);
  if (property === replicaAgreement.name && shown.length > 0)
    return traceDisagreement(steps, shown);
  if (last === undefined) return [];
  if (property === readQuorum.name) {
    const request = facts['request'] as RequestId;
    const words = `answered read ${request} as ${last.after.role}, before a quorum had confirmed the leader`;
    return [
      {
        ...answerLead(steps, last, request, 100, 'answered-unconfirmed', words),
        rule: readQuorum.source,
      },
    ];
  }
  if (property === replicaAgreement.name) {
    // The replica that applied the index first may be the wrong one.
    const [first] = resolveReference(recording, refersTo[0]!, recording.violationAt);
    return [...traceState(steps, last, 80), ...traceState(steps, steps.at(first?.event ?? -1), 79)];
  }
  if (property !== linearizability.name) return [];
  // A state that was compared after its restoration is right.
  return traceAnswer(steps, violation, last).slice(0, shown.length > 0 ? 1 : undefined);
}

/** A wrong answer comes from a server that was behind, or else from a store with a wrong state. */
function traceAnswer(steps: Steps, { facts }: Violation, last: ServerStep): Lead[] {
  const operations = facts['operations'] as readonly { request: RequestId; isLast: boolean }[];
  const request = operations.find(({ isLast }) => isLast)?.request ?? '';
  const step =
    steps.all.findLast((each) => returnsIn(each).some(({ id }) => id === request)) ?? last;
  const { node, number, after } = step;
  const asked = steps.of(node, 0, number).findLast((each) => asks(each, request)) ?? step;
  const ahead = steps.all.findLast(
    (each) => each.number < asked.number && each.after.commitIndex > after.commitIndex,
  );
  const answered = `answered ${request} as ${after.role} of term ${after.term} with commit index ${after.commitIndex}`;
  if (ahead === undefined)
    return [
      answerLead(steps, step, request, 78, 'answered-from-wrong-state', answered),
      ...traceState(steps, step, 80),
    ];
  const behind = `${answered}, although n${ahead.node} had committed index ${ahead.after.commitIndex} before the call`;
  return [answerLead(steps, step, request, 92, 'answered-while-behind', behind)];
}

/** The last step in which the store of a server had to take its state from a snapshot. */
function traceState(steps: Steps, step: ServerStep | undefined, weight: number): Lead[] {
  if (step === undefined) return [];
  const { node, number } = step;
  const restart = steps.restartOf(node, number);
  const installed = steps.of(node, restart?.number ?? 0, number).findLast(installsSnapshot);
  const index = snapshotIndexOf(
    (installed ?? steps.of(node, restart?.number ?? 0)[0] ?? step)[installed ? 'after' : 'before'],
  );
  if (index === 0) return [];
  const words = `the snapshot up to ${index}, from which its store had to be restored`;
  const focus = { actions: ['commitIndex', 'write', 'handle'] } as const;
  const leads =
    installed === undefined
      ? leadAt(restart, weight, 'restored-at-restart', () => `restarted with ${words}`)
      : [lead(installed, weight, 'restored-from-snapshot', `installed ${words}`)];
  return leads.map((each) => ({ ...each, focus }));
}

function endsCall(effect: Effect, id: RequestId): boolean {
  const { type } = effect;
  if (type !== 'callReturned' && type !== 'readReady' && type !== 'requestDropped') return false;
  return effect.id === id && effect.isPending !== true;
}

/** The step that began the call `id` at `server`, which is still open. Earlier attempts have ended. */
export function findHangingCall(
  steps: Steps,
  server: PeerId,
  id: RequestId,
): ServerStep | undefined {
  const own = steps.of(server, steps.restartOf(server)?.number ?? 0);
  const ended = own.findLastIndex(({ event }) => event.effects.some((each) => endsCall(each, id)));
  return own.slice(ended + 1).find((step) => asks(step, id));
}

/** Finds the steps after which a server could no longer expect to apply the entry of a call. */
export function traceHangingCall(steps: Steps, { code, facts, peer }: Violation): Lead[] {
  const { server, request } = facts as { readonly server: PeerId; readonly request: RequestId };
  if (code === 'left-unanswered') {
    // Such a request has no entry, and an earlier attempt with its id may have been accepted.
    const last = steps.of(peer).findLast((step) => asks(step, request));
    return leadAt(last, 84, 'call-never-returned', (step) => `left ${inputOf(step)} unanswered`);
  }
  const asked = findHangingCall(steps, server, request);
  if (asked === undefined) return [];
  const later = steps.of(server, asked.number + 1);
  const waits = `, and left the caller of ${request} waiting`;
  return [
    ...leadAt(
      later.find(stepsDown),
      82,
      'deposed-with-call',
      (step) => `stopped leading on ${inputOf(step)}${waits}`,
    ).map((each): Lead => ({ ...each, focus: { actions: ['role'] } })),
    ...leadAt(
      later.find(installsSnapshot),
      80,
      'snapshot-with-call',
      () => `installed a snapshot${waits}`,
    ),
    {
      ...lead(
        asked,
        // That the call waits is a fact, whereas the later steps may have nothing to do with it.
        steps.isForIdentity ? 78 : 84,
        'call-never-returned',
        `received ${inputOf(asked)} as ${asked.after.role}, and its call never returned`,
      ),
      focus: { actions: ['handle'], waiting: request },
    },
  ];
}
