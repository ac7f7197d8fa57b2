/**
 * Adapts a Raft in any language to the peer interface. Each server is a process that answers every
 * JSON line with one line and acts on nothing else, so runs are reproducible. To rewind, the
 * simulator replays the lines to another process.
 */
import { basename } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Effect, Peer, PeerMessage } from '../contract/index.ts';
import { inputLine, startLine } from './process/protocol.ts';
import { ProgramPool, Server } from './process/server.ts';
import { argumentsOf } from '../lib/arguments.ts';

/** Optional peer metadata that enables more invariants, better coverage and clearer reports. */
type Traits<M extends PeerMessage> = Pick<
  Peer<Server, M>,
  'kinds' | 'kind' | 'timer' | 'claims' | 'describe' | 'rules'
>;

export interface ProcessOptions<M extends PeerMessage = PeerMessage> extends Traits<M> {
  /** The program and its arguments: `['python3', 'raft.py']`. */
  readonly command: readonly string[];
  /** The working directory. Default: the current directory. */
  readonly directory?: string | URL;
  /** Environment variables in addition to the inherited ones. */
  readonly env?: Readonly<Record<string, string>>;
  /**
   * The peer's name in reports and files. Default: the last word of the command, without its
   * directory and extension.
   */
  readonly name?: string;
  /**
   * Set this if the program resets all its state on every `init`. One process can then serve many
   * runs, which saves most of the time. By default, each server start spawns a process.
   */
  readonly startsOver?: boolean;
  /**
   * The timeout of an answer, in seconds, after which the program is killed. The first answer gets
   * at least 30. Default: 10.
   */
  readonly patienceS?: number;
}

/**
 * Creates a peer from a command. Throws RaftSimError E_USAGE if the command does not start.
 *
 * @example
 * // peer.ts, for `raft-sim fuzz --peer peer.ts`
 * export default processPeer({ command: ['python3', 'raft.py'] });
 */
export function processPeer<M extends PeerMessage>(options: ProcessOptions<M>): Peer<Server, M> {
  argumentsOf('processPeer').object('options', options).list('command', options.command);
  const {
    command,
    directory = '.',
    env,
    name,
    startsOver = false,
    patienceS = 10,
    ...traits
  } = options;
  const cwd = directory instanceof URL ? fileURLToPath(directory) : directory;
  // Without a fixed hash seed, Python orders its sets differently in each process.
  const variables = { ...process.env, PYTHONHASHSEED: '0', ...env };
  const programs = new ProgramPool({ command, cwd, env: variables, patienceS }, startsOver);
  return {
    ...traits,
    name: name ?? basename(command.at(-1) ?? '').replace(/\.[^.]*$/, ''),
    states: 'mutable',
    needs: ['chance'],
    init(config, durable) {
      const state = new Server(config.id, programs);
      state.load(durable);
      programs.begin(config.id, state);
      return { state, effects: state.tell(startLine(config, durable)) as Effect<M>[] };
    },
    step(config, state, input) {
      if (input.type === 'applied') state.lastApplied = input.index;
      return { state, effects: state.tell(inputLine(config, input)) as Effect<M>[] };
    },
    view: (state) => state.view,
  };
}
