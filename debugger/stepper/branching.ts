/** Commands that ask "what if": each creates a branch and leaves its parent unchanged. */
import { DISK_ERRORS, type PeerId, type PeerRequest, type RequestId } from '../../contract/peer.ts';
import { plural } from '../../record/format/format.ts';
import { describeVerdict } from '../../record/format/verdict.ts';
import type { WhatIf } from '../branch.ts';
import { describePosition, type BranchPoint, type Line, type Session } from '../session.ts';
import {
  truncateLine,
  parseMessage,
  parseNumber,
  rejectArgument,
  parseServer,
  type StepperCommand,
  type Stepping,
} from './command.ts';

/** The lines that `ls` may fill, so that its output and the prompt fit a 24-line terminal. */
const SCREEN_LINES = 20;

/** Creates a branch and prints its outcome. */
function branch(stepping: Stepping, make: () => Line): void {
  const { session, io } = stepping;
  const { number, recording, origin } = make();
  const { violation, result } = recording;
  io.out(`branch ${number}: ${describeOrigin(session, origin!)}`, 'cyan');
  const { inapplicable } = origin!;
  const passed = inapplicable.length;
  const skipped =
    passed === 0
      ? ''
      : `; ${plural(passed, 'later decision was', 'later decisions were')} no longer possible`;
  const parent = session.lines[origin!.parent]!.recording.violation;
  if (violation !== null) {
    const same = parent?.property === violation.property ? 'still' : 'now';
    io.out(`  ${same} a violation of ${violation.property}: ${violation.message}`, 'red');
  } else {
    const isPass = result.verdict === 'pass';
    const was = isPass && parent !== null ? `: no violation of ${parent.property}` : '';
    io.out(`  verdict ${describeVerdict(result)}${was}`, isPass ? 'green' : undefined);
  }
  io.out(`  ${recording.length} events${skipped}`);
  stepping.showMove(-1);
}

/** `m3 is dropped (before #14 of branch 0)`. */
function describeOrigin({ lines }: Session, { parent, position, text }: BranchPoint): string {
  return `${text} (${describePosition(lines[parent]!.recording, position)} of branch ${parent})`;
}

/** Lists what could happen next. Unless `all` is set, the list is cut to one screen. */
function listPending({ session, io }: Stepping, all: boolean): void {
  const pending = session.enabled();
  const shown = all ? pending : pending.slice(0, SCREEN_LINES - 2);
  shown.forEach(({ text, happensIn, dueUs }, place) => {
    // The events that do happen in this run are sorted first.
    if (happensIn < 0 && (place === 0 || shown[place - 1]!.happensIn >= 0)) {
      io.out('possible, but not in this run:', 'dim');
    }
    const when = happensIn < 0 ? '' : `#${happensIn}`;
    const due = dueUs === null ? '' : ` (due at ${dueUs} us)`;
    const mark = happensIn === session.position ? '=>' : '  ';
    const line = `${mark}${String(place).padStart(3)}  ${when.padEnd(6)} ${text}${due}`;
    io.out(all ? line : truncateLine(line, io.width));
  });
  const more = pending.length - shown.length;
  if (more > 0) io.out(`and ${more} more; 'ls all' lists them`);
  if (pending.length === 0) io.out('only crashes and proposals are possible');
}

function inject(stepping: Stepping, turn: WhatIf): void {
  branch(stepping, () => stepping.session.inject(turn));
}

