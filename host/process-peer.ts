/**
 * A Raft in any language, as a peer: each server is a process that reads lines of JSON and answers each with a line. It acts on
 * nothing else, so a run can be repeated. To go back, the world tells another process the same lines again.
 */
import { basename } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Effect, Peer, PeerMessage } from '../contract/index.ts';
import { inputLine, startLine } from './process/lines.ts';
import { Programs } from './process/programs.ts';
import { Server } from './process/server.ts';
import { argumentsOf } from '../lib/arguments.ts';

/** What a peer in JavaScript may say of itself and its messages, for more rules, better coverage and clearer reports. */
type Traits<M extends PeerMessage> = Pick<
  Peer<Server, M>,
  'kinds' | 'kind' | 'timer' | 'claims' | 'describe' | 'rules'
>;

export interface ProcessOptions<M extends PeerMessage = PeerMessage> extends Traits<M> {
  /** The program and its arguments: `['python3', 'raft.py']`. */
  readonly command: readonly string[];
  /** Where it runs. Default: the current folder. */
  readonly directory?: string | URL;
  /** Environment variables, besides those that there are. */
  readonly env?: Readonly<Record<string, string>>;
  /** For reports and files. Default: the last word of the command, without folder and ending. */
  readonly name?: string;
  /**
   * The program forgets everything when it reads another `init`, so that one process can serve many runs, which saves most of
   * the time. Default: each start of a server is a new process.
   */
  readonly startsOver?: boolean;
  /** Seconds that an answer may take; the first one has 30 at least. A program that takes longer is killed. Default: 10. */
  readonly patienceS?: number;
}

/**
 * Throws RaftSimError E_USAGE if the command does not start.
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
  // Python would order its sets differently in each process.
  const variables = { ...process.env, PYTHONHASHSEED: '0', ...env };
  const programs = new Programs({ command, cwd, env: variables, patienceS }, startsOver);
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
