/**
 * The guest prints marks about the reads of an application's `Restore`, because a step that crashes has no
 * other output. guest/sim/application.go is the other side.
 */

const SHORT = '\0short read\0';
const REPEATED = '\0repeated read\0';

/** Whether `Restore` has yet to cope with a short read after this output. `before` says so for earlier ones. */
export function isAfterShortRead(output: string, before: boolean): boolean {
  const [short, repeated] = [output.lastIndexOf(SHORT), output.lastIndexOf(REPEATED)];
  return short === repeated ? before : short > repeated;
}

/** Returns what the user's code has printed. */
export function withoutMarks(output: string): string {
  return output.replaceAll(SHORT, '').replaceAll(REPEATED, '');
}
