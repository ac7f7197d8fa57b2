/** Remembers why the search for the source lines of a run fell short, so that its report can say so. */
import type { Recording } from './recording.ts';

const reasons = new WeakMap<Recording, string>();

/** `reason` is a clause. Only the first is kept, because it may have caused the later ones. */
export function noteUntraced(recording: Recording, reason: string | undefined): void {
  if (reason !== undefined && !reasons.has(recording)) reasons.set(recording, reason);
}

/** Returns the sentence of a report's note, or undefined if all tracing of the run has succeeded so far. */
export function whyUntraced(recording: Recording): string | undefined {
  const reason = reasons.get(recording);
  // A traced run freezes nothing, so it goes on where a change of a frozen value has ended the real one.
  const { violation, violationAt } = recording;
  if (violation?.place !== undefined && reason === divergedAt(violationAt)) return undefined;
  return reason && `Source lines may be missing: ${reason.replace(/\.$/, '')}.`;
}

/** The reason for a traced run that differed from the real one after `event`. */
export function divergedAt(event: number): string {
  return `the traced run differed from the real one by event #${event}`;
}
