/** The library's warnings. Node prints them under every test runner, even one that hides the console. */
/* oxlint-disable no-restricted-globals -- only the library's entry points warn, and never the engine */
import { printable } from './errors.ts';
import type { ReportNote } from './notes.ts';

interface Process {
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly noProcessWarnings?: boolean;
  readonly stderr: { write(text: string): unknown };
  emitWarning?(text: string, options: { readonly type: string; readonly code: string }): void;
}

/** A property may give the same cause for a warning hundreds of times. */
export const warned = new Set<string>();

export function warnOnce(code: string, text: string): void {
  if (!warned.has(text)) warn(code, text);
  warned.add(text);
}

/** It does nothing in a browser, where only the caller's result has the facts. */
export function warn(code: string, text: string): void {
  const { process } = globalThis as { readonly process?: Process };
  if (process?.emitWarning === undefined) return;
  process.emitWarning(printable(text), { type: 'RaftSimWarning', code });
  // Projects switch off Node's warnings to hide those about experimental features, but ours qualify a pass.
  if (process.env['NODE_NO_WARNINGS'] === '1' || process.noProcessWarnings === true)
    process.stderr.write(`[${code}] RaftSimWarning: ${printable(text)}\n`);
}

/** Warns of the wrong answers that a class has given in its scripted run, or that the run was omitted. */
export function warnOfWrongAnswers(notes: readonly ReportNote[] = []): void {
  for (const { code, text } of notes)
    warnOnce(code === 'omitted-run' ? 'RAFT_SIM_OMITTED' : 'RAFT_SIM_WRONG_ANSWER', text);
}

/** Completes a clause of `RunOutcome.stubGaps`. */
export function describeStubGap(gap: string): string {
  return `${gap}, and the class caught that error; to run the code after the call, define the member`;
}
