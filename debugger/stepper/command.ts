/** The interface of a stepper command, and the parsers for command arguments. */
import type { PeerId, PeerMessage } from '../../contract/peer.ts';
import { didYouMean, RaftSimError } from '../../lib/errors.ts';
import type { ExecutedCode } from '../../lib/executed-code.ts';
import { wrap } from '../../lib/wrap.ts';
import { placeOf, type Path } from '../../record/paths.ts';
import type { Recording } from '../../record/recording.ts';
import type { Locator } from '../../record/source.ts';
import type { Session } from '../session.ts';

/** The output and file operations that the stepper needs from its host. */
export interface StepperIo<S = unknown, M extends PeerMessage = PeerMessage> {
  /**
   * Prints a line. Text from peers and files may contain anything, so the implementation must
   * sanitise it.
   */
  out(line: string, style?: 'bold' | 'dim' | 'red' | 'green' | 'cyan'): void;
  /** Prints source code and its values, which fit on one line, in different colours. @internal */
  outCode?(source: string, values: string): void;
  /** Writes a run as a schedule file; returns the path. Throws RaftSimError. */
  save(recording: Recording<S, M>, path: string): string;
  /** Writes a run in another format; returns the path. Throws RaftSimError. */
  export(recording: Recording<S, M>, format: string, path: string | undefined): string;
  /** Finds the history and the user's lines for `cause`. Default: it shows neither. */
  readonly locate?: Locator | undefined;
  /** Records what the peer's code did in some events, for `code`. @internal */
  recordCode?(
    recording: Recording<S, M>,
    isWanted: (event: number) => boolean,
    limit: number,
  ): ExecutedCode | null;
  readonly exportFormats: readonly string[];
  /** The line width in characters, or Infinity. */
  readonly width: number;
}

/** The state that commands work on. */
export interface Stepping<S = unknown, M extends PeerMessage = PeerMessage> {
  readonly session: Session<S, M>;
  readonly io: StepperIo<S, M>;
  /** Fields printed after every move. */
  watched: readonly string[];
  /** Whether the user has quit. */
  ended: boolean;
  /** Prints the session's position after a move from `from`. */
  showMove(from: number): void;
}

export interface StepperCommand {
  readonly names: readonly string[];
  /** Its arguments, for the help. */
  readonly usage: string;
  /** What it does, in one line. */
  readonly help: string;
  run<S, M extends PeerMessage>(stepping: Stepping<S, M>, args: readonly string[]): void;
}

/** Throws RaftSimError E_USAGE. */
export function rejectArgument(command: string, found: string, expected: string, hint = ''): never {
  throw new RaftSimError('E_USAGE', { source: command, found, expected, hint });
}

/** Truncates a line to `width` at a word boundary. */
export function truncateLine(line: string, width: number): string {
  return line.length <= width ? line : `${wrap(line, width - 2)[0]} …`;
}

/** Parses the integer at `args[at]`, or returns `otherwise` if the argument is missing. */
export function parseNumber(
  command: string,
  args: readonly string[],
  at: number,
  what: string,
  otherwise?: number,
): number {
  const text = args[at];
  if (text === undefined) return otherwise ?? rejectArgument(command, 'nothing', what);
  if (!/^[0-9]{1,9}$/.test(text)) rejectArgument(command, `'${text}'`, what);
  return Number(text);
}

/** Parses a server, written `n2` or `2`. */
export function parseServer(command: string, text: string | undefined, size: number): PeerId {
  const id = Number(/^n?([0-9]{1,2})$/.exec(text ?? '')?.[1]);
  if (id >= 1 && id <= size) return id;
  return rejectArgument(
    command,
    text === undefined ? 'nothing' : `'${text}'`,
    `a server, n1 to n${size}`,
  );
}

