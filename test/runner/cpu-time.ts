/** Measures the CPU time of a process that runs tests. */
import { readFileSync } from 'node:fs';

/** Linux counts in ticks of this length. */
const TICK_MS = 10;

/** Includes all threads. On Linux it also includes the children that have ended and were waited for. */
export function cpuMs(): number {
  const { user, system } = process.cpuUsage();
  const ownMs = (user + system) / 1_000;
  if (process.platform !== 'linux') return ownMs;
  // The fields after the command's name begin with the third. The 16th and 17th are the children's times.
  const fields = readFileSync('/proc/self/stat', 'utf8').split(') ').at(-1)!.split(' ');
  return ownMs + TICK_MS * (Number(fields[13]) + Number(fields[14]));
}
