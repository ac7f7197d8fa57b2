/** Reads processes from /proc, for tests and benchmarks on Linux. */
import { readdirSync, readFileSync } from 'node:fs';

const TICKS_PER_S = 100;
const PAGES_PER_MB = 256;

export interface ProcessStatus {
  readonly pid: number;
  readonly parent: number;
  /** False for a zombie. */
  readonly isRunning: boolean;
  /** Its own CPU time, and that of its children that have ended. */
  readonly ownS: number;
  readonly childrenS: number;
  readonly residentMb: number;
}

/** Returns null if there is no such process. */
export function statusOf(pid: number): ProcessStatus | null {
  try {
    const fields = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ').at(-1)!.split(' ');
    const seconds = (at: number): number =>
      (Number(fields[at]) + Number(fields[at + 1])) / TICKS_PER_S;
    const [parent, residentMb] = [Number(fields[1]), Number(fields[21]) / PAGES_PER_MB];
    return {
      pid,
      parent,
      isRunning: fields[0] !== 'Z',
      ownS: seconds(11),
      childrenS: seconds(13),
      residentMb,
    };
  } catch {
    return null;
  }
}

/** The process `root` and its descendants, without those that `isLeftOut` and their descendants. */
export function processTree(
  root: number,
  isLeftOut: (each: ProcessStatus) => boolean = () => false,
): ProcessStatus[] {
  const all = readdirSync('/proc').flatMap(
    (name) => (/^\d+$/.test(name) && statusOf(Number(name))) || [],
  );
  const tree = all.filter(({ pid }) => pid === root);
  for (const { pid } of tree)
    tree.push(...all.filter((each) => each.parent === pid && !isLeftOut(each)));
  return tree;
}
