/**
 * Finds the calls of the user's state machine behind a wrong answer or a disagreement of replicas.
 * Nothing here enters the identity of a failure.
 */
import { store } from '../../linearizability/model/register.ts';
import { isAbout } from '../../sim/check/invariants/index.ts';
import type { ReplicaCall } from '../../sim/clients/replicated.ts';
import { sameCommand } from '../../sim/node/commands.ts';
import { textOf } from '../../sim/node/values.ts';
import { simulate } from '../../sim/simulate.ts';
import type { Recording } from '../recording.ts';
import type { Focus, Locator, ServiceCall } from '../source.ts';
import type { Conflict } from './conflict-type.ts';
import { findFileCrashes } from './file-crashes.ts';
import type { FindingKind } from './kinds.ts';
import type { Side } from './references.ts';
import { sentenceOf } from './sentence.ts';
import { snapshotIndexOf, Steps } from './steps.ts';
import { diff } from '../diff.ts';
import { answerText } from '../../lib/values/hidden-content.ts';

interface ServiceSuspect {
  readonly side: Side;
  readonly call: ServiceCall;
  /** If this is present, a step that has made no such call still gets a line. */
  readonly focus?: Focus | undefined;
}

/**
 * Replaces the suspects with lines of the state machine. Returns null if it is not involved, or if a
 * mistake of the Raft or a lost file explains the violation.
 */
export function withServiceLines(
  recording: Recording,
  conflict: Conflict,
  locate: Locator,
): Conflict | null {
  const calls = conflict.misstep === null ? findCalls(recording, conflict.suspects) : [];
  if (calls.length === 0) return null;
  const { files, culprit } = findFileCrashes(recording, null) ?? {};
  if (culprit) return null;
  const sources = locate(
    recording,
    calls.map(({ side, call, focus }) => ({ event: side.event, call, focus })),
  );
  const suspects = calls
    .flatMap(({ side }, at) => (sources[at] ? { ...side, source: sources[at] } : []))
    .filter(({ kind, node }, at, all) => kind !== all[at - 1]?.kind || node !== all[at - 1]?.node);
  if (suspects.length === 0) return null;
  return { ...conflict, suspects, cause: suspects[0]!.event, ...(files && { files }) };
}

function findCalls(recording: Recording, suspects: readonly Side[]): ServiceSuspect[] {
  const { service, adapterTraits } = recording.peer;
  const { code } = recording.violation!;
  const isBuiltIn = service?.name === store.name && service.replica === undefined;
  const isAboutStates =
    isAbout(recording.violation!, 'service') && ['no-order', 'other-state'].includes(code);
  if (isBuiltIn || !recording.canResume || !isAboutStates) return [];
  return adapterTraits?.ownStore === undefined
    ? inReplica(recording)
    : inClass(new Steps(recording), suspects);
}

function suspect(
  { events }: Recording,
  event: number,
  kind: FindingKind,
  words: string,
  call: ServiceCall,
): ServiceSuspect {
  const { node } = events[event]!;
  return { side: { event, node, kind, text: sentenceOf(node, words) }, call };
}

function computed({ violation }: Recording): string {
  const { request, output } = violation!.wrongAnswer!;
  return `computed the answer ${answerText(output)} to ${request}`;
}

/**
 * Names the first field in which two states differ, with both values. Either of two replicas may be the wrong one,
 * so if `servers` have the states, neither is called the expected one.
 */
