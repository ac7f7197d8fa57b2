/**
 * The command-line stepper: it executes commands on a session and prints lines. The host supplies
 * the terminal through {@link StepperIo}.
 */
import { unseenIn } from '../../record/format/unseen.ts';
import type { PeerMessage } from '../../contract/peer.ts';
import { SERVER_FIELDS } from '../../record/paths.ts';
import { describePosition, type Session } from '../session.ts';
import { findCommand, parseField, truncateLine, type StepperIo, type Stepping } from './command.ts';
import { eventLine, headLine } from './event-line.ts';
import { ALL_COMMANDS } from './help.ts';
import { printLogs, printConflict } from './inspecting.ts';
import { shownAt } from '../../record/shown/server.ts';
import { show } from '../../record/shown/values.ts';

/** After a longer move, only this many of the last events are printed. */
const MOVE_SHOWN = 12;

export class Stepper<S, M extends PeerMessage> implements Stepping<S, M> {
  readonly session: Session<S, M>;
  readonly io: StepperIo<S, M>;
  watched: readonly string[] = [];
  /** Whether the user has quit. */
  ended = false;

  constructor(session: Session<S, M>, io: StepperIo<S, M>) {
    this.session = session;
    this.io = io;
  }

  /** The prompt: `before #812>`, with the branch if the session is on one. */
  get prompt(): string {
    const { line, position, recording } = this.session;
    const branch = line.number === 0 ? '' : `branch ${line.number} `;
    return `${branch}${describePosition(recording, position)}> `;
  }

  /** Executes a line. Throws RaftSimError E_USAGE if the command is unknown or incomplete. */
  execute(text: string): void {
    // A key in quotes, as in `n1.state."a b"`, may contain spaces.
    const [name, ...args] = text.match(/(?:\."(?:[^"\\]|\\.)*"|\S)+/g) ?? [];
    if (name === undefined || name.startsWith('#')) return;
    findCommand(ALL_COMMANDS, name).run(this, args);
  }

  /** Returns the completions for a line, and the word that they complete. */
  complete(text: string): [string[], string] {
    const words = text.trimStart().split(/\s+/);
    const last = words.at(-1) ?? '';
    const all = words.length <= 1 ? ALL_COMMANDS.flatMap(({ names }) => names) : this.words();
    const fitting = all.filter((each) => each.startsWith(last));
    return [fitting, last];
  }

  private words(): string[] {
    const { recording } = this.session;
    const servers = Array.from({ length: recording.size }, (_, i) => `n${i + 1}`);
    const fields = SERVER_FIELDS.flatMap((field) => servers.map((server) => `${server}.${field}`));
    return [...servers, ...fields, ...recording.peer.messageKinds, ...this.io.exportFormats];
  }

  /** Prints the introduction above the first prompt. */
  begin(): void {
    const { recording } = this.session;
    const { violation, violationAt, schedule, size, length } = recording;
    this.io.out(`${schedule.scenario}: ${size} servers, ${length} events`, 'bold');
    if (violation !== null) {
      this.io.out(
        `VIOLATION of ${violation.property} ${violationAt < length ? `in #${violationAt}` : 'at the end'}: ${violation.message}`,
        'red',
      );
      printConflict(this);
    }
    this.io.out("'=>' marks the event that comes next. 'help' lists the commands.");
    this.io.out(`   ${headLine(recording, this.io.width)}`.trimEnd(), 'dim');
    this.showMove(-1);
  }

  /**
   * Prints the events covered by a move from position `from` (none if -1), the watched fields, and
   * the next event.
   */
  showMove(from: number): void {
    const { session, io } = this;
    const { recording, position } = session;
    if (from >= 0 && position > from)
      this.showRange(Math.max(from, position - MOVE_SHOWN), position);
    else if (from >= 0 && position < from)
      io.out(`   back to ${describePosition(recording, position)}`, 'dim');
    for (const field of this.watched) {
      const { node, path } = parseField('watch', field, recording.size);
      const value = shownAt(recording, node, position, path);
      io.out(`   ${field}: ${value === undefined ? 'nothing' : show(value)}`, 'cyan');
    }
    this.showNext();
  }

  private showRange(from: number, to: number): void {
    const { recording } = this.session;
    const skipped = from > 0 && to - from === MOVE_SHOWN;
    if (skipped) this.io.out('   ...', 'dim');
    const { events: unseen } = unseenIn(recording);
    for (let number = from; number < to; number++)
      if (!unseen.has(number)) this.showEvent('   ', number);
    if (to === recording.length) this.io.out('   the run ends here', 'dim');
  }

  private showNext(): void {
    const { session, io } = this;
    const { recording, position } = session;
    const { length, violation, violationAt } = recording;
    if (position < length) this.showEvent('=> ', position);
    else if (violation !== null && violationAt === length) {
      io.out(`=> VIOLATION of ${violation.property}: ${violation.message}`, 'red');
    }
  }

  private showEvent(mark: string, number: number): void {
    const { recording } = this.session;
    const line = mark + eventLine(recording, number, this.io.width);
    // The next event is never truncated.
    const isNext = number === this.session.position;
    const isViolation = number === recording.violationAt;
    this.io.out(isNext ? line : truncateLine(line, this.io.width), isViolation ? 'red' : undefined);
    // The next event shows its log lines only if the run ends with it.
    if (!isNext || isViolation) printLogs(this.io, recording.events[number]!);
    if (isViolation) {
      const { property, message } = recording.violation!;
      this.io.out(`   VIOLATION of ${property}: ${message}`, 'red');
    }
  }
}
