/**
 * Supervises guest processes from a second thread. That thread starts and stops them, and kills
 * one that times out. The simulator's thread can do none of this, because it blocks while it waits
 * for an answer. A step costs the second thread nothing: it only polls a few shared numbers.
 */
import {
  BroadcastChannel,
  MessageChannel,
  receiveMessageOnPort,
  threadId,
  Worker,
  type MessagePort,
} from 'node:worker_threads';
import { bindingState, onUnbind, programWaitTicks } from '../../lib/node/program-waits.ts';
import { BINDING_SOURCE, kernelThreadId } from './cpu-binding.ts';

export interface Start {
  readonly command: readonly string[];
  readonly cwd: string;
  readonly env: Readonly<Record<string, string | undefined>>;
  /** File descriptors. */
  readonly stdin: number;
  readonly stdout: number;
  readonly stderr: number;
  /** The size of the file `stderr`, in bytes, beyond which the process is killed. */
  readonly maxStderr: number;
}

/** How a process ended. */
export interface ExitStatus {
  readonly code: number | null;
  readonly signal: string | null;
  /** The limit that it exceeded, if it was killed instead of answering. */
  readonly killedFor: 'time' | 'stderr' | null;
}

/** Indices into the memory that both threads share. */
const REPLY_COUNT = 0;
const AWAITED_PID = 1;
const REQUEST_COUNT = 2;
const TIMEOUT_MS = 3;
const MAX_INT32 = 2 ** 31 - 1;

/** The channel that names each thread about to be terminated. The main thread stands for all. */
const TERMINATING = 'raft-sim: terminating thread';

class Supervisor {
  readonly #shared = new Int32Array(new SharedArrayBuffer(16));
  readonly #port: MessagePort;
  /** The processes that have been neither stopped nor waited for. */
  readonly #running = new Set<number>();
  #hasExited = false;

