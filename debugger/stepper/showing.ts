/** Commands that print something and change nothing. */
import type { PeerMessage, PeerView } from '../../contract/peer.ts';
import { serverAt, type Server } from '../../record/server.ts';
import type { Session } from '../session.ts';
import { describeConfiguration } from '../../sim/node/clients.ts';
import { textOf } from '../../sim/node/values.ts';
import { describeUnwatched } from '../../record/format/checks.ts';
import {
  fieldIn,
  fitted,
  numberAt,
  parseEventNumber,
  refuse,
  type StepperCommand,
  type Stepping,
} from './command.ts';
import { eventLine, headLine, roleMark } from './event-line.ts';
import { entriesWithin, logMatrix } from './log-matrix.ts';
import { printField, printMessage, printReach, printWhy } from './printing.ts';

const AROUND = 8;

/** The event that a command refers to: the one in its argument, or the last one. */
function eventIn<S, M extends PeerMessage>(
  command: string,
  { position, recording }: Session<S, M>,
  args: readonly string[],
): number {
  const expected = `an event from #0 to #${recording.length - 1}`;
  const number = parseEventNumber(command, args, expected, position - 1);
  if (number >= 0 && number < recording.length) return number;
  return refuse(command, number < 0 ? 'no event yet' : String(number), expected);
}

function list<S, M extends PeerMessage>({ session, io }: Stepping<S, M>, around: number): void {
  const { recording, position } = session;
  const from = Math.max(0, position - around);
  const to = Math.min(recording.length, position + around);
  io.out(`   ${headLine(recording, io.width)}`, 'dim');
  for (let number = from; number < to; number++) {
    const line = eventLine(recording, number, io.width);
    const mark = number === position ? '=> ' : '   ';
    io.out(fitted(mark + line, io.width), number === recording.violationAt ? 'red' : undefined);
  }
}

