/**
 * Keeps a simulator thread and its programs on one CPU. They take turns, so a second CPU adds
 * nothing, but waking an idle one for every line costs as much as all other work together.
 *
 * The supervisor's thread decides, and is never bound itself. It binds only while lines flow and a CPU
 * is idle, and chooses the CPU that the kernel has chosen. If anything else then competes for that
 * CPU, such as another campaign, it lets go and waits for a random, growing time. Campaigns therefore
 * need no coordination. It needs Linux and `taskset`, and `RAFT_SIM_PIN=0` turns it off.
 */
import { readlinkSync } from 'node:fs';
import { BINDING } from '../../lib/node/program-waits.ts';

/** Returns the kernel's ID of the calling thread, or null if the system does not show it. */
export function kernelThreadId(): number | null {
  try {
    const [pid, , thread] = readlinkSync('/proc/thread-self').split('/').map(Number);
    // In some containers, /proc belongs to another namespace.
    return pid === process.pid ? thread! : null;
  } catch {
    return null;
  }
}

/**
 * Defines `createBinding(thread, state)` for the supervisor's thread, in plain JavaScript. `state` is
 * the owner's `bindingState`. Call `poll` four times a second, with the number of lines since the
 * last call and the IDs of the running programs.
 */
export const BINDING_SOURCE = `
function createBinding(thread, state) {
  const { spawnSync } = require('node:child_process');
  const { readFileSync } = require('node:fs');
  const MIN_LINES = 200;
  // Both are shares of one CPU.
  const MIN_IDLE = 0.5;
  const MIN_USED = 0.6;
  const MAX_PAUSE_POLLS = 64;
  // The kernel counts CPU time in hundredths of a second.
  const JIFFY_MS = 10;

  function read(path) {
    try { return readFileSync(path, 'utf8'); } catch { return ''; }
  }
  // The fields after the name, which may contain spaces: 11 and 12 are CPU times, and 36 is the CPU.
  const statOf = (path) => read(path + '/stat').replace(/^.*\\) /s, '').split(' ').map(Number);
  const owner = '/proc/self/task/' + thread;
  const allowed = /Cpus_allowed_list:\\s*(\\S+)/.exec(read('/proc/thread-self/status'))?.[1] ?? '';
  const cpus = allowed.split(',').flatMap((range) => {
    const [first, last = first] = range.split('-').map(Number);
    return Array.from({ length: last - first + 1 }, (_, at) => first + at);
  });
  let isEnabled = thread !== null && cpus.length > 1 && process.env.RAFT_SIM_PIN !== '0';
  let cpu = null;
  let bound = [];
  let last = null;
  let pause = 1;
  let pausedFor = 0;

  function sample(pids) {
    let idle = 0;
    for (const [, id, times] of read('/proc/stat').matchAll(/^cpu(\\d+) (.*)$/gm)) {
      if (cpus.includes(Number(id))) idle += Number(times.split(' ')[3]);
    }
    const stats = [owner, ...pids.map((pid) => '/proc/' + pid)].map(statOf);
    const used = stats.reduce((sum, stat) => sum + (stat[11] + stat[12] || 0), 0);
    return { ms: performance.now(), idle, used, cpu: stats[0][36], pids: pids.join() };
  }

  const taskset = (...args) => spawnSync('taskset', args.map(String), { stdio: 'ignore' }).status === 0;

  function release(pids, next) {
    if (cpu !== null) {
      taskset('-pc', allowed, thread);
      for (const pid of bound) if (pids.includes(pid)) taskset('-apc', allowed, pid);
    }
    [cpu, bound] = [null, []];
    Atomics.store(state, 0, next);
  }

  function poll(lines, pids) {
    const before = last;
    const isBusy = isEnabled && lines >= MIN_LINES && Atomics.load(state, 0) !== ${BINDING.forbidden};
    last = isBusy ? sample(pids) : null;
    if (!isBusy && cpu !== null) release(pids, ${BINDING.allowed});
    if (last === null || before === null) return;
    const share = (name) => ((last[name] - before[name]) * JIFFY_MS) / (last.ms - before.ms);
    if (cpu === null) {
      if (pausedFor-- > 0 || !(share('idle') >= MIN_IDLE) || !cpus.includes(last.cpu)) return;
      if (Atomics.compareExchange(state, 0, ${BINDING.allowed}, ${BINDING.bound}) !== ${BINDING.allowed}) return;
      isEnabled = taskset('-pc', last.cpu, thread);
      if (!isEnabled) return release(pids, ${BINDING.allowed});
      cpu = last.cpu;
    } else if (before.pids === last.pids && share('used') < MIN_USED) {
      pause = Math.min(2 * pause, MAX_PAUSE_POLLS);
      pausedFor = Math.random() * pause;
      return release(pids, ${BINDING.allowed});
    } else if (pause > 1) {
      pause--;
    }
    for (const pid of pids) if (!bound.includes(pid)) taskset('-apc', cpu, pid);
    bound = pids;
  }

  return { poll, forbid: (pids) => release(pids, ${BINDING.forbidden}) };
}
`;
