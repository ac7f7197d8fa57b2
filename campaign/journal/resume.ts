/** Resumes an interrupted campaign: finds its journal, sees that it can be trusted, and puts its files in order. */
import { existsSync, lstatSync, readdirSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { Scenario } from '../../scenarios/recipes/scenario.ts';
import { printable, RaftSimError } from '../../lib/errors.ts';
import { describeSystemError } from '../../lib/system-error.ts';
import { discardTemporaries, writeArtefact } from '../../project/files/artefact.ts';
import { runSeed } from '../kinds/fuzz/runs.ts';
import { failureFileName, investigate } from '../failures/failure.ts';
import { JOURNAL_ENDING, resultName } from './result.ts';
import { changed, checkFuzz } from './checks.ts';
import { claimJournal, discardClaims } from './claim.ts';
import { parseJournal, printJournal, type JournalFile } from './file.ts';
import { fuzzPart, type CampaignRequest } from './fuzz-part.ts';
import { isAlive, thisProcess, type ProcessId } from './process-id.ts';
import { isStoredCampaign } from './stored.ts';
import { readTextFile } from '../../project/files/read-text.ts';
import type { FuzzState, FailureNote } from '../kinds/fuzz/state.ts';

const JOURNAL = 'the journal of an interrupted campaign';

type FuzzFile = JournalFile<CampaignRequest, FuzzState>;

export interface ResumableCampaign {
  readonly scenario: Scenario;
  readonly request: CampaignRequest;
  readonly state: FuzzState;
  /** A digest of the regressions that it was begun with. */
  readonly corpus: string;
  /** Where its journal and its failures are. */
  readonly directory: string;
  readonly journalName: string;
  /** Whether the journal stays when the campaign has come to its end. */
  readonly isResult: boolean;
}

/**
 * The path of the only journal in `directory` whose campaign is not running. Throws RaftSimError: E_FILE if there is none,
 * E_USAGE if there are several.
 */
export function findJournal(directory: string): string {
  const paths = namesIn(directory)
    .filter((name) => name.endsWith(JOURNAL_ENDING) && !name.startsWith('.'))
    .toSorted()
    .map((name) => join(directory, name));
  const interrupted = paths.filter((path) => isInterrupted(path));
  // A journal of an older engine is never removed, so it must not block one that can be resumed.
  const current = interrupted.filter((path) => !isStoredCampaign(path));
  const idle = current.length > 0 ? current : interrupted;
  const [only, ...others] = idle;
  if (only === undefined) {
    const running =
      paths.length === 0
        ? 'no journal'
        : 'only journals of campaigns that are running, or at their end';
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
 * Reads a journal and makes it ready to go on. Throws RaftSimError: E_USAGE if its campaign is running, what reading and
 * parsing throw, and what `checkFuzz` throws.
 */
export function openJournal(path: string, kind = fuzzPart): ResumableCampaign {
  const file = parseJournal(readTextFile(path, JOURNAL), path, kind);
  if (isUnderWay(file)) throw ownedError(path, file.owner);
  const scenario = checkFuzz(file, path);
  const { owner, request, state, basis, written } = takeOver(path, kind, file.owner);
  const directory = dirname(path);
  discardTemporaries(directory, owner.pid);
  const found = state.found.map((note) => withFile(scenario, request, note, directory, path));
  const journalName = basename(path);
  const corpus = basis['corpus'] ?? '';
  const isResult = written !== undefined;
  const files = { directory, journalName, isResult };
  return { scenario, request, state: { ...state, found }, corpus, ...files };
}

/**
 * What the same command has left in `directory` before; null: nothing. Whoever starts a machine's part again, because that was
 * killed, does it with the same command. Throws what {@link openJournal} throws.
 */
export function openResult(
  directory: string,
  kind: typeof fuzzPart,
  scenario: Scenario,
  request: CampaignRequest,
): ResumableCampaign | null {
  const before = join(directory, resultName(kind, scenario.peer, request));
  return existsSync(before) ? openJournal(before, kind) : null;
}

/** Makes this process the owner of the journal, and returns what it held. Throws RaftSimError E_USAGE if another was faster. */
function takeOver(path: string, kind: typeof fuzzPart, dead: ProcessId): FuzzFile {
  const claim = claimJournal(path, dead);
  if (claim.rival !== null) throw ownedError(path, claim.rival);
  try {
    // Somebody may have taken it over, and released it, since it was read.
    const file = parseJournal(readTextFile(path, JOURNAL), path, kind);
    if (isUnderWay(file)) throw ownedError(path, file.owner);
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
    expected: JOURNAL,
    hint: 'Stop it first, or let it finish.',
  });
}

/** The failure with its file; one that is gone is written anew. */
function withFile(
  scenario: Scenario,
  { spec }: CampaignRequest,
  note: FailureNote,
  directory: string,
  source: string,
): FailureNote {
  const artefact = join(directory, failureFileName(note.property, note.hash));
  if (isFile(artefact)) return { ...note, artefact };
  const { seed } = note;
  const again = runSeed(scenario, spec, seed, true);
  const { result } = again;
  if (result.verdict !== 'violation' || result.hash !== note.hash) {
    throw changed(source, `hash ${result.hash} of seed ${seed} (${result.verdict})`, note.hash);
  }
  return { ...note, artefact: investigate(scenario, { seed, ...again }, directory).artefact };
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

function isUnderWay({ ended, owner }: FuzzFile): boolean {
  return !ended && isAlive(owner);
}

/** What cannot be read may be one: whoever opens it will be told why it cannot. Results of other kinds are none. */
function isInterrupted(path: string): boolean {
  try {
    const file = parseJournal(readTextFile(path, JOURNAL), path, fuzzPart);
    return !file.ended && !isAlive(file.owner);
  } catch (error) {
    if (error instanceof RaftSimError) return error.path !== 'kind';
    throw error;
  }
}

function describe(path: string): string {
  try {
    const { request, state } = parseJournal(readTextFile(path, JOURNAL), path, fuzzPart);
    const { scenario, firstSeed } = request.spec;
    return printable(`${path} (${scenario}, seeds ${firstSeed}..${state.lastSeed} done)`, 300);
  } catch (error) {
    if (!(error instanceof RaftSimError)) throw error;
    return printable(`${path} (${error.code})`, 300);
  }
}
