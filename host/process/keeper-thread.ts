/**
 * The thread that keeps the processes of this thread's guests. It starts and ends them, collects what they write to stderr, and
 * kills one that does not answer: the thread that waits for the answer can do none of that.
 *
 * Plain JavaScript, as it runs without any loader.
 */
export const KEEPER = `
const { workerData: { port, shared } } = require('node:worker_threads');
const { spawn } = require('node:child_process');

const TICK_MS = 250;
const STDERR_HEAD = 4000;
const STDERR_TAIL = 60000;
const programs = new Map();

// Whatever becomes of this process, kill -9 included, the end of its input tells this shell to kill what is left.
const heir = spawn('/bin/sh', ['-c',
  'while read -r now; do all=$now; done; [ -z "$all" ] || kill -s KILL -- $all'
], { stdio: ['pipe', 'ignore', 'ignore'], detached: true });
heir.on('error', () => {});
heir.stdin.on('error', () => {});

function bequeath() {
  heir.stdin.write([...programs.keys()].map((pid) => -pid).join(' ') + '\\n');
}

function say(message) {
  port.postMessage(message);
  Atomics.add(shared, 0, 1);
  Atomics.notify(shared, 0);
}

// With all that it has started: each is the leader of a group.
function kill(pid) {
  try { process.kill(-pid, 'SIGKILL'); } catch {}
}

function start({ command: [file, ...args], cwd, env, stdin, stdout }) {
  // A group of its own also keeps the terminal's Ctrl-C from it, which is meant for the simulator.
  const child = spawn(file, args, { cwd, env, stdio: [stdin, stdout, 'pipe'], detached: true });
  if (child.pid === undefined) {
    child.on('error', ({ code, message }) => say({ refused: code ?? message }));
    return;
  }
  const { pid } = child;
  const program = { stderr: '', isLate: false, end: null, isMourned: false, isStopped: false };
  programs.set(pid, program);
  bequeath();
  child.stderr.setEncoding('utf8').on('data', (text) => {
    const all = program.stderr + text;
    const isLong = all.length > STDERR_HEAD + STDERR_TAIL;
    program.stderr = isLong ? all.slice(0, STDERR_HEAD) + all.slice(-STDERR_TAIL) : all;
  });
  child.on('exit', () => kill(pid));
  child.on('close', (code, signal) => {
    program.end = { code, signal, isLate: program.isLate, stderr: program.stderr };
    if (program.isMourned) bury(pid);
    else if (program.isStopped) forget(pid);
  });
  say({ pid });
}

function forget(pid) {
  programs.delete(pid);
  bequeath();
}

// Says how it ended, as soon as it has.
function bury(pid) {
  const program = programs.get(pid);
  program.isMourned = true;
  if (program.end === null) {
    // It has closed its output, and may live on.
    setTimeout(kill, 2 * TICK_MS, pid);
    return;
  }
  say(program.end);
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
  else if ('bury' in message) bury(message.bury);
  else stop(message.stop);
});

// Ticks are counted, not seconds: a machine that slept has not been waiting.
let lastAsk = 0;
let ticks = 0;
setInterval(() => {
  const asked = Atomics.load(shared, 1);
  const ask = Atomics.load(shared, 2);
  ticks = ask === lastAsk ? ticks + 1 : 0;
  lastAsk = ask;
  const program = programs.get(asked);
  if (program === undefined || program.isLate || ticks * TICK_MS < Atomics.load(shared, 3) * 1000) return;
  program.isLate = true;
  kill(asked);
}, TICK_MS);
`;