  constructor() {
    const { port1, port2 } = new MessageChannel();
    this.#port = port1;
    const workerData = {
      port: port2,
      shared: this.#shared,
      owner: threadId,
      programWaitTicks,
      bindingState,
      ownerThread: kernelThreadId(),
    };
    const thread = new Worker(THREAD_SOURCE, {
      eval: true,
      workerData,
      transferList: [port2],
      execArgv: [],
    });
    thread.unref();
    onUnbind(() => {
      this.#send({ unbind: true });
      this.#receive();
    });
    // The reaper acts only after this process has ended, which a caller could observe.
    process.once('exit', () => this.#killAll());
  }

  /** Returns the ID of the new process, or an error code such as `ENOENT`. */
  start(start: Start): { readonly pid: number } | { readonly refused: string } {
    this.#send({ start });
    const started = this.#receive() as { readonly pid: number } | { readonly refused: string };
    if ('pid' in started) this.#running.add(started.pid);
    return started;
  }

  /** Waits for a process that has closed its output, and returns how it ended. */
  wait(pid: number): ExitStatus {
    this.#running.delete(pid);
    this.#send({ wait: pid });
    return this.#receive() as ExitStatus;
  }

  /** Kills a process that is no longer needed. */
  stop(pid: number): void {
    this.#running.delete(pid);
    this.#send({ stop: pid });
  }

  /** Starts the timeout of an answer. The process is killed after `timeoutMs`. */
  startTimeout(pid: number, timeoutMs: number): void {
    // Plain stores suffice, and cost less than atomic ones: this is the only writer, and the other
    // thread acts only on values that have not changed for a whole interval.
    const shared = this.#shared;
    shared[TIMEOUT_MS] = Math.min(timeoutMs, MAX_INT32);
    shared[REQUEST_COUNT]!++;
    shared[AWAITED_PID] = pid;
  }

  stopTimeout(): void {
    this.#shared[AWAITED_PID] = 0;
  }

  /** Kills all processes, and waits until they have ended. */
  #killAll(): void {
    this.#hasExited = true;
    const channel = new BroadcastChannel(TERMINATING);
    // oxlint-disable-next-line unicorn/require-post-message-target-origin -- this is no window
    channel.postMessage(threadId);
    channel.close();
    if (this.#running.size === 0) return;
    const replies = Atomics.load(this.#shared, REPLY_COUNT);
    this.#send({ stopAll: true });
    Atomics.wait(this.#shared, REPLY_COUNT, replies, 1_000);
  }

  #send(message: object): void {
    // oxlint-disable-next-line unicorn/require-post-message-target-origin -- this is no window
    this.#port.postMessage(message);
  }

  #receive(): unknown {
    // The thread that would reply may have ended.
    if (this.#hasExited) throw new Error('a program cannot run while Node exits');
    for (;;) {
      const replies = Atomics.load(this.#shared, REPLY_COUNT);
      const received = receiveMessageOnPort(this.#port);
      if (received !== undefined) return received.message;
      Atomics.wait(this.#shared, REPLY_COUNT, replies, 1_000);
    }
  }
}

let supervisor: Supervisor | undefined;

/** Returns this thread's supervisor, starting it on first use. */
export function getSupervisor(): Supervisor {
  return (supervisor ??= new Supervisor());
}

/**
 * The source of the supervisor thread. It is plain JavaScript, because it runs without a loader.
 * The indices into `shared` are the constants at the top of this file.
 */
const THREAD_SOURCE = `
const { workerData: { port, shared, owner, programWaitTicks, bindingState, ownerThread } } = require('node:worker_threads');
const { spawn } = require('node:child_process');
const { fstatSync } = require('node:fs');

const TICK_MS = 250;
const programs = new Map();
let isStoppingAll = false;

${BINDING_SOURCE}
const binding = createBinding(ownerThread, bindingState);
const running = () => [...programs].filter(([, { end }]) => end === null).map(([pid]) => pid);

// However this process ends, even by SIGKILL, the shell sees EOF and kills the remaining guests.
const reaper = spawn('/bin/sh', ['-c',
  'while read -r now; do all=$now; done; [ -z "$all" ] || kill -s KILL -- $all'
], { stdio: ['pipe', 'ignore', 'ignore'], detached: true });
reaper.on('error', () => {});
reaper.stdin.on('error', () => {});

function updateReaper() {
  reaper.stdin.write(running().map((pid) => -pid).join(' ') + '\\n');
}

function reply(message) {
  port.postMessage(message);
  Atomics.add(shared, 0, 1);
  Atomics.notify(shared, 0);
}

// Each guest leads a process group, so this also kills its descendants.
function kill(pid) {
  try { process.kill(-pid, 'SIGKILL'); } catch {}
}

function start({ command: [file, ...args], cwd, env, stdin, stdout, stderr, maxStderr }) {
  // A separate group also shields the guest from a Ctrl-C meant for the simulator.
  let child;
  try {
    child = spawn(file, args, { cwd, env, stdio: [stdin, stdout, stderr], detached: true });
  } catch ({ code, message }) {
    reply({ refused: code ?? message });
    return;
  }
  if (child.pid === undefined) {
    child.on('error', ({ code, message }) => reply({ refused: code ?? message }));
    return;
  }
  const { pid } = child;
  const program = { stderr, maxStderr, killedFor: null, end: null, isAwaited: false, isStopped: false };
  programs.set(pid, program);
  updateReaper();
  child.on('exit', (code, signal) => {
    kill(pid);
    program.end = { code, signal, killedFor: program.killedFor };
    clearTimeout(program.grace);
    updateReaper();
    if (program.isAwaited) wait(pid);
    else if (program.isStopped) programs.delete(pid);
    if (isStoppingAll && programs.size === 0) reply(null);
  });
  reply({ pid });
}

// Replies with the exit status once the process has ended.
function wait(pid) {
  const program = programs.get(pid);
  program.isAwaited = true;
  if (program.end === null) {
    // It closed its output, but may still be running.
    program.grace = setTimeout(kill, 2 * TICK_MS, pid);
    return;
  }
  reply(program.end);
  programs.delete(pid);
}

function stop(pid) {
  const program = programs.get(pid);
  program.isStopped = true;
  if (program.end === null) kill(pid);
  else programs.delete(pid);
}

function stopAll() {
  isStoppingAll = true;
  for (const pid of [...programs.keys()]) stop(pid);
  if (programs.size === 0) reply(null);
}

port.on('message', (message) => {
  if ('start' in message) start(message.start);
  else if ('wait' in message) wait(message.wait);
  else if ('stop' in message) stop(message.stop);
  else if ('unbind' in message) reply(binding.forbid(running()) ?? null);
  else stopAll();
});

// A thread that waits for an answer cannot be terminated until its guest has ended.
new BroadcastChannel('${TERMINATING}').onmessage = ({ data }) => {
  if (data !== owner && data !== 0) return;
  for (const [pid, { end }] of programs) if (end === null) kill(pid);
};

// The other thread may have closed the file since its answer arrived.
function sizeOf(file) {
  try { return fstatSync(file).size; } catch { return 0; }
}

// Count ticks rather than seconds, so that time spent suspended does not cause a timeout.
let lastRequest = 0;
let ticks = 0;
setInterval(() => {
  const pid = Atomics.load(shared, 1);
  const request = Atomics.load(shared, 2);
  ticks = request === lastRequest ? ticks + 1 : 0;
  binding.poll((request - lastRequest) | 0, running());
  lastRequest = request;
  const program = programs.get(pid);
  if (program === undefined || program.end !== null || ticks === 0) return;
  Atomics.add(programWaitTicks, 0, 1);
  if (ticks * TICK_MS >= Atomics.load(shared, 3)) program.killedFor ??= 'time';
  else if (sizeOf(program.stderr) > program.maxStderr) program.killedFor ??= 'stderr';
  if (program.killedFor !== null) kill(pid);
}, TICK_MS);
`;
