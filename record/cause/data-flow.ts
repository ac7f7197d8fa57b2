/**
 * Follows the data behind a safety violation backwards: to the step that sent the offending
 * message, wrote what a restart read, took a snapshot, or let a command take effect twice.
 */
import { NONE } from '../../contract/peer.ts';
import type { Violation } from '../../sim/check/violation.ts';
import { describeCommand } from '../../sim/node/clients.ts';
import { traceReplies } from './replies.ts';
import { traceRead } from './reads.ts';
import type { Side } from './references.ts';
import {
  inputOf,
  lead,
  leadAt,
  snapshotIndexOf,
  type Lead,
  type ServerStep,
  type Steps,
} from './steps.ts';
import { findTurningPoints } from './turning-point.ts';
import { isAbout } from '../../sim/check/invariants/index.ts';
import { linearizability } from '../../sim/check/invariants/clients.ts';
import { applyOrder, snapshotTruth } from '../../sim/check/invariants/state-machine.ts';

/** From this weight on, a lead says why its step should not have allowed a read. */
const WRONG_GRANT_WEIGHT = 90;

/** Whether the violation is about a read that a server allowed without the right to. */
export function isWronglyAllowedRead(steps: Steps, violation: Violation): boolean {
  if (!isAbout(violation, 'reads')) return false;
  const leads = traceRead(steps, steps.recording.violationAt);
  return leads.some(({ weight }) => weight >= WRONG_GRANT_WEIGHT);
}

/** Returns the leads for a safety violation whose offending action is `offence`. */
export function traceOffence(steps: Steps, violation: Violation, offence: Side): Lead[] {
  const detection = steps.recording.violationAt;
  const step = steps.at(offence.event);
  // The sender's snapshot passed this check when it was taken, so the receiver has changed it.
  const isInstalled = violation.property === snapshotTruth.name && step?.meaning === 'snapshot';
  const isService =
    !isInstalled &&
    isAbout(violation, 'service') &&
    steps.recording.peer.adapterTraits?.ownStore === undefined;
  const read = isAbout(violation, 'reads') ? traceRead(steps, detection) : [];
  // A non-linearizable answer to a read need not be a stale one.
  const isStale = violation.property !== linearizability.name;
  return [
    ...traceReplies(steps, violation),
    ...read.map(({ rule, ...each }) => (isStale && rule !== undefined ? { ...each, rule } : each)),
    ...(steps.showsLog ? [] : traceAppliedOrder(steps, violation, offence)),
    ...(isService ? traceService(steps, offence) : []),
    ...(step === undefined ? traceRestart(steps, offence) : traceInput(steps, step)),
  ];
}

/** Whether a server has given its service something out of turn, which no other server can cause. */
export function isOutOfTurn({ property, misapplied }: Violation): boolean {
  return property === applyOrder.name || (misapplied ?? 'content') !== 'content';
}

/** Entries are mostly applied out of order because of an old snapshot, or one that overtakes them. */
function traceAppliedOrder(
  steps: Steps,
  { property, misapplied }: Violation,
  offence: Side,
): Lead[] {
  if (property !== applyOrder.name && misapplied === undefined) return [];
  const own = steps.of(offence.node, 0, offence.event);
  const step =
    own.findLast(({ meaning }) => meaning === 'snapshot') ??
    own.findLast(({ event }) => event.name === 'snapshot');
  if (step === undefined) return [];
  const words = `handled ${inputOf(step)}, its last snapshot before the violation`;
  // After an older snapshot, the line that accepted it is at fault rather than the next sender.
  const weight = misapplied === 'after-older-snapshot' ? 68 : 66;
  const focus = { actions: ['log', 'write', 'handle'] } as const;
  return [{ ...lead(step, weight, 'last-snapshot', words), focus, isSeparate: true }];
}

