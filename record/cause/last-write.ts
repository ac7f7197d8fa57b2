/**
 * Chooses the line that a report names first: the last write of the state that the violation is about,
 * at the server that made it wrong. Nothing here enters the identity of a failure.
 */
import { NONE, type PeerId, type PeerView, type SourceAction } from '../../contract/peer.ts';
import { isAbout } from '../../sim/check/invariants/index.ts';
import type { Violation } from '../../sim/check/violation.ts';
import type { Focus } from '../source.ts';
import type { Conflict } from './conflict.ts';
import { focusOf } from './focus.ts';
import { hasEvidence } from './kinds.ts';
import { fieldsIn, findAfterCompaction, stores } from './own-state.ts';
import type { Side } from './references.ts';
import { sentenceOf } from './sentence.ts';
import { holds, stepsDown, type ServerStep, type Steps } from './steps.ts';

/** The state that actions change, as reports call it. */
const STATES: Partial<Record<SourceAction, string>> = {
  term: 'its term',
  votedFor: 'its vote',
  role: 'its role',
  log: 'its log',
  commitIndex: 'its commit index',
  progress: 'its record of what its followers hold',
};

/** Whether an action changes Raft's state, as opposed to passing something on. */
function isStateChange(action: SourceAction): boolean {
  return action in STATES;
}

/**
 * Returns the steps that may hold the line, best first, each with its focus. Only a trace can tell
 * whether a step has such a line, so the first one that does is meant.
 */
export function findLastWrites(steps: Steps, conflict: Conflict, offence: Side): Side[] {
  return findSides(steps, conflict, offence).flatMap((side) => {
    const focus = side.focus!;
    const earlier = focus.write === undefined ? earlierPartOf(steps, side) : undefined;
    if (earlier === undefined) return { ...side, focus };
    const deferred = { ...focus, isDeferred: true };
    return [
      { ...side, focus: deferred },
      { ...side, event: earlier, focus: deferred },
      { ...side, event: earlier, focus: { ...focus, actions: ['write'] } },
    ];
  });
}

/**
 * A change may take two steps: one that decides on it, and one that stores it or continues after the
 * write. If `side` may be the second, returns the number of the first.
 */
function earlierPartOf(steps: Steps, { event, node, focus }: Side): number | undefined {
  const [step, action] = [steps.at(event), focus!.actions[0]];
  if (step === undefined || action === undefined || !isStateChange(action)) return undefined;
  const restart = steps.restartOf(node, event);
  if (step.event.name === 'persisted') return (issuerOf(steps, step) ?? restart)?.number;
  if (action !== 'log') return undefined;
  const changed = steps
    .of(node, restart?.number, event)
    .findLast(({ before, after }) => fieldValues(before, action) !== fieldValues(after, action));
  return changed === step ? undefined : changed?.number;
}

function findSides(steps: Steps, conflict: Conflict, offence: Side): Side[] {
  const violation = steps.recording.violation!;
  // The adapter that recognises a defect knows its line.
  if (conflict.misstep?.kind === 'known-defect') return [];
  const suspects = suspectsWithEvidence(steps, conflict, violation);
  const [suspect] = suspects;
  const focus = focusOf({ ...offence, kind: 'noticed' }, violation);
  const isStalled = violation.kind === 'liveness';
  const own = isStalled || !focus ? [] : traceOffence(steps, { ...offence, focus }, conflict);
  if (suspect === undefined) return own;
  const isAboutLog = !['term', 'votedFor', 'role'].includes(suspect.focus!.actions[0]!);
  // Only a proven mistake in the server's own log says more about an exception than the line that threw.
  if (violation.code === 'threw' && !(conflict.misstep?.node === offence.node && isAboutLog))
    return [{ ...offence, focus: { actions: ['handle'] } }];
  // The cause may be the violation of a check that the run had disabled.
  const offending = suspect.kind === 'offence' ? traceOffence(steps, suspect, conflict) : [];
  const found = [...offending, ...traceSuspect(steps, suspect, suspects)];
  // Another mistake does not explain a check that one server has violated all by itself.
  const isOwn =
    violation.kind === 'local' &&
    (violation.compares === 'own' ||
      suspect.event === offence.event ||
      (suspect.node !== offence.node && !isAboutLog));
  const isSameState =
    conflict.misstep?.node === offence.node && suspect.focus!.actions[0] === focus?.actions[0];
  return isOwn && !isSameState ? [...own, ...found] : found;
}

