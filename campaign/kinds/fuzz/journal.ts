/**
 * Keeps the journal of a campaign on disk, so that one that is killed at any moment can be resumed: written as a whole and
 * forced to the disk each time. Failures have their files before it says that their seeds are done.
 */
import { existsSync, rmdirSync, rmSync, lstatSync, readdirSync } from 'node:fs';
import { join, basename, dirname } from 'node:path';
import { RaftSimError, printable } from '../../../lib/errors.ts';
import { describeSystemError } from '../../../lib/system-error.ts';
import { discardTemporaries, writeArtefact } from '../../../project/files/artefact.ts';
import { commitUnderTest } from '../../../project/files/commit.ts';
import { readTextFile } from '../../../project/files/read-text.ts';
import { thisEngine } from '../../../project/files/version.ts';
import type { Scenario } from '../../../scenarios/recipes/scenario.ts';
import type { Ending } from '../../engine/campaign.ts';
import { failureFileName, investigate } from '../../failures/failure.ts';
import { printJournal, parseJournal, type JournalFile } from '../../journal/file.ts';
import {
  thisProcess,
  claimJournal,
  discardClaims,
  isAlive,
  type ProcessId,
} from '../../journal/ownership.ts';
import { nameOf, resultName, testedPeer, JOURNAL_ENDING } from '../../journal/writer.ts';
import { drawsOf, fuzzPart, changed, checkFuzz, type CampaignRequest } from './definition.ts';
import type { FuzzJournal, FuzzState, FailureNote } from './fuzz.ts';
import { isStoredCampaign } from './legacy.ts';
import { runSeed } from './runs.ts';

/** What is lost at most; what was begun less long ago is not worth a journal, unless it has found something. */
const EVERY_MS = 2_000;

export interface JournalOptions {
  /** Why the seeds are run: for `fuzz` if left out. */
  readonly kind?: typeof fuzzPart;
  readonly directory: string;
  readonly scenario: Scenario;
  readonly request: CampaignRequest;
  /** A digest of the regressions. */
  readonly corpus: string;
  /** Whether the journal stays when the campaign has come to its end, for `merge`. */
  readonly isResult?: boolean;
  /** What is resumed, and from which file; null: a new campaign. */
  readonly resumed: { readonly journalName: string; readonly state: FuzzState } | null;
  /** A monotone clock. */
  readonly nowMs: () => number;
  /** It could not be written, so a campaign that is interrupted now cannot be resumed. Called once. */
  readonly onError: (error: RaftSimError) => void;
}

type Head = Omit<JournalFile<CampaignRequest, FuzzState>, 'state'>;

export class Journal implements FuzzJournal {
  private readonly options: JournalOptions;
  private readonly kind: typeof fuzzPart;
  private head: Head;
  private readonly hadDirectory: boolean;
  private name: string | null;
  private readonly newName: () => string;
  private writtenMs: number;
  private latest: FuzzState | null = null;
  private isComplaining = true;

  constructor(options: JournalOptions) {
    const { kind = fuzzPart, directory, scenario, request, corpus, resumed, nowMs } = options;
    this.options = options;
    this.kind = kind;
    this.name = resumed?.journalName ?? null;
    this.writtenMs = nowMs();
    this.hadDirectory = existsSync(directory);
    this.head = {
      engine: thisEngine(),
      peer: testedPeer(scenario.peer),
      owner: thisProcess(),
      commit: options.isResult === true ? commitUnderTest() : undefined,
      request,
      basis: { draws: drawsOf(scenario, request.spec), corpus },
      ended: false,
    };
    this.newName = () =>
      options.isResult === true
        ? freeName(directory, (attempt) => resultName(kind, scenario.peer, request, attempt))
        : freeName(directory, (attempt) => journalName(this.head, attempt));
    // From now on it is this process's, so that nobody else resumes it as well.
    if (resumed !== null) this.note(resumed.state, true);
  }

  note(state: FuzzState, isUrgent: boolean): void {
    this.latest = state;
    if (isUrgent || this.options.nowMs() - this.writtenMs >= EVERY_MS) this.write(state);
  }

  /**
   * The campaign is over. Returns the path of the journal if it can be resumed, null otherwise. One in which a run did not repeat
   * has no result.
   */
  conclude(endedBy: Ending): string | null {
    if (endedBy === 'interrupt' || endedBy === 'error') return this.keep();
    if (endedBy === 'divergence' && this.options.isResult === true) this.keep();
    else this.end();
    return null;
  }

  /** For a campaign that ends before its time. Returns the path of the journal; null if there is none. */
  keep(): string | null {
    if (this.name === null && this.options.isResult !== true) return null;
    if (this.latest !== null) this.write(this.latest);
    return this.name === null ? null : join(this.options.directory, this.name);
  }

  /** For a campaign that has come to its end. */
  end(): void {
    if (this.options.isResult !== true) {
      this.remove();
      return;
    }
    this.head = { ...this.head, ended: true };
    this.keep();
  }

  private remove(): void {
    if (this.name === null) return;
    const { directory } = this.options;
    try {
      rmSync(join(directory, this.name), { force: true });
      // A campaign without failures leaves no directory behind; with anything in it, it stays.
      if (!this.hadDirectory) rmdirSync(directory);
    } catch {
      // What is left is either a directory that somebody uses, or a journal whose campaign ends at once when resumed.
    }
    this.name = null;
  }

  private write(state: FuzzState): void {
    const { directory, nowMs, onError, isResult } = this.options;
    this.writtenMs = nowMs();
    const written = isResult === true ? new Date().toISOString() : undefined;
    const name = this.name ?? this.newName();
    try {
      if (this.name === null) discardTemporaries(directory, null);
      writeArtefact(directory, name, printJournal(this.kind, { ...this.head, written, state }));
      this.name = name;
    } catch (error) {
      if (!(error instanceof RaftSimError)) throw error;
      // A full disk may have room again later: it is tried again, but told once.
      if (this.isComplaining) onError(error);
      this.isComplaining = false;
    }
  }
}

function journalName({ owner, request }: Head, attempt: number): string {
  return nameOf([owner.pid, owner.started, request.spec.scenario, attempt].join(' '));
}

/** The first of these names that no other campaign has, running or ended. */
function freeName(directory: string, nameAt: (attempt: number) => string): string {
  for (let attempt = 0; ; attempt++) {
    const name = nameAt(attempt);
    if (!existsSync(join(directory, name))) return name;
  }
}

/** Resumes an interrupted campaign: finds its journal, sees that it can be trusted, and puts its files in order. */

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