/** Parses a field of a server (`n2.log.6`), or a whole server. */
export function parseField(
  command: string,
  text: string | undefined,
  size: number,
): { readonly node: PeerId; readonly path: Path } {
  const [server, ...path] = (text ?? '').split('.');
  const node = parseServer(command, server === '' ? undefined : server, size);
  const place = placeOf(path);
  if ('type' in place) return { node, path };
  const head = [`n${node}`, ...place.below].join('.');
  const expected =
    place.names.length === 0
      ? `${head}, which has no parts`
      : `${head}. and one of ${place.names.join(', ')}`;
  return rejectArgument(
    command,
    `'${text}'`,
    expected,
    didYouMean(path[place.below.length]!, place.names),
  );
}

/** Parses a message: `m77`, or the number of a pending event in which one arrives. */
export function parseMessage(command: string, session: Session, text: string | undefined): number {
  const expected = 'a message, as m77, or the number of one in the list that ls shows';
  const named = /^m([0-9]{1,9})$/.exec(text ?? '')?.[1];
  if (named !== undefined) {
    if (Number(named) < session.recording.messages.length) return Number(named);
    return rejectArgument(
      command,
      `m${named}`,
      `a message, m0 to m${session.recording.messages.length - 1}`,
    );
  }
  if (text === undefined || !/^[0-9]{1,9}$/.test(text)) {
    return rejectArgument(command, text === undefined ? 'nothing' : `'${text}'`, expected);
  }
  const message = session.enabled()[Number(text)]?.message ?? -1;
  return message >= 0
    ? message
    : rejectArgument(command, `'${text}', where no message arrives`, expected);
}

/** Returns the event marked `=>`, or the last event at the end of the run. */
export function currentEvent({ position, recording }: Session): number {
  return Math.min(position, recording.length - 1);
}

/**
 * Like {@link parseMessage}, but defaults to the message that arrives in the current event.
 * If none arrives, it is the first that the event sends.
 */
export function parseMessageOrCurrent(
  command: string,
  session: Session,
  text: string | undefined,
): number {
  if (text !== undefined) return parseMessage(command, session, text);
  const { messages } = session.recording;
  const event = currentEvent(session);
  const arriving = messages.findIndex(({ arrivals }) => arrivals.includes(event));
  const number = arriving >= 0 ? arriving : messages.findIndex(({ sentIn }) => sentIn === event);
  return number >= 0
    ? number
    : rejectArgument(command, `no message in #${event}`, 'a message, as m77');
}

const NO_BREAKPOINTS = "Use 'until PREDICATE' to run to an event; see 'help predicates'.";
const NO_STACK =
  "Use 'code' for the calls of an event, 'past' for the events that led here, or 'why n1.FIELD'.";

/** What to use in place of the commands that users know from gdb. */
const EQUIVALENTS: ReadonlyMap<string, string> = new Map([
  ['break', NO_BREAKPOINTS],
  ['breakpoint', NO_BREAKPOINTS],
  ['bt', NO_STACK],
  ['backtrace', NO_STACK],
  ['where', NO_STACK],
  ['continue', "Use 'violation', 'until PREDICATE' or 'goto end'."],
  ['step', "Use 'next', or 'goto N' for event #N."],
]);

/** Like {@link parseNumber} for the first argument, but also accepts `#812`. */
export function parseEventNumber(
  command: string,
  args: readonly string[],
  expected: string,
  otherwise?: number,
): number {
  const plain = args.map((each) => each.replace(/^#(?=[0-9])/, ''));
  return parseNumber(command, plain, 0, expected, otherwise);
}

/** Finds a command by name. Throws RaftSimError E_USAGE with a suggestion if there is none. */
export function findCommand(commands: readonly StepperCommand[], name: string): StepperCommand {
  const found = commands.find(({ names }) => names.includes(name));
  if (found !== undefined) return found;
  const names = commands.flatMap((each) => each.names);
  throw new RaftSimError('E_USAGE', {
    source: 'command',
    found: `'${name}'`,
    expected: 'a command; help lists them',
    message: `Unknown command '${name}'; 'help' lists the commands.`,
    hint: EQUIVALENTS.get(name) ?? didYouMean(name, names),
  });
}