/** The cause, or the suspects that are likelier than the violating step and have acted. */
function suspectsWithEvidence(
  steps: Steps,
  { misstep, suspects = [] }: Conflict,
  violation: Violation,
): Side[] {
  const focused = (side: Side): Side[] => {
    const focus = focusOf(side, violation);
    return focus === undefined ? [] : [{ ...side, focus }];
  };
  if (misstep !== null) return focused(misstep);
  if (violation.kind === 'liveness') return [];
  const hidden = isAbout(violation, 'log safety') ? findAfterCompaction(steps) : [];
  const end = suspects.findIndex(({ kind }) => !hasEvidence(kind));
  return [...hidden, ...suspects.slice(0, end < 0 ? undefined : end)]
    .flatMap(focused)
    .filter(({ focus }) => focus!.actions[0] !== 'handle');
}

function traceSuspect(steps: Steps, suspect: Side, others: readonly Side[]): Side[] {
  const step = steps.at(suspect.event);
  const [action] = suspect.focus!.actions;
  if (step !== undefined && action === 'commitIndex')
    return [...traceMatch(steps, step, step.after.commitIndex, true), suspect];
  if (suspect.kind === 'vote-not-kept' || suspect.kind === 'entry-not-kept') {
    const restart = others.find(({ kind }) => kind === 'lost-in-restart');
    const unsaved: Side = { ...suspect, focus: { ...suspect.focus!, write: 'unsaved' } };
    return restart === undefined ? [suspect] : [unsaved, restart, suspect];
  }
  // If the field of the vote has an unusual name, the reply is the nearest that is known.
  return action === 'votedFor' && step !== undefined
    ? [suspect, { ...suspect, focus: { actions: ['send'] } }]
    : [suspect];
}

function traceOffence(steps: Steps, offence: Side, { earlier, index }: Conflict): Side[] {
  const { actions, to, type } = offence.focus!;
  const step = steps.at(offence.event);
  if (step === undefined) return traceRestart(steps, offence);
  const last = (action: SourceAction): Side[] => lastChanges(steps, step, action, offence.focus!);
  if (offence.focus!.write !== undefined && actions.includes('send')) {
    // The handler that changed the state is waiting for its write, but another one has not waited.
    const changed = steps.at(last(actions[0]!)[0]?.event ?? -1);
    const isOvertaken =
      changed !== undefined &&
      stores(changed) &&
      beginningOf(steps, changed) !== beginningOf(steps, step);
    const sent = sideOf(step, 'did not wait for its write', { actions: ['send'], to, type });
    if (isOvertaken && steps.sentBy(changed.number).length === 0)
      return [sent, ...last(actions[0]!)];
  }
  switch (actions[0]) {
    case 'send': {
      const sent = sideOf(step, 'issued the message', { ...offence.focus, actions: ['send'] });
      const deposed = steps.of(step.node, 0, step.number).findLast(stepsDown);
      const isRepeated = steps.timerOf(step) !== 'tick' && step.event.name === 'timer';
      // A timer decides nothing, and should have been stopped.
      return actions.includes('role') && deposed !== undefined && isRepeated
        ? [...lastChanges(steps, deposed, 'role', INCOMPLETE), sent]
        : [sent];
    }
    case 'votedFor': {
      const sent = sideOf(step, 'sent its vote', { actions: ['send'], to, type });
      return [...missingVote(steps, step.node, step.after.term), ...last('votedFor'), sent];
    }
    case 'role':
      return [
        ...steps.ids.flatMap((id) => missingVote(steps, id, step.after.term)),
        ...last('role'),
      ];
    case 'commitIndex':
    case 'progress': {
      const first = steps.at(earlier?.event ?? -1);
      const matches = [first, step].flatMap((each) =>
        each === undefined || index === null ? [] : traceMatch(steps, each, index, false),
      );
      return [...matches, ...actions.flatMap(last)];
    }
    default:
      return actions[0] !== undefined && isStateChange(actions[0]) ? last(actions[0]) : [];
  }
}

