/** Compiles C for the tests of hosts. They are skipped where a compiler or a library is missing. */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { temporaryFolder } from './temporary-folder.ts';
import { isCi } from './tier.ts';

/**
 * Whether `command` builds a program that includes `headers`. If not, it warns that the tests of
 * `subject` are skipped. The check tier compiles nothing.
 */
export function canCompile(
  subject: string,
  command: readonly string[],
  headers: readonly string[],
): boolean {
  if (!isCi()) return false;
  const input = `${headers.map((name) => `#include <${name}>\n`).join('')}int main(void) { return 0; }`;
  const [compiler, ...flags] = command;
  const output = join(temporaryFolder(), 'probe');
  const { status } = spawnSync(compiler!, ['-xc', '-', '-o', output, ...flags], { input });
  if (status !== 0)
    console.warn(`'${command.join(' ')}' fails: the tests of ${subject} are skipped`);
  return status === 0;
}

/** Builds `source` into `output`. Throws Error with the compiler's messages if that fails. */
export function compile(command: readonly string[], source: string, output: string): void {
  const [compiler, ...flags] = command;
  const { status, stderr } = spawnSync(compiler!, [source, '-o', output, ...flags], {
    encoding: 'utf8',
  });
  if (status !== 0) throw new Error(stderr);
}
