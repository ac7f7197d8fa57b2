/** What all guests have in common when they are compiled to WebAssembly. */
import { storeCached } from '../toolchain/cache.ts';
import type { Compilation } from '../toolchain/compile.ts';
import { type GoContext, type Toolchain } from '../toolchain/go.ts';
import { packagePath } from '../../lib/node/package-version.ts';
import { goFilesIn } from '../toolchain/packages.ts';
import { restructure } from './control-flow.ts';
import { patchedLibrary } from './runtime-patches.ts';

/** Part of the cache's keys. Raise it when `restructure` or an inserted call changes. */
export const REVISION = '4';

export const WASM = { GOOS: 'wasip1', GOARCH: 'wasm', CGO_ENABLED: '0' };

const COMMAND = [
  'build',
  '-trimpath',
  '-buildvcs=false',
  '-buildmode=c-shared',
  '-ldflags=-buildid=',
];

/** What is inserted: nothing, scheduling points, or also the calls that trace the user's code. */
export type Insertions = 'none' | 'scheduling' | 'all';

/** Returns the files of guest/shared as part of the package `name`. */
export function sharedFiles(name: string): readonly (readonly [string, string])[] {
  return goFilesIn(packagePath('host/goroutines/guest/shared')).map(([file, text]) => [
    `shared_${file}`,
    text.replace(/^package host\b/m, `package ${name}`),
  ]);
}

/**
 * How to compile the package `target` of the module in `tree`. Of the user's settings for other
 * builds, only the tags apply. Throws RaftSimError E_USAGE if the runtime cannot be patched.
 */
export function guestCompilation(
  { source, directory, env: own }: GoContext,
  toolchain: Toolchain,
  tree: NonNullable<Compilation['tree']>,
  target: string,
): Compilation {
  const GOFLAGS = `-mod=${tree.has('vendor/modules.txt') ? 'vendor' : 'mod'} ${toolchain.tagsFlag}`;
  const env = { ...own, ...toolchain.env, ...WASM, GOWORK: 'off', GO111MODULE: 'on', GOFLAGS };
  const overlay = patchedLibrary(toolchain);
  return { source, directory, env, toolchain, command: COMMAND, target, overlay, tree };
}

/** Optimises and stores a compiled guest, and returns its path. Throws RaftSimError E_WRITE. */
export function storeGuest(key: string, program: Uint8Array): string {
  return storeCached(key, '.wasm', restructure(program));
}