const INCOMPLETE = { write: 'incomplete' } as const;

function sideOf(
  { number, node }: Pick<ServerStep, 'number' | 'node'>,
  words: string,
  focus: Focus,
): Side {
  return {
    event: number,
    node,
    text: sentenceOf(node, words),
    focus,
  };
}

/**
 * The last step up to `from`, and in its term, that changed a state. A view may show a change later than
 * the program's own fields do, so each gives a step.
 */
function lastChanges(
  steps: Steps,
  from: ServerStep,
  action: SourceAction,
  focus: Partial<Focus>,
): Side[] {
  if (!isStateChange(action)) return [];
  const own = steps
    .of(from.node, steps.restartOf(from.node, from.number)?.number, from.number)
    .filter(({ after }) => after.term === from.after.term);
  const changes =
    (read: (view: PeerView) => unknown) =>
    (step: ServerStep): boolean =>
      action === 'votedFor'
        ? hasVote(steps, step.after) &&
          (step.before.term !== step.after.term || read(step.before) !== read(step.after))
        : read(step.before) !== read(step.after);
  const inFields = own.findLast(changes((view) => fieldValues(view, action)));
  const isStoredLog = action === 'log' && steps.showsLog;
  const inView =
    (isStoredLog ? own.findLast(writesLog) : undefined) ??
    own.findLast(changes((view) => viewValue(view, action)));
  // A visible log changes with the call to the storage, whose callers are still on the stack.
  const found = isStoredLog ? [inView, inFields] : [inFields, inView];
  const isStored = action === 'log' || (focus.write === 'incomplete' && action !== 'role');
  // The term and the vote are stored together, after the later of their changes.
  const changed =
    action === 'term' && focus.write !== undefined ? [action, 'votedFor' as const] : [action];
  const actions = isStored ? [...changed, 'write' as const] : changed;
  return [...new Set(found)].flatMap((step) => {
    if (step === undefined) return [];
    // A task that resumes after its write only copies what it has stored.
    const isResumed = action === 'log' && step.event.name === 'persisted';
    const words = `last changed ${STATES[action]}`;
    return sideOf(step, words, { ...focus, actions: isResumed ? actions.toReversed() : actions });
  });
}

function writesLog({ event }: ServerStep): boolean {
  return event.effects.some(({ type }) => type === 'appendEntries' || type === 'saveSnapshot');
}

function fieldValues({ state }: PeerView, action: SourceAction): string {
  return fieldsIn(state)
    .flatMap((each) => (each.action === action ? each.value : []))
    .join();
}

function viewValue(view: PeerView, action: SourceAction): unknown {
  if (action === 'log')
    return `${view.log.snapshotIndex} ${view.log.lastIndex} ${view.log.lastTerm}`;
  if (action === 'progress') return view.progress?.map((each) => each?.matchIndex).join();
  return view[action as 'term' | 'votedFor' | 'role' | 'commitIndex'];
}

/** A view may show the stored vote or the one in messages, so the program's own field counts first. */
function hasVote({ recording }: Steps, view: PeerView): boolean {
  const field = fieldValues(view, 'votedFor');
  const initial = recording.touchesOf(1).states.find((each) => each.view?.state)?.view;
  return field === '' || initial === undefined
    ? view.votedFor !== NONE
    : field !== fieldValues(initial, 'votedFor');
}

/** If a server stood in `term` without recording its own vote, the write of that term stands for the missing one. */
function missingVote(steps: Steps, node: PeerId, term: number): Side[] {
  const own = steps.of(node).filter(({ after }) => after.term === term);
  const asked = own.find(({ number }) => steps.sentBy(number).length > 0) ?? own.at(-1);
  if (asked?.after.role !== 'candidate' || hasVote(steps, asked.after)) return [];
  const isVisible = asked.after.state !== undefined || steps.showsLog;
  return isVisible
    ? lastChanges(steps, asked, 'term', INCOMPLETE).map((each) => ({
        ...each,
        text: sentenceOf(node, `entered term ${term} as a candidate, and recorded no vote`),
        focus: { ...each.focus, actions: ['term'] },
      }))
    : [];
}