function describeDifference(
  expected: unknown,
  found: unknown,
  servers?: readonly [number, number],
): string {
  const [leaf] = diff(expected, found, { most: 1 }).leaves;
  if (leaf === undefined) return '';
  const [before, after] = [leaf.before, leaf.after].map((each) => textOf(each));
  const values = servers
    ? `${after} at n${servers[1]}, and earlier ${before} at n${servers[0]}`
    : `${after} instead of ${before}`;
  return `${leaf.path && ` in \`${leaf.path}\``}: ${values}`;
}

/** Compares the two states of a class that have violated Replica Agreement, if the recording holds both. */
export function describeDisagreement({ events, violation }: Recording): string {
  const { facts, peer } = violation!;
  const reports = events.flatMap(({ effects, node }) =>
    effects.flatMap((each) =>
      each.type === 'storeApplied' && 'content' in each ? { ...each, node } : [],
    ),
  );
  // Several servers may have had the agreed state, at other indices.
  const first = reports.find(({ index }) => index === facts['index']);
  const [agreed, found] = ['agreed', 'state'].map((fact) =>
    reports.find(({ state }) => state === facts[fact]),
  );
  if (agreed?.content === undefined || found?.content === undefined) return '';
  return describeDifference(agreed.content, found.content, [(first ?? agreed).node, peer]);
}

type Observed = ReplicaCall & {
  readonly event: number;
  readonly node: number;
  readonly incarnation: number;
};

/** Repeats the run of a pure peer, and watches its replicas. */
function inReplica(recording: Recording): ServiceSuspect[] {
  const { peer, schedule, violation, violationAt } = recording;
  const { wrongAnswer } = violation!;
  const simulation = simulate({ peer, ...schedule, strict: false });
  // Without a replica, servers run the model itself, and a wrong answer is the Raft's.
  if (simulation.replicated === null || (wrongAnswer && !peer.service!.replica)) return [];
  const calls: Observed[] = [];
  simulation.replicated.onCall = (call) => {
    const event = simulation.position;
    const { id: node, incarnation } = simulation.nodes[recording.events[event]?.node ?? 0]!;
    calls.push({ ...call, event, node, incarnation });
  };
  simulation.runTo(violationAt + 1);
  const at = (call: Observed, kind: FindingKind, words: string): ServiceSuspect =>
    suspect(recording, call.event, kind, words, { replica: calls.indexOf(call) });
  const own = (state: unknown): unknown => simulation.replicated!.withoutSessions(state);
  const inField = (a: unknown, b: unknown, servers?: [number, number]): string =>
    describeDifference(own(a), own(b), servers);
  const snapshotBehind = (call: Observed): ServiceSuspect[] => {
    const lossy = lineageOf(calls, call).findLast(
      ({ method, before, after }) => method === 'capture' && !sameCommand(before, after),
    );
    return lossy
      ? [
          at(
            lossy,
            'wrong-snapshot',
            `took a snapshot that differs from its state${inField(lossy.before, lossy.after)}`,
          ),
        ]
      : [];
  };
  if (wrongAnswer === undefined) {
    const last = calls.filter(({ event, method }) => event === violationAt && method === 'apply');
    // The replica that applied an entry first may be the wrong one.
    const alike = calls.filter(({ request }) => last.some((each) => each.request === request));
    const rivalOf = (call: Observed): Observed | undefined =>
      alike.find(
        (each) =>
          each.request === call.request &&
          sameCommand(each.before, call.before) &&
          !sameCommand(each.after, call.after),
      );
    const impure = last.find(rivalOf);
    if (impure === undefined) return alike.flatMap(snapshotBehind).slice(0, 1);
    const rival = rivalOf(impure)!;
    return [
      at(
        impure,
        'applied-differently',
        `applied ${impure.request} with another result than before${inField(rival.after, impure.after, [rival.node, impure.node])}`,
      ),
    ];
  }
  const call = calls.find(
    ({ request, output }) =>
      request === wrongAnswer.request && sameCommand(output, wrongAnswer.output),
  );
  const isBehind =
    simulation.nodes[violation!.peer]!.service.appliedIndex < simulation.ledger.answeredIndex;
  if (call === undefined || (call.method === 'read' && isBehind)) return [];
  const retry = lineageOf(calls, call).findLast(
    ({ method, request, before, after }, place, all) =>
      method === 'apply' &&
      all.findIndex((each) => each.request === request) < place &&
      !sameCommand(own(before), own(after)),
  );
  return [
    at(call, 'answered-from-wrong-state', computed(recording)),
    ...snapshotBehind(call),
    ...(retry
      ? [at(retry, 'applied-retry', `changed its state for a retry of ${retry.request}`)]
      : []),
  ];
}

/** Returns the calls that have made the state which `call` began with, and then that call. */
function lineageOf(calls: readonly Observed[], call: Observed): Observed[] {
  const lineage = [call];
  for (const each of calls.slice(0, calls.indexOf(call)).toReversed()) {
    const { before, node, incarnation } = lineage.at(-1)!;
    // Only a snapshot carries a state from one incarnation to another.
    const isSource =
      each.method === 'capture' ||
      (each.method === 'apply' && each.node === node && each.incarnation === incarnation);
    if (isSource && each.after === before && each.before !== before) lineage.push(each);
  }
  return lineage.toReversed();
}

/** Whether a server had to take its state from a snapshot in this step. */
export function isRestoration({ kind }: Side): boolean {
  return kind === 'restored-at-restart' || kind === 'restored-from-snapshot';
}

/** Chooses the steps in which the Raft of a class has called its state machine. */
function inClass(steps: Steps, suspects: readonly Side[]): ServiceSuspect[] {
  const { recording } = steps;
  const { wrongAnswer, facts, peer: node } = recording.violation!;
  const restored = suspects.filter((side) => isRestoration(side));
  const snapshot = restored[0] === undefined ? [] : snapshotCalls(steps, restored[0]);
  // A server that is blocked by a write reports what it has done only when the write is durable.
  const around = (
    event: number,
    kind: FindingKind,
    words: string,
    call: ServiceCall,
  ): ServiceSuspect[] =>
    steps
      .of(node, 0, event)
      .slice(recording.events[event]!.name === 'persisted' ? -2 : -1)
      .toReversed()
      .map(({ number }) => suspect(recording, number, kind, words, call));
  if (wrongAnswer === undefined) {
    const index = facts['index'] as number;
    const words = `applied entry ${index} and reached another state${describeDisagreement(recording)}`;
    // A store that is not restored at all has made no call.
    const restorations = restored.map((side) => ({ side, call: { at: 0 }, focus: side.focus }));
    const applied = around(recording.violationAt, 'applied-differently', words, { index });
    return [...restorations, ...snapshot.slice(0, -1), ...applied];
  }
  const answered = suspects.find(({ kind }) => kind === 'answered-from-wrong-state');
  if (answered === undefined) return [];
  const { output, request } = wrongAnswer;
  return [
    ...around(answered.event, answered.kind!, computed(recording), { output, request }),
    ...snapshot,
  ];
}

/** The calls that took and restored the snapshot on which a state rests. */
function snapshotCalls(steps: Steps, restored: Side): ServiceSuspect[] {
  const index = snapshotIndexOf(steps.of(restored.node, restored.event)[0]!.after);
  const taken = steps.all.find(({ event }) =>
    event.effects.some((each) => each.type === 'saveSnapshot' && each.snapshot.index === index),
  );
  const words = `took the snapshot up to ${index}, on which the state of n${restored.node} rests`;
  const taking =
    taken && suspect(steps.recording, taken.number, 'took-snapshot', words, { at: -1 });
  return [...(taking ? [taking] : []), { side: restored, call: { at: 0 } }];
}
