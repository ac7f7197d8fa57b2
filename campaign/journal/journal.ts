/**
 * Keeps the journal of a campaign on disk, so that one that is killed at any moment can be resumed: written as a whole and
 * forced to the disk each time. Failures have their files before it says that their seeds are done.
 */
import { existsSync, rmdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { Scenario } from '../../scenarios/recipes/scenario.ts';
import { RaftSimError } from '../../lib/errors.ts';
import { discardTemporaries, writeArtefact } from '../../project/files/artefact.ts';
import type { Ending } from '../engine/campaign.ts';
import type { FuzzJournal } from '../kinds/fuzz/fuzz.ts';
import { drawsOf } from './checks.ts';
import { printJournal, type JournalFile } from './file.ts';
import { fuzzPart, type CampaignRequest } from './fuzz-part.ts';
import { nameOf, resultName, testedPeer } from './result.ts';
import { thisProcess } from './process-id.ts';
import type { FuzzState } from '../kinds/fuzz/state.ts';
import { commitUnderTest } from '../../project/files/commit.ts';
import { thisEngine } from '../../project/files/version.ts';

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
