/** Commands that move to another position. */
import { vocabularyOf } from '../event-facts.ts';
import { parsePredicate, requirePlaces } from '../../record/predicates/predicate.ts';
import type { Direction } from '../session.ts';
import {
  parseMessage,
  parseMessageOrCurrent,
  parseNumber,
  parseEventNumber,
  rejectArgument,
  parseServer,
  type StepperCommand,
  type Stepping,
} from './command.ts';
import { conflictOf } from '../../record/cause/conflict.ts';
import { printConflict } from './inspecting.ts';

const HOW_MANY = 'a number of events';

/** Performs `move` and prints the new position, or prints `nothing` if `move` returns false. */
function go(stepping: Stepping, move: () => unknown, nothing: string): void {
  const from = stepping.session.position;
  if (move() === false) stepping.io.out(nothing);
  else stepping.showMove(from);
}

function until(
  stepping: Stepping,
  command: string,
  args: readonly string[],
  direction: Direction,
): void {
  const { session } = stepping;
  const text = args.join(' ');
  if (text === '')
    rejectArgument(command, 'nothing', 'a predicate, such as deliver AppendEntries at n2');
  const predicate = parsePredicate(text, vocabularyOf(session.recording), command);
  const where = direction === 1 ? 'later' : 'earlier';
  const move = (): boolean => {
    const isFound = session.runUntil(predicate, direction);
    if (!isFound) requirePlaces(predicate, command);
    return isFound;
  };
  go(stepping, move, `no ${where} event matches`);
}

export const MOVING: readonly StepperCommand[] = [
  {
    names: ['n', 'next'],
    usage: '[K]',
    help: 'execute the next event, or the next K',
    run: (stepping, args) => {
      const { session } = stepping;
      const by = parseNumber('next', args, 0, HOW_MANY, 1);
      go(stepping, () => session.step(by), '');
    },
  },
  {
    names: ['b', 'back'],
    usage: '[K]',
    help: 'undo the last event, or the last K',
    run: (stepping, args) => {
      const { session } = stepping;
      const by = parseNumber('back', args, 0, HOW_MANY, 1);
      go(stepping, () => session.step(-by), '');
    },
  },
  {
    names: ['nn', 'next-of'],
    usage: 'n2 [K]',
    help: 'execute up to the next event of the server (or its K-th)',
    run: (stepping, args) => {
      const { session } = stepping;
      const node = parseServer('nn', args[0], session.recording.size);
      const by = parseNumber('nn', args, 1, HOW_MANY, 1);
      go(stepping, () => session.stepNode(node, by), `n${node} has no more events`);
    },
  },
  {
    names: ['bn', 'back-of'],
    usage: 'n2 [K]',
    help: 'go back to just before the last event of the server (or its last K)',
    run: (stepping, args) => {
      const { session } = stepping;
      const node = parseServer('bn', args[0], session.recording.size);
      const by = parseNumber('bn', args, 1, HOW_MANY, 1);
      go(stepping, () => session.stepNode(node, -by), `n${node} has no earlier events`);
    },
  },
  {
    names: ['g', 'goto'],
    usage: 'N|start|end',
    help: 'go to just before event #N',
    run: (stepping, args) => {
      const { session } = stepping;
      const { length } = session.recording;
      const named = new Map([
        ['start', 0],
        ['end', length],
      ]);
      const expected = `an event from #0 to #${length - 1}, start or end`;
      const target = named.get(args[0] ?? '') ?? parseEventNumber('goto', args, expected);
      if (target > length) rejectArgument('goto', String(target), expected);
      go(stepping, () => session.seek(target), '');
    },
  },
  {
    names: ['c', 'cause'],
    usage: '',
    help: 'show the cause with its line and the history, and go to just before it',
    run: (stepping) => {
      const { session } = stepping;
      const conflict = conflictOf(session.recording);
      if (conflict === null) return stepping.io.out('no invariant is violated');
      printConflict(stepping, stepping.io.locate);
      session.seek(conflict.cause);
      // The events on the way would push the history off the screen.
      stepping.showMove(-1);
    },
  },
  {
    names: ['v', 'violation'],
    usage: '',
    help: 'go to just before the event that violates the invariant',
    run: (stepping) =>
      go(stepping, () => stepping.session.toViolation(), 'no invariant is violated'),
  },
  {
    names: ['u', 'until'],
    usage: 'PREDICATE',
    help: 'go to just before the next event that matches (see help predicates)',
    run: (stepping, args) => until(stepping, 'until', args, 1),
  },
  {
    names: ['ru', 'back-until'],
    usage: 'PREDICATE',
    help: 'the same, backwards',
    run: (stepping, args) => until(stepping, 'back-until', args, -1),
  },
  {
    names: ['r', 'role'],
    usage: '',
    help: 'go to just before the next change of a role',
    run: (stepping) =>
      go(stepping, () => stepping.session.toRoleChange(), 'no later event matches'),
  },
  {
    names: ['rr', 'back-role'],
    usage: '',
    help: 'the same, backwards',
    run: (stepping) =>
      go(stepping, () => stepping.session.toRoleChange(-1), 'no earlier event matches'),
  },
  {
    names: ['t', 'term'],
    usage: '',
    help: 'go to just before the next change of the highest term',
    run: (stepping) => go(stepping, () => stepping.session.toTerm(), 'no later event matches'),
  },
  {
    names: ['rt', 'back-term'],
    usage: '',
    help: 'the same, backwards',
    run: (stepping) => go(stepping, () => stepping.session.toTerm(-1), 'no earlier event matches'),
  },
  {
    names: ['rx', 'receipt'],
    usage: 'm77',
    help: 'go to just before the next arrival of the message',
    run: (stepping, args) => {
      const { session } = stepping;
      const message = parseMessage('receipt', session, args[0]);
      go(stepping, () => session.toReceipt(message), `m${message} does not arrive later`);
    },
  },
  {
    names: ['tx', 'sending'],
    usage: '[m77]',
    help: 'go to just before the event that sent the message of the next event (or m77)',
    run: (stepping, args) => {
      const { session } = stepping;
      const message = parseMessageOrCurrent('sending', session, args[0]);
      go(stepping, () => session.toSending(message), `m${message} was sent at start-up`);
    },
  },
];
