/**
 * Adapts a Raft in any language to the peer interface. Each server is a process that answers every
 * JSON line with one line and acts on nothing else, so runs are reproducible. To rewind, the
 * simulator replays the lines to another process.
 */
import { basename } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Peer, PeerMessage } from '../contract/index.ts';
import { argumentsOf, type OptionNames } from '../lib/arguments.ts';
import { describeValue, RaftSimError } from '../lib/errors.ts';
import { hostedCode, hostedKeys } from '../lib/hosted-code.ts';
import { linePeer, type LineOptions } from './lines/line-peer.ts';
import { ProgramPool } from './lines/program-pool.ts';
import type { LineServer } from './lines/server.ts';
import { releaseWhenIdle, startIdleTimer } from './process/idle.ts';
import { Patience } from './process/patience.ts';
import { ChildProgram } from './process/program.ts';
import { LINE_OPTION_NAMES } from './options/line-options.ts';

/** Version 1 of the protocol had no lines for these declarations, so each of them implies version 2. */
const IMPLYING_PROTOCOL = [
  'inputs',
  'options',
  'needs',
  'design',
  'ticks',
  'tracksRequests',
] as const;

export interface ProcessOptions<M extends PeerMessage = PeerMessage> extends LineOptions<M> {
  /**
   * The version of the line protocol that the program speaks. It is required, unless `inputs`,
   * `options`, `needs`, `design`, `ticks` or `tracksRequests` is given.
   */
  readonly protocol?: 2;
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
   * Set this, together with `startsOver`, if the program keeps a separate server for each `dest`, and
   * an `init` resets only that one. One process then runs the whole cluster, which is faster.
   */
  readonly multiplexes?: boolean;
  /**
   * The timeout of an answer, in seconds, after which the program is killed. The first answer gets
   * at least 30. `--patience` overrides both. After one timeout, later ones get a tenth, but at least
   * 1. Default: 10.
   */
  readonly patienceS?: number;
}

const OPTION_NAMES: OptionNames<ProcessOptions> = {
  ...LINE_OPTION_NAMES,
  protocol: true,
  command: true,
  directory: true,
  env: true,
  name: true,
  startsOver: true,
  multiplexes: true,
  patienceS: true,
};

/**
 * Creates a peer from a command. Throws RaftSimError E_USAGE if an option is invalid or the command
 * does not start.
 *
 * The processes and their descendants are killed when raft-sim ends, and in a test runner after a few idle
 * seconds. On Linux, a worker thread and its programs may be pinned to one CPU, because waking a second one
 * for each line is slow. `RAFT_SIM_PIN=0` turns that off.
 *
 * @example
 * // peer.ts, for `raft-sim fuzz --peer peer.ts`
 * export default processPeer({ command: ['python3', 'raft.py'], protocol: 2 });
 */
export function processPeer<M extends PeerMessage>(
  options: ProcessOptions<M>,
): Peer<LineServer, M> {
  const check = argumentsOf('processPeer');
  check.known(options, OPTION_NAMES).list('command', options.command);
  checkProtocol(options);
  const {
    command,
    directory = '.',
    env,
    name = basename(command.at(-1) ?? '').replace(/\.[^.]*$/, ''),
    protocol: _,
    startsOver = false,
    multiplexes = false,
    patienceS = 10,
    ...declarations
  } = options;
  check
    .that('command', command, isCommand(command), 'a program and its arguments, as strings')
    .that('multiplexes', multiplexes, startsOver || !multiplexes, 'it only with `startsOver`')
    .that('patienceS', patienceS, patienceS > 0, 'a positive number of seconds');
  const cwd = directory instanceof URL ? fileURLToPath(directory) : directory;
  // Without a fixed hash seed, Python orders its sets differently in each process.
  const variables = { ...process.env, PYTHONHASHSEED: '0', ...env };
  const patience = new Patience(JSON.stringify([command, cwd, env]), patienceS);
  const peer = linePeer('processPeer', { ...declarations, name }, ({ id }) => programs.open(id));
  const programs: ProgramPool = new ProgramPool(
    (pool) => {
      const program = new ChildProgram({ command, cwd, env: variables, patience });
      releaseWhenIdle(pool);
      return program;
    },
    startsOver,
    multiplexes,
  );
  startIdleTimer();
  hostedCode.set(command.join(' '), { command, directory: cwd });
  hostedKeys.set(peer.adapterTraits!, command.join(' '));
  return peer;
}

/** A program for version 1 could misread the lines of version 2, and be accused of what follows. */
function checkProtocol<M extends PeerMessage>(options: ProcessOptions<M>): void {
  const { protocol } = options;
  const isImplied = IMPLYING_PROTOCOL.some((member) => options[member] !== undefined);
  if (protocol === 2 || (protocol === undefined && isImplied)) return;
  const found = describeValue(protocol);
  throw new RaftSimError('E_USAGE', {
    source: 'processPeer',
    path: 'protocol',
    found,
    expected: '2',
    // The conversion is part of the message, because test runners print nothing else.
    message:
      `processPeer needs \`protocol: 2\`, but found ${found}. Version 1 of the line protocol, ` +
      'which was the default, has been removed. To convert a program, remove its own fields from ' +
      'its replies; send null for no `votedFor` or `leader` in `view`, where an omitted member keeps ' +
      'its value; and name the servers of a configuration "n1", not 1 (docs/reference/lines.md).',
  });
}

function isCommand(command: readonly unknown[]): boolean {
  return Boolean(command[0]) && command.every((word) => typeof word === 'string');
}