function traceInput(steps: Steps, step: ServerStep): Lead[] {
  const { node, number, arrived } = step;
  const restart = steps.restartOf(node, number);
  return [
    ...leadAt(
      steps.senderOf(arrived),
      45,
      'sent-input',
      () => `sent the ${arrived!.says} that n${node} acted on`,
      node,
    ),
    ...findTurningPoints(steps, step, 48),
    ...leadAt(
      restart,
      42,
      'rebuilt-state',
      () => 'restarted, and rebuilt from its disk the state that it then used',
    ),
    ...leadAt(lastSnapshot(steps, node, number - 1), 41, 'rests-on-snapshot', (each) =>
      describeSnapshot(each, steps),
    ),
    ...leadAt(
      steps.of(node, 0, number).findLast(({ event }) => event.name === 'refused'),
      52,
      'handled-failed-write',
      (each) => `handled ${inputOf(each)}`,
    ),
  ];
}

/** A server that starts in a wrong state either misread its disk or had written the wrong thing. */
function traceRestart(steps: Steps, { node, event: number }: Side): Lead[] {
  if (node === NONE) return [];
  const own = steps.of(node, 0, number);
  return [
    ...leadAt(lastSnapshot(steps, node, number), 50, 'rests-on-snapshot', (each) =>
      describeSnapshot(each, steps),
    ),
    ...leadAt(
      own.findLast(writes),
      46,
      'last-write',
      () => 'issued its last write before the restart',
    ),
    ...leadAt(
      own.findLast(({ number: at }) =>
        steps.sentBy(at).some(({ vote, match }) => vote + match > 0),
      ),
      44,
      'last-promise',
      () => 'made its last promise to another server before the restart',
    ),
  ];
}

function writes({ event }: ServerStep): boolean {
  return event.effects.some((each) => 'token' in each);
}

function lastSnapshot(steps: Steps, node: number, to: number): ServerStep | undefined {
  return steps
    .of(node, 0, to)
    .findLast(({ before, after }) => snapshotIndexOf(after) !== snapshotIndexOf(before));
}

function describeSnapshot({ event, after }: ServerStep, { isForIdentity }: Steps): string {
  // A class takes its snapshots in any step, and restores only those of a leader.
  const isOwn = isForIdentity
    ? event.name === 'snapshot'
    : event.effects.every(({ type }) => type !== 'applySnapshot');
  const verb = isOwn ? (event.name === 'snapshot' ? 'took' : 'stored') : 'installed';
  return `${verb} the snapshot up to ${after.log.snapshotIndex} that its state rests on`;
}

function traceService(steps: Steps, { node, event: number }: Side): Lead[] {
  const restored = lastSnapshot(steps, node, number);
  const index = restored?.after.log.snapshotIndex;
  const taken = steps.all.find(
    ({ event, after }) => event.name === 'snapshot' && after.log.snapshotIndex === index,
  );
  const accepted = steps
    .of(node, 0, number)
    .findLast(({ event }) => event.effects.some(({ type }) => type === 'proposalAccepted'));
  return [
    ...traceRepetition(steps),
    ...leadAt(
      taken,
      69,
      'took-snapshot',
      () => `took the snapshot up to ${index} that n${node}'s service rests on`,
    ),
    ...leadAt(restored, 55, 'rests-on-snapshot', (each) => describeSnapshot(each, steps)),
    ...leadAt(accepted, 47, 'last-request', () => 'accepted its last request before the violation'),
  ];
}

/** A command that is in the log twice must take effect only once (dissertation §6.3). */
function traceRepetition(steps: Steps): Lead[] {
  const firstIndex = new Map<string, number>();
  for (const step of steps.all) {
    const { event, before, after } = step;
    if (event.name !== 'applied') continue;
    for (let index = before.lastApplied + 1; index <= after.lastApplied; index++) {
      const entry = after.log.entryAt(index);
      if (entry === undefined || (entry.kind ?? 'command') !== 'command') continue;
      const name = describeCommand(entry.command);
      const first = firstIndex.getOrInsert(name, index);
      if (first === index) continue;
      const appended = steps.all.find(
        ({ after: { log } }) => log.entryAt(index)?.term === entry.term,
      );
      return [
        lead(
          step,
          71,
          'applied-retry',
          `applied ${name} at index ${index}, a retry of the entry at ${first}`,
        ),
        ...leadAt(
          appended,
          58,
          'appended-retry',
          () => `appended ${name} a second time, at index ${index}`,
        ),
      ];
    }
  }
  return [];
}