export const SHOWING: readonly StepperCommand[] = [
  {
    names: ['l', 'list'],
    usage: '[K]',
    help: 'the K events before and after this point',
    run: (stepping, args) =>
      list(stepping, numberAt('list', args, 0, 'a number of events', AROUND)),
  },
  {
    names: ['d', 'diff'],
    usage: '[EVENT]',
    help: 'what the last event (or EVENT) changed, by field',
    run: (stepping, args) => {
      const { session, io } = stepping;
      const number = eventIn('diff', session, args);
      io.out(`   ${eventLine(session.recording, number, io.width)}`);
      for (const { node, changes } of session.diff(number)) {
        for (const { path, before, after } of changes) {
          const kind = before === null ? 'A' : after === null ? 'D' : 'M';
          io.out(`  ${kind} n${node}.${path}: ${before ?? '-'} -> ${after ?? '-'}`);
        }
      }
    },
  },
  {
    names: ['s', 'servers'],
    usage: '',
    help: 'all servers, one line each',
    run: ({ session, io }) => {
      const { recording, position } = session;
      for (let id = 1; id <= recording.size; id++) {
        const document = serverAt(recording, id, position);
        const shown = document.up
          ? `${document.role} t${document.term} vote ${nameOf(document.votedFor)} leader ${nameOf(document.leader)} commit ${document.commitIndex} applied ${document.lastApplied} log ${textOf(document.log)}`
          : 'down';
        const config = configurationWords(recording.viewAt(id, position), recording.size);
        const parts = [shown, ...config, ...aroundWords(document)];
        io.out(`n${id} ${roleMark(recording, id, position).padEnd(5)} ${parts.join('; ')}`);
      }
    },
  },
  {
    names: ['log', 'logs'],
    usage: '[WIDTH]',
    help: 'the logs of all servers side by side: terms by index, (uncommitted), ! disputed',
    run: ({ session, io }, args) => {
      const fitting = Math.min(12, entriesWithin(io.width));
      const width = numberAt('log', args, 0, 'a number of entries', fitting);
      for (const line of logMatrix(session.recording, session.position, Math.max(1, width)))
        io.out(line);
    },
  },
  {
    names: ['p', 'print'],
    usage: 'n2[.FIELD...]',
    help: 'a server or a field of it: n2.log, n2.log.6, n2.disk.votedFor, n2.state',
    run: printField,
  },
  {
    names: ['m', 'message'],
    usage: 'm77',
    help: 'a message: its content, where it was sent, its fate',
    run: printMessage,
  },
  {
    names: ['why'],
    usage: 'n2.FIELD',
    help: 'the event that last changed the field, and the messages that led to it',
    run: printWhy,
  },
  {
    names: ['past'],
    usage: '[EVENT]',
    help: 'the causal past of the last event (or EVENT)',
    run: (stepping, args) => {
      const event = eventIn('past', stepping.session, args);
      printReach(stepping, event, stepping.session.causality.pastOf(event), 'past');
    },
  },
  {
    names: ['future'],
    usage: '[EVENT]',
    help: 'the causal future of the last event (or EVENT)',
    run: (stepping, args) => {
      const event = eventIn('future', stepping.session, args);
      printReach(stepping, event, stepping.session.causality.futureOf(event), 'future');
    },
  },
  {
    names: ['w', 'watch'],
    usage: '[n2.FIELD]',
    help: 'show the field after every move; again: stop; without a field: list them',
    run: (stepping, args) => {
      const { session, io, watched } = stepping;
      const [field] = args;
      if (field !== undefined) {
        fieldIn('watch', field, session.recording.size);
        stepping.watched = watched.includes(field)
          ? watched.filter((each) => each !== field)
          : [...watched, field];
      }
      io.out(stepping.watched.length === 0 ? 'nothing is watched' : stepping.watched.join('  '));
    },
  },
  {
    names: ['i', 'info'],
    usage: '',
    help: 'the run as a whole: schedule, verdict, violation',
    run: ({ session, io }) => {
      const { recording, line } = session;
      const { schedule, result, length, size } = recording;
      io.out(
        `scenario ${schedule.scenario}, ${size} servers, ${length} events, hash ${result.hash}`,
      );
      if (line.origin !== null)
        io.out(`branch ${line.number} of ${line.origin.parent}: ${line.origin.text}`);
      const { violation } = recording;
      if (violation === null) io.out(`verdict ${result.verdict}`);
      else {
        const { property, kind, statement, message } = violation;
        const where =
          recording.violationAt < length ? `in #${recording.violationAt}` : 'at the end';
        io.out(`VIOLATION of ${property} (${kind}) ${where}`, 'red');
        io.out(`  ${statement}`);
        io.out(`  ${message}`);
      }
      const unwatched = describeUnwatched(result.unwatched);
      if (unwatched !== '') io.out(`Disabled  ${unwatched}`);
    },
  },
];

/** The configuration that a server uses, unless all servers vote. */
function configurationWords(view: PeerView | null, size: number): string[] {
  const configuration = view?.configuration;
  if (configuration === undefined) return [];
  const { voters, outgoing } = configuration;
  const isPlain = voters.length === size && outgoing.length === 0;
  return isPlain ? [] : [`config ${describeConfiguration(configuration)}`];
}

/** What surrounds a peer; nothing in a run that can only be read. */
function aroundWords({ disk, timers = {}, waiting = [], paused }: Server): string[] {
  if (disk === undefined) return [];
  return [
    `disk t${disk.term} vote ${nameOf(disk.votedFor)} last ${disk.log.lastIndex}/${disk.log.lastTerm}`,
    ...Object.entries(disk.blobs ?? {}).map(([key, size]) => `blob ${key} (${size})`),
    ...(disk.unfinishedWrites > 0 ? [`${disk.unfinishedWrites} unfinished writes`] : []),
    ...(waiting.length > 0 ? [`${waiting.length} messages wait for a write`] : []),
    ...(paused === true ? ['PAUSED'] : []),
    `timers ${Object.keys(timers).join(', ') || 'none'}`,
  ];
}

function nameOf(id: number | undefined): string {
  return id === undefined || id === 0 ? 'none' : `n${id}`;
}
