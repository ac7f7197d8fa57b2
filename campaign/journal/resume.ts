/**
 * Finds the journal of an interrupted campaign of any kind, and makes this process its owner.
 *
 * The journal of a campaign that was stopped at once, or after its search, is chosen only if there is no
 * other. That of an earlier release comes last, because nothing resumes or removes it.
 */
import { existsSync, readdirSync, rmSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { printable, RaftSimError, resultOrError } from '../../lib/errors.ts';
import { describeSystemError } from '../../lib/node/system-errors.ts';
import { writeArtefact } from '../../project/files/artefact.ts';
import { readTextFile } from '../../project/files/read-text.ts';
import type { CampaignKind, JournalFile } from './campaign-kind.ts';
import { changedInput } from './compatibility.ts';
import { parseJournal, printJournal } from './file.ts';
import {
  claimJournal,
  discardClaims,
  isAlive,
  thisProcess,
  type Claim,
  type ProcessId,
} from './ownership.ts';
import { isEarlierJournal } from './stored-result.ts';
import { JOURNAL_ENDING, resultName } from './writer.ts';

const JOURNAL = 'the journal of an interrupted campaign';

/**
 * The path of the only interrupted campaign of this kind in `directory`. `describe` tells several
 * apart. Only the journals with the lowest `rankOf` count, and above rank 0 only the newest of them.
 * Throws RaftSimError: E_FILE if
 * there is none, E_USAGE if there are several.
 */
export function findInterrupted<Q, S>(
  directory: string,
  kind: CampaignKind<Q, S>,
  describe: (file: JournalFile<Q, S>) => string,
  rankOf: (path: string) => number = () => 0,
): string {
  const paths = namesIn(directory)
    .filter((name) => name.endsWith(JOURNAL_ENDING) && !name.startsWith('.'))
    .toSorted()
    .map((name) => join(directory, name));
  const interrupted = paths.filter((path) => isInterrupted(path, kind));
  const ranks = interrupted.map((path) => (isEarlierJournal(path) ? Infinity : rankOf(path)));
  const lowest = Math.min(...ranks);
  const best = interrupted.filter((_, at) => ranks[at] === lowest);
  const idle =
    lowest === 0
      ? best
      : best.toSorted((a, b) => statSync(a).mtimeMs - statSync(b).mtimeMs).slice(-1);
  const [only, ...others] = idle;
  if (only === undefined) {
    const running =
      paths.length === 0 ? 'no journal' : 'only journals of running or completed campaigns';
    throw new RaftSimError('E_FILE', {
      source: directory,
      found: running,
      expected: JOURNAL,
      hint: 'A completed campaign leaves no journal, nor does one that was interrupted while it loaded.',
    });
  }
  if (others.length === 0) return only;
  const choices = idle.map((path) => {
    const about = resultOrError(() => describe(read(path, kind)));
    return printable(`${path} (${typeof about === 'string' ? about : about.code})`, 300);
  });
  throw new RaftSimError('E_USAGE', {
    source: directory,
    found: `${idle.length} journals`,
    expected: 'one',
    hint: `Name one with --resume FILE: ${choices.join('; ')}`,
  });
}

/**
 * Reserves the result of a command in `directory`. If the same command was killed there and can be
 * resumed, returns what `open` makes of its journal. Any other result is removed, `onRestart` gets
 * the reason, and this returns null. Throws as {@link readIdle} and `open` do.
 */
export function reserveResult<Q, S, Resumable>(
  directory: string,
  kind: CampaignKind<Q, S>,
  { peer, request }: { readonly peer: { readonly name: string }; readonly request: Q },
  open: (path: string) => Resumable,
  onRestart: (name: string, reason: string) => void,
): Resumable | null {
  const name = resultName(kind, peer, request);
  const path = join(directory, name);
  const release = reserve(path);
  if (!existsSync(path)) return null;
  try {
    // Only `--resume` finishes the reports of a completed search. The user may have saved a regression since.
    const restart = reasonToRestart({ ...readIdle(path, kind), isReporting: false });
    if (restart === null) return open(path);
    discardJournal(path);
    onRestart(name, restart);
    return null;
  } catch (error) {
    release();
    throw error;
  }
}

/** Removes a journal whose runs no longer count. Throws RaftSimError E_WRITE. */
export function discardJournal(path: string): void {
  try {
    rmSync(path, { force: true });
  } catch (error) {
    const found = describeSystemError(error);
    throw new RaftSimError('E_WRITE', { source: path, found, expected: 'a file to replace' });
  }
}

/** A completed campaign always runs again, so that no command prints a stored verdict as its own. */
export function reasonToRestart(file: JournalFile<unknown, unknown>): string | null {
  if (isFinished(file)) return 'a completed result is not reused';
  const changed = changedInput(file);
  return changed === null ? null : `there is a change in ${changed}`;
}

function isFinished({ ended, isReporting }: JournalFile<unknown, unknown>): boolean {
  return ended && isReporting !== true;
}

/** The previous owner of a result that does not exist yet. */
const NOBODY: ProcessId = { pid: 0, started: '' };

/**
 * Keeps other processes from starting the same result until this one has written it, or calls the
 * returned function. Throws RaftSimError E_USAGE if another was faster.
 */
function reserve(path: string): () => void {
  let claim: Claim;
  try {
    claim = claimJournal(path, NOBODY);
  } catch {
    // The directory cannot be written, which the campaign reports once it has a result.
    return () => undefined;
  }
  if (claim.rival !== null && claim.rival.pid !== process.pid) throw ownedError(path, claim.rival);
  return () => claim.release();
}

/** Throws RaftSimError E_USAGE if the campaign is running, and those of reading and parsing. */
export function readIdle<Q, S>(path: string, kind: CampaignKind<Q, S>): JournalFile<Q, S> {
  const file = read(path, kind);
  if (!isFinished(file) && isAlive(file.owner)) throw ownedError(path, file.owner);
  return file;
}

/**
 * Makes this process the journal's owner and returns its contents. Throws E_USAGE if another
 * process was faster.
 */
export function takeOver<Q, S>(
  path: string,
  kind: CampaignKind<Q, S>,
  dead: ProcessId,
): JournalFile<Q, S> {
  const claim = claimJournal(path, dead);
  if (claim.rival !== null) throw ownedError(path, claim.rival);
  try {
    // Another process may have taken over and released its claim since the first read.
    const file = readIdle(path, kind);
    const text = printJournal(kind, { ...file, owner: thisProcess() });
    writeArtefact(dirname(path), basename(path), text);
    discardClaims(path);
    return file;
  } finally {
    claim.release();
  }
}

function ownedError(source: string, { pid }: ProcessId): RaftSimError {
  return new RaftSimError('E_USAGE', {
    source,
    found: `a campaign that is running, as process ${pid}`,
    expected: 'one process for each campaign or shard',
    hint: 'Stop it first, or let it finish.',
  });
}

function read<Q, S>(path: string, kind: CampaignKind<Q, S>): JournalFile<Q, S> {
  return parseJournal(readTextFile(path, JOURNAL), path, kind);
}

function namesIn(directory: string): readonly string[] {
  try {
    return readdirSync(directory);
  } catch (error) {
    const found = describeSystemError(error);
    throw new RaftSimError('E_FILE', { source: directory, found, expected: JOURNAL });
  }
}

/** An unreadable file counts as interrupted, so that opening it reports the cause. */
function isInterrupted<Q, S>(path: string, kind: CampaignKind<Q, S>): boolean {
  const file = resultOrError(() => read(path, kind));
  if (file instanceof RaftSimError) return file.path !== 'kind';
  return !isFinished(file) && !isAlive(file.owner);
}