export const BRANCHING: readonly StepperCommand[] = [
  {
    names: ['ls', 'pending'],
    usage: '[all]',
    help: 'what could happen next, numbered for pick; #N is its event in this run',
    run: (stepping, [option]) => {
      if (option !== undefined && option !== 'all')
        rejectArgument('ls', `'${option}'`, 'all or nothing');
      listPending(stepping, option === 'all');
    },
  },
  {
    names: ['pick', 'choose'],
    usage: 'I|m77',
    help: 'make entry I of ls happen next, or let the message arrive',
    run: (stepping, args) => {
      const { session } = stepping;
      const all = session.enabled();
      const expected = `a number from 0 to ${all.length - 1} or a message, as ls shows`;
      const message = /^m([0-9]{1,9})$/.exec(args[0] ?? '')?.[1];
      const place =
        message === undefined
          ? parseNumber('pick', args, 0, expected)
          : all.findIndex((each) => each.message === Number(message));
      if (all[place] === undefined) rejectArgument('pick', args[0]!, expected);
      branch(stepping, () => session.choose(place));
    },
  },
  {
    names: ['drop'],
    usage: 'm77|I',
    help: 'the message no longer arrives',
    run: (stepping, args) =>
      inject(stepping, { kind: 'drop', message: parseMessage('drop', stepping.session, args[0]) }),
  },
  {
    names: ['dup'],
    usage: 'm77|I',
    help: 'the message arrives now, and again when it would have',
    run: (stepping, args) =>
      inject(stepping, {
        kind: 'duplicate',
        message: parseMessage('dup', stepping.session, args[0]),
      }),
  },
  {
    names: ['delay'],
    usage: 'm77|I [K]',
    help: 'the message arrives K (10) decisions later',
    run: (stepping, args) => {
      const message = parseMessage('delay', stepping.session, args[0]);
      const by = parseNumber('delay', args, 1, 'a number of decisions, at least 1', 10);
      if (by === 0) rejectArgument('delay', '0', 'a number of decisions, at least 1');
      inject(stepping, { kind: 'delay', message, by });
    },
  },
  {
    names: ['crash'],
    usage: 'n2 [W]',
    help: 'the server crashes; W (0) of its unfinished writes reach the disk',
    run: (stepping, args) => {
      const node = parseServer('crash', args[0], stepping.session.recording.size);
      const writes = parseNumber('crash', args, 1, 'a number of writes', 0);
      inject(stepping, { kind: 'crash', node, survival: { writes, torn: null } });
    },
  },
  {
    names: ['refuse'],
    usage: 'n2 [REASON]',
    help: `the disk fails the server's unfinished writes: ${DISK_ERRORS.join(' or ')}`,
    run: (stepping, args) => {
      const node = parseServer('refuse', args[0], stepping.session.recording.size);
      const [, given = DISK_ERRORS[0]] = args;
      const reason = DISK_ERRORS.find((each) => each === given);
      if (reason === undefined)
        return rejectArgument('refuse', given, `one of ${DISK_ERRORS.join(', ')}`);
      inject(stepping, { kind: 'choose', decisions: [{ do: 'fail-write', node, reason }] });
    },
  },
  {
    names: ['restart'],
    usage: 'n2',
    help: 'the server, which is down, restarts from its disk',
    run: (stepping, args) => {
      const node = parseServer('restart', args[0], stepping.session.recording.size);
      inject(stepping, { kind: 'restart', node });
    },
  },
  {
    names: ['disconnect'],
    usage: 'n1 n2',
    help: 'the connection between the servers breaks, and its messages in flight are lost',
    run: (stepping, args) => {
      const { size } = stepping.session.recording;
      const node = parseServer('disconnect', args[0], size);
      const other = parseServer('disconnect', args[1], size);
      inject(stepping, { kind: 'disconnect', node, other });
    },
  },
  {
    names: ['propose'],
    usage: 'n2 [TEXT]',
    help: 'a client proposes a command to the server',
    run: (stepping, args) => {
      const node = parseServer('propose', args[0], stepping.session.recording.size);
      inject(stepping, { kind: 'propose', node, command: args.slice(1).join(' ') || 'x' });
    },
  },
  {
    names: ['ask'],
    usage: 'n2 read|transfer n3|reconfigure n1,n2 [n3]',
    help: 'a client reads; or transfers leadership to n3; or makes n1 and n2 voters and n3 a learner',
    run: (stepping, args) => {
      const { size, events } = stepping.session.recording;
      const node = parseServer('ask', args[0], size);
      // The event count makes the request id unique in this run.
      inject(stepping, {
        kind: 'ask',
        node,
        request: parseRequest(args, size, `asked.${events.length}`),
      });
    },
  },
  {
    names: ['part', 'partition'],
    usage: 'n1,n2 [K]',
    help: 'no message crosses between these servers and the others, for K decisions or until the recovery',
    run: (stepping, args) => {
      const { size } = stepping.session.recording;
      const side = (args[0] ?? '').split(',').map((each) => parseServer('part', each, size));
      const length =
        args[1] === undefined ? null : parseNumber('part', args, 1, 'a number of decisions');
      inject(stepping, { kind: 'partition', side, for: length });
    },
  },
  {
    names: ['cut'],
    usage: '',
    help: 'end the run here, without a verdict; continue with pick, crash, propose',
    run: (stepping) => inject(stepping, { kind: 'cut' }),
  },
  {
    names: ['br', 'branch'],
    usage: '[N]',
    help: 'list the branches, or go to branch N; 0 is the run itself',
    run: (stepping, args) => {
      const { session, io } = stepping;
      if (args.length > 0) {
        const count = session.lines.length;
        const expected = `a branch from 0 to ${count - 1}`;
        const number = parseNumber('br', args, 0, expected);
        if (number >= count) rejectArgument('br', String(number), expected);
        session.switchTo(number);
        stepping.showMove(-1);
        return;
      }
      for (const { number, origin, recording } of session.lines) {
        const mark = number === session.line.number ? '=> ' : '   ';
        const text = origin === null ? 'the run itself' : describeOrigin(session, origin);
        const verdict = recording.violation?.property ?? describeVerdict(recording.result);
        io.out(`${mark}${number}  ${text} (${recording.length} events, ${verdict})`);
      }
    },
  },
  {
    names: ['save'],
    usage: 'FILE',
    help: 'write this run (or branch) as a schedule file for replay, shrink and save',
    run: ({ session, io }, args) => {
      const [path] = args;
      if (path === undefined) rejectArgument('save', 'nothing', 'the name of a file');
      io.out(`written to ${io.save(session.recording, path)}`);
    },
  },
  {
    names: ['export'],
    usage: 'FORMAT [FILE]',
    help: 'write this run (or branch) for another tool',
    run: ({ session, io }, args) => {
      const [format, path] = args;
      if (format === undefined || !io.exportFormats.includes(format)) {
        const found = format === undefined ? 'nothing' : `'${format}'`;
        rejectArgument('export', found, `one of ${io.exportFormats.join(', ')}`);
      }
      io.out(`written to ${io.export(session.recording, format, path)}`);
    },
  },
];

/** Parses `n2 read`, `n2 transfer n3`, `n2 reconfigure n1,n2 n3`. Throws RaftSimError E_USAGE. */
function parseRequest(args: readonly string[], size: number, id: RequestId): PeerRequest {
  const [, type, first, second] = args;
  const listed = (text: string): PeerId[] =>
    text.split(',').map((each) => parseServer('ask', each, size));
  switch (type) {
    case 'read':
      return { type, id };
    case 'transfer':
      return { type, to: parseServer('ask', first, size) };
    case 'reconfigure': {
      const learners = second === undefined ? [] : listed(second);
      return { type, id, voters: listed(first ?? ''), learners };
    }
    default:
      return rejectArgument('ask', type ?? 'nothing', 'read, transfer or reconfigure');
  }
}
