/** The options of `raft-sim replay`. */
import type { TraceSink } from '../../../campaign/failures/replay.ts';
import { RaftSimError } from '../../../lib/errors.ts';
import type { TargetFlags } from '../../options/target.ts';
import { label, plural } from '../../output/format.ts';
import type { Terminal } from '../../output/terminal.ts';

export interface InspectOptions {
  readonly inspectAt?: number;
  readonly breakAtCause?: true;
  readonly breakAtViolation?: true;
  readonly breakOn?: string;
}

export interface ReplayFlags extends InspectOptions, TargetFlags {
  readonly verbose?: true;
  readonly trace?: true;
  readonly from?: number;
  readonly to?: number;
  readonly binary?: string;
}

export function wantsInspector(options: InspectOptions): boolean {
  const { inspectAt, breakAtCause, breakAtViolation, breakOn } = options;
  return (inspectAt ?? breakAtCause ?? breakAtViolation ?? breakOn) !== undefined;
}

/** Says why nothing was printed if `--from` lies beyond a run of `events` events. */
export function noteEmptyWindow(terminal: Terminal, { from }: ReplayFlags, events: number): void {
  if (from === undefined || from < events) return;
  terminal.out(
    `${label('Note')}--from ${from} selects nothing: the run has ${plural(events, 'event')}`,
  );
}

/** Prints the events that the flags select, if any. Throws E_USAGE for a reversed range. */
export function createTraceSink(terminal: Terminal, flags: ReplayFlags): TraceSink | undefined {
  if ((flags.trace ?? flags.from ?? flags.to) === undefined) return undefined;
  const { from = 0, to = Infinity } = flags;
  if (from > to) {
    throw new RaftSimError('E_USAGE', {
      source: '--from, --to',
      found: `${from} and ${to}`,
      expected: 'a range that does not end before it begins',
    });
  }
  return (number, lines) => {
    if (number < from || number > to) return;
    for (const line of lines) terminal.out(line);
  };
}
