/**
 * One process at a time resumes a campaign. Its journal names its owner, but two that find that owner dead must not both take
 * its place: whoever is first to make a folder named after the dead one may. Such a folder lives for milliseconds. If its maker
 * dies meanwhile, he is the dead one whose place is to be taken.
 */
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { systemErrorCode } from '../../lib/system-error.ts';

/** The file in a claim that names its maker. */
const MAKER = 'maker.json';

/** What makes this process the only one to change a journal. */
export interface Claim {
  /** The process that was faster; null: this one may go on. */
  readonly rival: ProcessId | null;
  /** To be called when the journal names its new owner, or stays as it is. */
  release(): void;
}

/** Claims the journal at `path`, whose `owner` has ended. Throws errors of the system. */
export function claimJournal(path: string, owner: ProcessId): Claim {
  const me = thisProcess();
  const own = join(dirname(path), `.${basename(path)}.${me.pid}.tmp`);
  const claims: string[] = [];
  const release = (): void => claims.forEach((claim) => remove(claim, own));
  // A folder that is moved is there with all that it holds, or not at all. Unlike links, every file system has that.
  mkdirSync(own, { recursive: true });
  writeFileSync(join(own, MAKER), JSON.stringify(me));
  try {
    for (let dead = owner; ;) {
      const claim = join(dirname(path), `.${basename(path)}.${nameOf(dead)}.claim`);
      const rival = moveOrReadRival(own, claim);
      if (rival !== null && isAlive(rival)) return { rival, release: () => undefined };
      claims.push(claim);
      if (rival === null) return { rival: null, release };
      dead = rival;
    }
  } finally {
    rmSync(own, { recursive: true, force: true });
  }
}

/** Removes a claim at once: one that is removed file by file is empty for a moment, and another could take its place. */
function remove(claim: string, own: string): void {
  try {
    renameSync(claim, own);
  } catch (error) {
    // The new owner has discarded it.
    if (systemErrorCode(error) === 'ENOENT') return;
    throw error;
  }
  rmSync(own, { recursive: true, force: true });
}

/** For the new owner, once the journal names him: whoever holds another claim will see that. Killed processes leave some. */
export function discardClaims(path: string): void {
  const directory = dirname(path);
  const start = `.${basename(path)}.`;
  for (const name of readdirSync(directory)) {
    if (!name.startsWith(start) || !name.endsWith('.claim')) continue;
    rmSync(join(directory, name), { recursive: true, force: true });
  }
}

/** Who has made the claim before; null: it is ours. */
function moveOrReadRival(own: string, claim: string): ProcessId | null {
  for (;;) {
    try {
      renameSync(own, claim);
      return null;
    } catch (error) {
      // A folder takes no place that is taken, which each system says in its own way.
      const isTaken = ['ENOTEMPTY', 'EEXIST'].includes(systemErrorCode(error)) || existsSync(claim);
      if (!isTaken) throw error;
    }
    try {
      return JSON.parse(readFileSync(join(claim, MAKER), 'utf8')) as ProcessId;
    } catch (error) {
      // It has been released in between.
      if (systemErrorCode(error) !== 'ENOENT') throw error;
    }
  }
}

function nameOf({ pid, started }: ProcessId): string {
  return createHash('sha256').update(`${pid} ${started}`).digest('hex').slice(0, 8);
}

/** Which process is meant, so that one that has ended is not mistaken for another that got its number. */

export interface ProcessId {
  readonly pid: number;
  /** When it was started, in whatever unit the system has; empty where it does not tell. */
  readonly started: string;
}

export function thisProcess(): ProcessId {
  return { pid: process.pid, started: startOf(process.pid) };
}

/** Whether the process is running, on this machine. */
export function isAlive({ pid, started }: ProcessId): boolean {
  try {
    process.kill(pid, 0);
  } catch (error) {
    // EPERM: there is one, of another user.
    if (!(error instanceof Error && 'code' in error && error.code === 'EPERM')) return false;
  }
  const now = startOf(pid);
  return started === '' || now === '' || now === started;
}

function startOf(pid: number): string {
  return process.platform === 'linux' ? startOnLinux(pid) : startByPs(pid);
}

/** Field 22 of its stat file: clock ticks since the machine was started. */
function startOnLinux(pid: number): string {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
    // The name of the program, in brackets, may hold anything; what follows has no brackets.
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    // A process that was killed stays as a zombie until its parent takes notice.
    return fields[0] === 'Z' ? 'ended' : (fields[19] ?? '');
  } catch {
    return '';
  }
}

/** As `ps` tells it, in words that do not depend on the user's settings. Windows has none. */
function startByPs(pid: number): string {
  try {
    const env = { PATH: process.env['PATH'] ?? '', LC_ALL: 'C', TZ: 'UTC' };
    const text = execFileSync('ps', ['-o', 'lstart=', '-p', String(pid)], {
      env,
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'ignore'],
    });
    return text.trim();
  } catch {
    return '';
  }
}
