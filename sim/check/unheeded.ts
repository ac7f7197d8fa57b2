/**
 * Counts the messages of a leader that a server ignores, for Leader Heeded.
 *
 * A correct server may queue or drop a message, so one counts only if nothing explains the silence:
 * the server is not waiting for its disk or its service, it knows the sender as a voter, another
 * server follows the sender, and every timer that could make it read the previous message has fired.
 */
import type { MessageMeaning, PeerMessage } from '../../contract/index.ts';
import type { Node } from '../node/node.ts';
import type { Step } from '../node/step.ts';
import type { InvariantContext } from './invariant.ts';
import type { Ledger, Unheeded } from './ledger.ts';
import { electorateOf } from './quorum.ts';

/** Whether every server must answer or obey a message with this meaning. */
export function isFromLeader(meaning: MessageMeaning | null | undefined): boolean {
  return meaning === 'append' || meaning === 'heartbeat';
}

/** Updates `ledger.unheeded` after a step has been checked. `meanings` is indexed by kind. */
export function trackUnheeded<S, M extends PeerMessage>(
  world: InvariantContext,
  step: Step<M, Node<S, M>>,
  meanings: readonly (MessageMeaning | null)[],
): void {
  const { envelope, after } = step;
  if (world.ledger.unheeded.length > 0) review(world.ledger, step);
  if (envelope === null || after.leader === envelope.from || envelope.term < after.term) return;
  if (isFromLeader(meanings[envelope.kind])) count(world, step, envelope.from, envelope.term);
}

/** Forgets the messages once the server reacts to their sender, restarts or moves on. */
function review<S, M extends PeerMessage>(ledger: Ledger, step: Step<M, Node<S, M>>): void {
  const { node, input, before, after } = step;
  const old = ledger.unheeded.find(({ server }) => server === node.id);
  if (old === undefined) return;
  const isOver =
    input === null ||
    after.term !== before.term ||
    after.leader === old.leader ||
    sendsTo(step, old.leader);
  if (isOver) replace(ledger, old, null);
  else if (input.type === 'timer') {
    replace(ledger, old, { ...old, awaited: old.awaited.filter((name) => name !== input.timer) });
  }
}

function count<S, M extends PeerMessage>(
  { ledger, nodes }: InvariantContext,
  step: Step<M, Node<S, M>>,
  leader: number,
  term: number,
): void {
  const { node, after } = step;
  const { id: server, disk, service, timers } = node;
  if (ledger.leaders.get(term) !== leader || sendsTo(step, leader)) return;
  if (disk.pendingWrites > 0 || disk.refuses !== null || disk.hasFailed || service.busy) return;
  if (!electorateOf(after.configuration ?? node.configuration).includes(leader)) return;
  if (!nodes.some(({ id, view }) => id !== leader && view.leader === leader)) return;
  const old = ledger.unheeded.find((each) => each.server === server);
  const running = timers.names.filter(
    (_, slot) => timers.meanings[slot] !== 'election' && timers.isRunning(slot),
  );
  if (old?.awaited.some((name) => running.includes(name))) return;
  replace(ledger, old, {
    server,
    leader,
    term,
    count: old?.term === term ? old.count + 1 : 1,
    awaited: running,
  });
}

function sendsTo({ effects }: Step, to: number): boolean {
  return effects.some((effect) => effect?.type === 'send' && effect.to === to);
}

function replace(ledger: Ledger, old: Unheeded | undefined, next: Unheeded | null): void {
  const others = ledger.unheeded.filter((each) => each !== old);
  ledger.unheeded = next === null ? others : [...others, next];
}