/**
 * If a leader counts a follower that lacks `index`, either that follower has acknowledged it falsely,
 * or the leader has set its match index without reason. `isMinority` says that one does lack it.
 */
function traceMatch(steps: Steps, step: ServerStep, index: number, isMinority: boolean): Side[] {
  const { recording } = steps;
  const { node, number, after } = step;
  if (after.role !== 'leader') return [];
  const matchIn = (view: PeerView, id: PeerId): number => {
    const slot = `[${id - 1 + (recording.peer.firstServerNumber ?? 1)}]`;
    const field = fieldsIn(view.state).find(
      ({ name }) => /match|acked/i.test(name) && name.includes(slot),
    );
    return view.progress?.[id]?.matchIndex ?? Number(field?.raw ?? 0);
  };
  const counted = steps.ids.filter((id) => id !== node && matchIn(after, id) >= index);
  const lacks = (id: PeerId): boolean => {
    const { log } = recording.touchAt(id, number).view;
    if (steps.showsLog) return !holds(log, after.log, index);
    return isMinority && 2 * (counted.length + 1) > steps.ids.length;
  };
  const inTerm = steps.of(node, 0, number).filter((each) => each.after.term === after.term);
  const found = steps.ids
    .filter((id) => id !== node && lacks(id))
    .flatMap((id) => {
      const answered = inTerm.findLast(
        ({ arrived }) =>
          arrived?.from === id && arrived.term === after.term && arrived.match >= index,
      );
      const sender = steps.senderOf(answered?.arrived ?? null);
      if (sender !== undefined) {
        const words = `told n${node} that it holds entry ${index}`;
        return sideOf(sender, words, { actions: ['send'], to: node });
      }
      const raised = inTerm.findLast(
        (each) => matchIn(each.before, id) !== matchIn(each.after, id),
      );
      if (raised === undefined || !counted.includes(id)) return [];
      const words = `set the match index of n${id} to ${matchIn(after, id)}`;
      return sideOf(raised, words, { actions: ['progress'], isMatch: true });
    });
  return found.toSorted((a, b) => b.event - a.event).slice(0, 1);
}

/** What a restart has lost was either never stored, or is not loaded. */
function traceRestart(steps: Steps, { event: number, node, focus }: Side): Side[] {
  const [action] = focus!.actions;
  const life = steps.of(node, steps.restartOf(node, number - 1)?.number, number);
  if (action === undefined || !isStateChange(action) || life.length === 0) return [];
  const unsaved = lastChanges(steps, life.at(-1)!, action, { write: 'unsaved' }).filter(
    ({ event }) => !life.some((each) => each.number > event && stores(each)),
  );
  const actions = [action, action === 'term' ? 'votedFor' : 'term'] as const;
  return [
    ...unsaved,
    sideOf({ number, node }, `restarted, and rebuilt ${STATES[action]}`, {
      ...INCOMPLETE,
      actions,
    }),
  ];
}

/** If `step` handles the completion of a write, returns the step that issued that write. */
function issuerOf(steps: Steps, step: ServerStep): ServerStep | undefined {
  if (step.event.name !== 'persisted') return undefined;
  const { node, number } = step;
  const earlier = steps.of(node, steps.restartOf(node, number)?.number, number - 1).filter(stores);
  const issues = ({ event }: ServerStep): boolean =>
    event.effects.some((each) => 'token' in each && `w${each.token}` === step.event.what);
  return earlier.findLast(issues) ?? earlier.at(-1);
}

/** The step that began the work which `step` continues after at most `writes` writes. */
function beginningOf(steps: Steps, step: ServerStep, writes = 8): ServerStep {
  const issuer = writes === 0 ? undefined : issuerOf(steps, step);
  return issuer === undefined ? step : beginningOf(steps, issuer, writes - 1);
}
