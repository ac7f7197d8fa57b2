/** A server that speaks the line protocol, whether it runs in a process or in WebAssembly. */
import type { AnyInput, Durable, Effect, LogView, PeerConfig } from '../../contract/index.ts';
import type { PeerView } from '../../contract/view.ts';
import * as firstVersion from './first-version.ts';
import { inputLine, startLine } from './input.ts';
import { Mirror } from './mirror.ts';
import { panicError, ProgramError, shapeError, truncate } from './program-error.ts';
import { reply, type Reply } from './reply.ts';
import { ShapeError } from './shape.ts';

/** The connection to the code of one server. */
export interface Channel {
  /**
   * Sends a line and returns the reply, both without a newline. Throws ProgramError if there is no
   * reply.
   */
  ask(line: string): string;
  /** The error output during the last `ask`. */
  readonly output: string;
  /** Stops the program, so that nothing more of its output is taken for a reply. */
  stop(): void;
}

export interface Protocol {
  startLine(config: PeerConfig, durable: Durable): string;
  inputLine(config: PeerConfig, input: AnyInput): string;
  /** Converts a parsed reply. Throws ShapeError. */
  readReply(value: unknown): Reply;
}

export const PROTOCOLS: { readonly 1: Protocol; readonly 2: Protocol } = {
  1: firstVersion,
  2: { startLine, inputLine, readReply: reply.read },
};

const NO_EFFECTS: readonly Effect[] = [];

/** The members are private, so that debuggers show no state but what the program reports. */
export class Server<C extends Channel = Channel> {
  readonly #protocol: Protocol;
  readonly #channel: C;
  readonly #mirror: Mirror;

  constructor(protocol: Protocol, channel: C, config: PeerConfig) {
    this.#protocol = protocol;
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

  /** Sends the `init` line and returns the effects. Throws ProgramError as {@link step} does. */
  start(config: PeerConfig, durable: Durable): readonly Effect[] {
    this.#mirror.start(durable);
    return this.#tell(config, this.#protocol.startLine(config, durable));
  }

  /**
   * Sends an input, unless its type is in `ignored`, and returns the effects. Throws ProgramError
   * if there is no valid reply.
   */
  step(config: PeerConfig, input: AnyInput, ignored: readonly string[]): readonly Effect[] {
    if (input.type === 'applied') this.#mirror.view.lastApplied = input.index;
    if (ignored.includes(input.type)) return NO_EFFECTS;
    return this.#tell(config, this.#protocol.inputLine(config, input));
  }

  #tell({ diagnostics }: PeerConfig, line: string): readonly Effect[] {
    const text = this.#channel.ask(line);
    const { output } = this.#channel;
    try {
      const read = this.#protocol.readReply(this.#parse(text, line));
      if (read.panic !== undefined) throw panicError(read, line, output);
      const { effects = NO_EFFECTS, view } = read;
      this.#mirror.follow(effects);
      if (view !== undefined) this.#mirror.show(view);
      return diagnostics === true && output !== '' ? [...logEffects(output), ...effects] : effects;
    } catch (error) {
      if (!(error instanceof ShapeError)) throw error;
      this.#channel.stop();
      throw shapeError(error, text, line, output);
    }
  }

  #parse(text: string, line: string): unknown {
    try {
      return JSON.parse(text) as unknown;
    } catch {
      this.#channel.stop();
      const message = `answered with a line that is not JSON: ${truncate(text)}`;
      throw new ProgramError(message, line, this.#channel.output);
    }
  }
}

/** Converts a program's error output to one `log` effect per line. */
export function logEffects(output: string): Extract<Effect, { type: 'log' }>[] {
  return output
    .split(/\r?\n/)
    .filter((text) => text !== '')
    .map((text) => ({ type: 'log', text }));
}
