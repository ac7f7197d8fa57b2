/**
 * Supervises guest processes from a second thread. That thread starts and stops them, collects
 * their stderr, and kills one that times out. The simulator's thread can do none of this, because
 * it blocks while it waits for an answer.
 */
import {
  MessageChannel,
  receiveMessageOnPort,
  Worker,
  type MessagePort,
} from 'node:worker_threads';

export interface Start {
  readonly command: readonly string[];
  readonly cwd: string;
  readonly env: Readonly<Record<string, string | undefined>>;
  /** File descriptors. */
  readonly stdin: number;
  readonly stdout: number;
}

/** How a process ended. */
export interface ExitStatus {
  readonly code: number | null;
  readonly signal: string | null;
  /** It was killed because it did not answer. */
  readonly isLate: boolean;
  /** The beginning and the end of its error output. */
  readonly stderr: string;
}

/** Indices into the memory that both threads share. */
const REPLY_COUNT = 0;
const AWAITED_PID = 1;
const REQUEST_COUNT = 2;
const TIMEOUT_S = 3;

class Supervisor {
  readonly #shared = new Int32Array(new SharedArrayBuffer(16));
  readonly #port: MessagePort;

  constructor() {
    const { port1, port2 } = new MessageChannel();
    this.#port = port1;
    const workerData = { port: port2, shared: this.#shared };
    const thread = new Worker(THREAD_SOURCE, {
      eval: true,
      workerData,
      transferList: [port2],
      execArgv: [],
    });
    thread.unref();
  }

  /** Returns the ID of the new process, or an error code such as `ENOENT`. */
  start(start: Start): { readonly pid: number } | { readonly refused: string } {
    this.#send({ start });
    return this.#receive() as { readonly pid: number } | { readonly refused: string };
  }

  /** Waits for a process that has closed its output, and returns how it ended. */
  wait(pid: number): ExitStatus {
    this.#send({ wait: pid });
    return this.#receive() as ExitStatus;
  }

  /** Kills a process that is no longer needed. */
  stop(pid: number): void {
    this.#send({ stop: pid });
  }

  /** Starts the timeout of an answer. The process is killed after `patienceS` seconds. */
  startTimeout(pid: number, patienceS: number): void {
    Atomics.store(this.#shared, TIMEOUT_S, patienceS);
    Atomics.add(this.#shared, REQUEST_COUNT, 1);
    Atomics.store(this.#shared, AWAITED_PID, pid);
  }

  stopTimeout(): void {
    Atomics.store(this.#shared, AWAITED_PID, 0);
  }

  #send(message: object): void {
    // oxlint-disable-next-line unicorn/require-post-message-target-origin -- this is no window
    this.#port.postMessage(message);
  }

  #receive(): unknown {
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
const { workerData: { port, shared } } = require('node:worker_threads');
const { spawn } = require('node:child_process');

const TICK_MS = 250;
const STDERR_HEAD = 4000;
const STDERR_TAIL = 60000;
const programs = new Map();

// However this process ends, even by SIGKILL, the shell sees EOF and kills the remaining guests.
const reaper = spawn('/bin/sh', ['-c',
  'while read -r now; do all=$now; done; [ -z "$all" ] || kill -s KILL -- $all'
], { stdio: ['pipe', 'ignore', 'ignore'], detached: true });
reaper.on('error', () => {});
reaper.stdin.on('error', () => {});

function updateReaper() {
  reaper.stdin.write([...programs.keys()].map((pid) => -pid).join(' ') + '\\n');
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

function start({ command: [file, ...args], cwd, env, stdin, stdout }) {
  // A separate group also shields the guest from a Ctrl-C meant for the simulator.
  const child = spawn(file, args, { cwd, env, stdio: [stdin, stdout, 'pipe'], detached: true });
  if (child.pid === undefined) {
    child.on('error', ({ code, message }) => reply({ refused: code ?? message }));
    return;
  }
  const { pid } = child;
  const program = { stderr: '', isLate: false, end: null, isAwaited: false, isStopped: false };
  programs.set(pid, program);
  updateReaper();
  child.stderr.setEncoding('utf8').on('data', (text) => {
    const all = program.stderr + text;
    const isLong = all.length > STDERR_HEAD + STDERR_TAIL;
    program.stderr = isLong ? all.slice(0, STDERR_HEAD) + all.slice(-STDERR_TAIL) : all;
  });
  child.on('exit', () => kill(pid));
  child.on('close', (code, signal) => {
    program.end = { code, signal, isLate: program.isLate, stderr: program.stderr };
    if (program.isAwaited) wait(pid);
    else if (program.isStopped) forget(pid);
  });
  reply({ pid });
}

function forget(pid) {
  programs.delete(pid);
  updateReaper();
}

// Replies with the exit status once the process has ended.
function wait(pid) {
  const program = programs.get(pid);
  program.isAwaited = true;
  if (program.end === null) {
    // It closed its output, but may still be running.
    setTimeout(kill, 2 * TICK_MS, pid);
    return;
  }
  reply(program.end);
  forget(pid);
}

function stop(pid) {
  const program = programs.get(pid);
  program.isStopped = true;
  if (program.end === null) kill(pid);
  else forget(pid);
}

port.on('message', (message) => {
  if ('start' in message) start(message.start);
  else if ('wait' in message) wait(message.wait);
  else stop(message.stop);
});

// Count ticks rather than seconds, so that time spent suspended does not cause a timeout.
let lastRequest = 0;
let ticks = 0;
setInterval(() => {
  const pid = Atomics.load(shared, 1);
  const request = Atomics.load(shared, 2);
  ticks = request === lastRequest ? ticks + 1 : 0;
  lastRequest = request;
  const program = programs.get(pid);
  if (program === undefined || program.isLate || ticks * TICK_MS < Atomics.load(shared, 3) * 1000) return;
  program.isLate = true;
  kill(pid);
}, TICK_MS);
`;
