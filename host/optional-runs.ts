/**
 * Asks for the optional runs of a class, once each. A campaign lends them a worker. All other callers are
 * synchronous, and wait for a child process.
 */
import type { ReportNote } from '../lib/notes.ts';
import type { Bundle } from './bundle.ts';
import type { Findings } from './class/calibration.ts';
import { declaredOptions, FUNCTION_OPTIONS, type NotesRequest } from './find-notes.ts';
import type { HostOptions } from './host-raft.ts';
import { notesFromChild } from './notes-in-child.ts';

export class OptionalRuns {
  private readonly subject: Omit<NotesRequest, 'run'>;
  private readonly sites: readonly NodeJS.CallSite[];
  private readonly found = new Map<NotesRequest['run'], readonly ReportNote[]>();

  /** `sites` is the stack that has called `hostRaft`. */
  constructor(
    scripts: Bundle,
    findings: Findings,
    options: HostOptions,
    sites: readonly NodeJS.CallSite[],
  ) {
    const text = describeOptions(options);
    const earlier = declaredOptions.get(text) ?? [];
    declaredOptions.set(text, [...earlier, options]);
    this.subject = { scripts, findings, options: text, ordinal: earlier.length };
    this.sites = sites;
  }

  /** Returns the notes of a run, or one that says why it was omitted. Never throws. */
  notesOf(run: NotesRequest['run']): readonly ReportNote[] {
    if (!this.found.has(run))
      this.found.set(run, notesFromChild({ ...this.subject, run }, this.sites));
    return this.found.get(run)!;
  }

  /** Has `perform` make the runs that apply to the class, so that {@link notesOf} needs no child. */
  async prepare(perform: (request: NotesRequest) => Promise<readonly ReportNote[]>): Promise<void> {
    const { usesStorage, shortfall } = this.subject.findings;
    for (const run of ['swallowed errors', 'known answers'] as const) {
      const applies = run === 'known answers' ? usesStorage : shortfall !== undefined;
      if (applies && !this.found.has(run))
        this.found.set(run, await perform({ ...this.subject, run }));
    }
  }
}

/** Returns `NotesRequest.options`, with the options that the runs read and those that name the peer. */
function describeOptions(given: HostOptions): string {
  const { entry, name, main, files, restarts, showsLog, acknowledges, options } = given;
  const plain = { entry, name, main, files, restarts, showsLog, acknowledges, options };
  // The script asks only whether there is a quorum of the class's own.
  const opaque = [...FUNCTION_OPTIONS, 'commitQuorum' as const].filter(
    (key) => given[key] !== undefined,
  );
  return JSON.stringify({ ...plain, ...Object.fromEntries(opaque.map((key) => [key, null])) });
}
