/** What `merge` is asked for, whatever kind of campaign has left the results. */
import { mergeResults, type CheckFirst, type Merged } from '../../../campaign/journal/merge.ts';
import type { PartKind } from '../../../campaign/journal/part-kind.ts';
import type { ReporterChoice } from '../../reporters/reporters.ts';
import type { ExitCode } from '../../terminal/exit-codes.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import type { Watch } from '../../terminal/watch.ts';

export interface MergeFlags {
  readonly report?: string;
  readonly code?: boolean;
  readonly regressions?: string;
  readonly strict?: true;
  readonly verbose?: true;
  readonly reporter?: readonly ReporterChoice[];
  readonly json?: string;
  readonly html?: string;
  readonly update?: true;
}

export interface MergeProgress {
  readonly done: number;
  readonly all: number;
  /** What is counted: `results`, `failures`. */
  readonly of: string;
}

export interface MergeRequest {
  readonly terminal: Terminal;
  /** The results, of which there is one at least. */
  readonly files: readonly string[];
  readonly flags: MergeFlags;
  readonly watch: Watch<MergeProgress>;
}

/** Prints what the results come to. Returns the exit code; throws RaftSimError if a file is bad, or of another campaign. */
export type Merger = (request: MergeRequest) => Promise<ExitCode>;

/** Adds the results up under watch. Throws what `mergeResults` throws. */
export function merged<Q, S>(
  { files, watch }: MergeRequest,
  kind: PartKind<Q, S>,
  check?: CheckFirst<Q, S>,
): Merged<Q, S> {
  const all = files.length;
  return mergeResults(kind, files, check, (done) => watch.onProgress({ done, all, of: 'results' }));
}

/** Looks into one failure after the other, each of which is run again. */
export async function lookInto<F>(
  { watch }: MergeRequest,
  failures: readonly F[],
  look: (failure: F) => Promise<void> | void,
): Promise<void> {
  const all = failures.length;
  for (const [done, failure] of failures.entries()) {
    watch.onProgress({ done, all, of: 'failures' });
    await look(failure);
  }
}
