/** A server that speaks the line protocol, whether it runs in a process or in WebAssembly. */
import {
  NONE,
  type AnyInput,
  type Durable,
  type Effect,
  type LogView,
  type PeerConfig,
} from '../../contract/index.ts';
import type { PeerView } from '../../contract/view.ts';
import { inputLine, startLine } from './input.ts';
import { Mirror } from './mirror.ts';
import { panicError, ProgramError, shapeError, truncate } from './program-error.ts';
import { reply, type Reply } from './reply.ts';
import { ShapeError } from './shape.ts';
import { isTick, nextTick } from './ticks.ts';

/** The connection to the code of one server. */
export interface Channel {
  /**
   * Sends a line and returns the reply, both without a newline. Throws ProgramError if there is no
   * reply.
   */
  ask(line: string): string;
  /** Returns and clears the program's recent error output. */
  takeOutput(): string;
  /** Stops the program, so that nothing more of its output is taken for a reply. */
  stop(): void;
}

/** What the host does in place of the program. `LineOptions` describes the members. */
export interface Duties {
  readonly ignores: readonly string[];
  readonly ticks: boolean;
  readonly tracksRequests: boolean;
}

const MAX_IDLE_LENGTH = 128;
const MAX_IDLE_REPLIES = 256;

/**
 * Recent replies that at most set timers, by their text. They make up half of the replies of a Raft
 * that ticks, and need not be parsed again.
 */
const idleReplies = new Map<string, Reply>();

const NO_EFFECTS: readonly Effect[] = [];

/** The members are private, so that debuggers show no state but what the program reports. */
export class LineServer<C extends Channel = Channel> {
  readonly #channel: C;
  readonly #mirror: Mirror;
  #sources: Reply['sources'];

  constructor(channel: C, config: PeerConfig) {
    this.#channel = channel;
    this.#mirror = new Mirror(config.peers.length);
  }

  get channel(): C {
    return this.#channel;
  }

  get mirror(): Mirror {
    return this.#mirror;
  }

  get view(): PeerView {
    return this.#mirror.view;
  }

  get log(): LogView {
    return this.#mirror.view.log;
  }

  /** The last index that the service has applied. */
  get lastApplied(): number {
    return this.#mirror.view.lastApplied;
  }

  /** Returns and clears the source notes of the last reply. */
  takeSources(): NonNullable<Reply['sources']> {
    const sources = this.#sources ?? [];
    this.#sources = undefined;
    return sources;
  }

  /** Sends the `init` line and returns the effects. Throws ProgramError as {@link step} does. */
  start(config: PeerConfig, durable: Durable, duties: Duties): readonly Effect[] {
    const mirror = this.#mirror;
    mirror.start(durable);
    const effects = this.#tell(config, null, startLine(config, durable), duties);
    return duties.tracksRequests ? mirror.requests.settle(config, null, effects, NONE) : effects;
  }

  /**
   * Sends an input, unless the host can handle it or defer it, and returns the effects. Throws
   * ProgramError if there is no valid reply.
   */
  step(config: PeerConfig, input: AnyInput, duties: Duties): readonly Effect[] {
    if (!duties.tracksRequests) return this.#pass(config, input, duties);
    const { requests, view } = this.#mirror;
    const effects = requests.admit(input) ? this.#pass(config, input, duties) : NO_EFFECTS;
    return requests.settle(config, input, effects, view.leader);
  }

  #pass(config: PeerConfig, input: AnyInput, duties: Duties): readonly Effect[] {
    if (input.type === 'applied') this.#mirror.view.lastApplied = input.index;
    if (duties.ignores.includes(input.type)) return NO_EFFECTS;
    const { deferred } = this.#mirror;
    return (
      deferred.defer(input, config.chance!) ??
      this.#tell(config, input, inputLine(config, input, deferred.take()), duties)
    );
  }

  #tell(
    config: PeerConfig,
    input: AnyInput | null,
    line: string,
    { ticks }: Duties,
  ): readonly Effect[] {
    const text = this.#channel.ask(line);
    const known = text.length > MAX_IDLE_LENGTH ? undefined : idleReplies.get(text);
    const read = known ?? this.#read(text, line);
    let { effects = NO_EFFECTS }: { effects?: readonly Effect[] | undefined } = read;
    if (ticks && (input === null || isTick(input))) {
      effects = [nextTick(config, input === null), ...effects];
    }
    this.#mirror.deferred.follow(input, read, effects);
    this.#sources = read.sources;
    const output = config.diagnostics === true ? this.#channel.takeOutput() : '';
    return output === '' ? effects : [...logEffects(output), ...effects];
  }

  #read(text: string, line: string): Reply {
    try {
      const read = reply.read(this.#parse(text, line));
      if (read.panic !== undefined) throw panicError(read, line, this.#channel.takeOutput());
      const { effects = NO_EFFECTS, view } = read;
      this.#mirror.follow(effects);
      if (view !== undefined) this.#mirror.show(view);
      else if (text.length <= MAX_IDLE_LENGTH) this.#remember(text, read);
      return read;
    } catch (error) {
      throw error instanceof ShapeError ? shapeError(error, text, line, this.#stop()) : error;
    }
  }

  #parse(text: string, line: string): unknown {
    try {
      return JSON.parse(text) as unknown;
    } catch {
      const message = `answered with a line that is not JSON: ${truncate(text)}`;
      throw new ProgramError(message, line, this.#stop());
    }
  }

  #remember(text: string, read: Reply): void {
    if (read.effects?.some(({ type }) => type !== 'setTimer') === true) return;
    if (idleReplies.size === MAX_IDLE_REPLIES) idleReplies.clear();
    idleReplies.set(text, read);
  }

  /** Stops the program, and returns its error output. */
  #stop(): string {
    const output = this.#channel.takeOutput();
    this.#channel.stop();
    return output;
  }
}

/** Converts a program's error output to one `log` effect per line. */
export function logEffects(output: string): Extract<Effect, { type: 'log' }>[] {
  return output
    .split(/\r?\n/)
    .filter((text) => text !== '')
    .map((text) => ({ type: 'log', text }));
}
