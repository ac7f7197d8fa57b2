/** The entry point for Go solutions. The compiler and the host are loaded only when they are used. */
import { fileURLToPath } from 'node:url';
import { argumentsOf } from '../../lib/arguments.ts';
import type { MakeRaft } from '../api/api.ts';
import type { NamedFields } from '../api/guest.ts';

export interface GoLabOptions {
  /** Where the `Raft` struct keeps its vote and its log. By default, `fuzz` finds them itself. */
  readonly fields?: NamedFields | undefined;
}

/**
 * Compiles the solution of the 6.824 lab in `directory`, for `peer` in a configuration file or for
 * `runLabClass`. It needs Go 1.27 or later, and caches the result.
 *
 * Rejects with RaftSimError: E_USAGE if Go is missing or unsupported, E_FILE or E_SCHEMA if the
 * directory holds no solution, and E_SYNTAX if it does not compile.
 *
 * @example
 * export default defineConfig({ peer: await goLab(new URL('src/raft', import.meta.url)) });
 */
export async function goLab(
  directory: string | URL,
  options: GoLabOptions = {},
): Promise<MakeRaft> {
  const check = argumentsOf('goLab').known(options, ['fields']);
  const path = directory instanceof URL ? fileURLToPath(directory) : directory;
  check.text('directory', path);
  const { fields = {} } = options;
  check.known(fields, ['votedFor', 'log'], 'fields');
  for (const [name, value] of Object.entries(fields)) {
    const isValid = value === undefined || value === false || typeof value === 'string';
    check.that(`fields.${name}`, value, isValid, 'the name of a field, or false');
  }
  const [{ buildGo }, { loadGo }] = await Promise.all([
    import('./build.ts'),
    import('./solution.ts'),
  ]);
  // `lab` looks for Go's tests in the directory of a configuration's peer.
  return Object.assign(loadGo(path, buildGo(path), fields), { directory: path });
}
