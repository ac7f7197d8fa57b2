/** Keeps the journal of a `fuzz` or `coverage` campaign, and resumes the campaign from it. */
import { lstatSync, readdirSync, rmSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { printable, RaftSimError, describeSystemError } from '../../../lib/errors.ts';
import { discardTemporaries, writeArtefact } from '../../../project/files/artefact.ts';
import { readTextFile } from '../../../project/files/read-text.ts';
import { withCheckChoice, type Scenario } from '../../../scenarios/recipes/scenario.ts';
import { formatSeeds } from '../../engine/seed-set.ts';
import { failureFileName } from '../../failures/failure.ts';
import type { JournalFile } from '../../journal/campaign-kind.ts';
import { checkEngine, reasonToRerun, requireSameInputs } from '../../journal/compatibility.ts';
import { parseJournal, printJournal } from '../../journal/file.ts';
import {
  claimJournal,
  discardClaims,
  isAlive,
  thisProcess,
  type Claim,
  type ProcessId,
} from '../../journal/ownership.ts';
import {
  JOURNAL_ENDING,
  JournalWriter,
  findResult,
  resultName,
  type WriterOptions,
} from '../../journal/writer.ts';
import {
  verifyFuzzJournal,
  schedulesDigest,
  fuzzKind,
  knownScenario,
  reproduceFailure,
  type CampaignRequest,
} from './definition.ts';
import { EMPTY_STATE, type FailureNote, type FuzzState } from './fuzz.ts';
import { isLegacyCampaign } from './legacy.ts';

export interface JournalOptions extends Pick<
  WriterOptions<CampaignRequest, FuzzState>,
  'directory' | 'request' | 'nowMs' | 'onError'
> {
  /** `fuzz` by default. */
  readonly kind?: typeof fuzzKind;
  readonly scenario: Scenario;
  /** A digest of the regressions. */
  readonly corpus: string;
  /** Whether the journal is kept after the campaign ends, as a result for `merge`. */
  readonly isResult?: boolean;
  /** Null for a new campaign. */
  readonly resumed: Pick<ResumableCampaign, 'journalName' | 'state'> | null;
}

export class FuzzJournal extends JournalWriter<CampaignRequest, FuzzState> {
  constructor(options: JournalOptions) {
    const { kind = fuzzKind, isResult = false, scenario, request, corpus, resumed } = options;
    const basis = { draws: schedulesDigest(scenario, request.spec), corpus };
    const name = resumed?.journalName ?? null;
    super({ ...options, kind, isResult, peer: scenario.peer, basis, name });
    // Record this process as the owner at once, so that no other resumes the campaign.
    if (resumed !== null) this.note(resumed.state, true);
  }
}

const JOURNAL = 'the journal of an interrupted campaign';

type FuzzFile = JournalFile<CampaignRequest, FuzzState>;

export interface ResumableCampaign {
  readonly scenario: Scenario;
  readonly request: CampaignRequest;
  readonly state: FuzzState;
  /** A digest of the regressions that the campaign started with. */
  readonly corpus: string;
  /** The directory of its journal and failure files. */
  readonly directory: string;
  readonly journalName: string;
  /** Whether the journal is kept after the campaign ends. */
  readonly isResult: boolean;
  /** Why the campaign must start over, with an empty `state`; null if it can continue. */
  readonly restart: string | null;
}

/**
 * The path of the only interrupted campaign's journal in `directory`. Throws RaftSimError: E_FILE
 * if there is none, E_USAGE if there are several.
 */
export function findJournal(directory: string): string {
  const paths = namesIn(directory)
    .filter((name) => name.endsWith(JOURNAL_ENDING) && !name.startsWith('.'))
    .toSorted()
    .map((name) => join(directory, name));
  const interrupted = paths.filter((path) => isInterrupted(path));
  // A journal of an older engine is never removed, so it must not block one that can be resumed.
  const current = interrupted.filter((path) => !isLegacyCampaign(path));
  const idle = current.length > 0 ? current : interrupted;
  const [only, ...others] = idle;
  if (only === undefined) {
    const running =
      paths.length === 0 ? 'no journal' : 'only journals of running or completed campaigns';
    throw new RaftSimError('E_FILE', {
      source: directory,
      found: running,
      expected: JOURNAL,
      hint: 'A completed campaign leaves no journal, nor does one that was interrupted in its first two seconds.',
    });
  }
  if (others.length === 0) return only;
  throw new RaftSimError('E_USAGE', {
    source: directory,
    found: `${idle.length} journals`,
    expected: 'one',
    hint: `Name one with --resume FILE: ${idle.map(describe).join('; ')}`,
  });
}

/**
 * Reads and verifies a journal, takes ownership of it, and restores missing failure files. Throws
 * RaftSimError: E_USAGE if the campaign is running, E_DIVERGED if the code has changed, and those of
 * reading, parsing and `verifyFuzzJournal`.
 */
export function openJournal(path: string, kind = fuzzKind): ResumableCampaign {
  const file = readIdle(path, kind);
  checkEngine(file, path);
  requireSameInputs(file, path, 'E_DIVERGED');
  const restart = reasonToRestart(file);
  const { spec } = file.request;
  const scenario =
    restart === null
      ? verifyFuzzJournal(file, path)
      : withCheckChoice(knownScenario(spec.scenario, path), spec.rules ?? {});
  const { owner, request, basis, written, ...taken } = takeOver(path, kind, file.owner);
  const directory = dirname(path);
  discardTemporaries(directory, owner.pid);
  const state = restart === null ? taken.state : EMPTY_STATE;
  const found = state.found.map((note) => withFile(scenario, request, note, directory, path));
  const journalName = basename(path);
  const corpus = basis['corpus'] ?? '';
  const isResult = written !== undefined;
  const files = { directory, journalName, isResult };
  return { scenario, request, state: { ...state, found }, corpus, restart, ...files };
}

/**
 * Reserves the result of a command in `directory`. Returns the campaign that the same command left
 * there if it was killed and can be resumed. Any other result is removed, `onRestart` gets the
 * reason, and this returns null. Throws as {@link openJournal} does.
 */
export function openResult(
  directory: string,
  kind: typeof fuzzKind,
  scenario: Scenario,
  request: CampaignRequest,
  onRestart: (name: string, reason: string) => void,
): ResumableCampaign | null {
  const release = reserve(join(directory, resultName(kind, scenario.peer, request)));
  const name = findResult(directory, kind, scenario.peer, request);
  if (name === null) return null;
  const path = join(directory, name);
  try {
    const restart = reasonToRestart(readIdle(path, kind));
    if (restart === null) return openJournal(path, kind);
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
function reasonToRestart(file: FuzzFile): string | null {
  return file.ended ? 'a completed result is not reused' : reasonToRerun(file);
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
function readIdle(path: string, kind: typeof fuzzKind): FuzzFile {
  const file = parseJournal(readTextFile(path, JOURNAL), path, kind);
  if (!file.ended && isAlive(file.owner)) throw ownedError(path, file.owner);
  return file;
}

/**
 * Makes this process the journal's owner and returns its contents. Throws E_USAGE if another
 * process was faster.
 */
function takeOver(path: string, kind: typeof fuzzKind, dead: ProcessId): FuzzFile {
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

/** Adds the path of the failure's file, and rewrites the file if it is missing. */
function withFile(
  scenario: Scenario,
  { spec }: CampaignRequest,
  note: FailureNote,
  directory: string,
  source: string,
): FailureNote {
  const artefact = join(directory, failureFileName(note.property, note.hash));
  if (isFile(artefact)) return { ...note, artefact };
  return { ...note, artefact: reproduceFailure(scenario, spec, note, directory, source).artefact };
}

function isFile(path: string): boolean {
  try {
    return lstatSync(path).isFile();
  } catch {
    return false;
  }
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
function isInterrupted(path: string): boolean {
  try {
    const file = parseJournal(readTextFile(path, JOURNAL), path, fuzzKind);
    return !file.ended && !isAlive(file.owner);
  } catch (error) {
    if (error instanceof RaftSimError) return error.path !== 'kind';
    throw error;
  }
}

function describe(path: string): string {
  try {
    const { request, state } = parseJournal(readTextFile(path, JOURNAL), path, fuzzKind);
    const { scenario, firstSeed } = request.spec;
    const seeds = formatSeeds(request.spec, { first: firstSeed, last: state.lastSeed! });
    return printable(`${path} (${scenario}, seeds ${seeds} done)`, 300);
  } catch (error) {
    if (!(error instanceof RaftSimError)) throw error;
    return printable(`${path} (${error.code})`, 300);
  }
}
