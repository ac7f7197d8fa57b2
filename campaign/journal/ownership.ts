/**
 * Ensures that only one process resumes a campaign. A journal names its owner, but two processes
 * may both find that owner dead. The first to create a claim, a directory named after the dead
 * owner, wins. A claim exists for milliseconds. If its creator dies meanwhile, the next process
 * claims the creator's place in the same way.
 */
import { execFileSync } from 'node:child_process';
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
import { systemErrorCode } from '../../lib/errors.ts';
import { shortDigest } from '../../lib/node/digest.ts';
import { isRunning } from '../../project/files/artefact.ts';

/** The file in a claim that identifies its creator. */
const CREATOR_FILE = 'maker.json';

/** The exclusive right to change a journal. */
export interface Claim {
  /** The process that claimed it first; null if this process holds the claim. */
  readonly rival: ProcessId | null;
  /** Call this once the journal names its new owner, or is left unchanged. */
  release(): void;
}

/** Claims the journal at `path`, whose `owner` has exited. Throws file system errors. */
export function claimJournal(path: string, owner: ProcessId): Claim {
  const me = thisProcess();
  const own = join(dirname(path), `.${basename(path)}.${me.pid}.tmp`);
  const claims: string[] = [];
  const release = (): void => claims.forEach((claim) => remove(claim, own));
  // Renaming a directory is atomic and, unlike linking, works on every file system.
  mkdirSync(own, { recursive: true });
  writeFileSync(join(own, CREATOR_FILE), JSON.stringify(me));
  try {
    for (let dead = owner; ;) {
      const claim = join(dirname(path), `.${basename(path)}.${claimId(dead)}.claim`);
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

/** Removes a claim atomically. If it were briefly empty, another could be renamed over it. */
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

/**
 * Removes all claims, including those of killed processes. Call it once the journal names the new
 * owner: any other holder of a claim then sees that owner and backs off.
 */
export function discardClaims(path: string): void {
  const directory = dirname(path);
  const start = `.${basename(path)}.`;
  for (const name of readdirSync(directory)) {
    if (!name.startsWith(start) || !name.endsWith('.claim')) continue;
    rmSync(join(directory, name), { recursive: true, force: true });
  }
}

/** Tries to create the claim. Returns null on success, otherwise the process that holds it. */
function moveOrReadRival(own: string, claim: string): ProcessId | null {
  for (;;) {
    try {
      renameSync(own, claim);
      return null;
    } catch (error) {
      // The error code for an existing target differs between systems.
      const isTaken = ['ENOTEMPTY', 'EEXIST'].includes(systemErrorCode(error)) || existsSync(claim);
      if (!isTaken) throw error;
    }
    try {
      return JSON.parse(readFileSync(join(claim, CREATOR_FILE), 'utf8')) as ProcessId;
    } catch (error) {
      // The claim was released in the meantime.
      if (systemErrorCode(error) !== 'ENOENT') throw error;
    }
  }
}

function claimId({ pid, started }: ProcessId): string {
  return shortDigest(`${pid} ${started}`).slice(0, 8);
}

/** Identifies a process even if its pid is reused later. */
export interface ProcessId {
  readonly pid: number;
  /** The start time, in a system-specific form; empty if the system does not report it. */
  readonly started: string;
}

export function thisProcess(): ProcessId {
  return { pid: process.pid, started: readStartTime(process.pid) };
}

/** Whether the process is running on this machine. */
export function isAlive({ pid, started }: ProcessId): boolean {
  if (!isRunning(pid)) return false;
  const now = readStartTime(pid);
  return started === '' || now === '' || now === started;
}

function readStartTime(pid: number): string {
  return process.platform === 'linux' ? startOnLinux(pid) : startByPs(pid);
}

/** Reads field 22 of the stat file, the start time in clock ticks since boot. */
function startOnLinux(pid: number): string {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
    // The program name, in parentheses, may contain anything. Later fields have no parentheses.
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    // A killed process remains a zombie until its parent reaps it.
    return fields[0] === 'Z' ? 'ended' : (fields[19] ?? '');
  } catch {
    return '';
  }
}

/** Asks `ps`, with a fixed locale and time zone. Returns '' on Windows, which has no `ps`. */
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
