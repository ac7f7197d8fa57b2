/**
 * The etcd/raft and hashicorp/raft that the tests run: those that go.mod pins, or with
 * `GO_LIBRARIES=debian` the old ones in GOPATH. Their tests start at the CI tier, and are reported
 * as skipped without Go and the library, unless `ETCD_TESTS` or `HASHICORP_TESTS` is set.
 * `source .ci/install-etcd` provides the first pair, and `source .ci/install-debian-rafts` the second.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { appendFileSync, cpSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, join, resolve } from 'node:path';
import { describe, test } from '@jest/globals';
import { temporaryFolder } from '../temporary-folder.ts';
import { isCi } from '../tier.ts';
import { ciTest, describeCi } from '../tiered-test.ts';

const MODULE = resolve('test/go-libraries');
const GOPATH = [process.env['GOPATH'], '/usr/share/gocode'].filter(Boolean).join(delimiter);

const variant = process.env['GO_LIBRARIES'] ?? 'pinned';
if (variant !== 'pinned' && variant !== 'debian')
  throw new Error(`GO_LIBRARIES: found ${variant}, expected pinned or debian`);

export const IS_DEBIAN: boolean = variant === 'debian';
export const ETCD: string = IS_DEBIAN ? 'go.etcd.io/etcd/raft' : 'go.etcd.io/raft/v3';
export const HASHICORP = 'github.com/hashicorp/raft';

/** The environment in which `go` finds the libraries, if it runs in a {@link goProject}. */
export const GO_ENV: NodeJS.ProcessEnv = IS_DEBIAN
  ? { ...process.env, GO111MODULE: 'off', GOPATH }
  : process.env;

/** The directory of a Go package; '' if it or Go is missing. */
export function goPackage(path: string): string {
  const args = ['list', '-find', '-f', '{{.Dir}}', path];
  const { status, stdout } = spawnSync('go', args, { cwd: MODULE, env: GO_ENV, encoding: 'utf8' });
  return status === 0 ? stdout.trim() : '';
}

/** Makes `folder` a project that has both libraries. For Debian's it must stay outside any module. */
export function goProject(folder: string = temporaryFolder()): string {
  if (IS_DEBIAN) return folder;
  for (const name of ['go.mod', 'go.sum']) cpSync(join(MODULE, name), join(folder, name));
  return folder;
}

/** Copies `library` to `fork`, and replaces `text` in its raft.go. Throws Error if that lacks it. */
export function writeFork(library: string, fork: string, text: string, replacement: string): void {
  cpSync(goPackage(library), fork, { recursive: true, dereference: true });
  // Go's module cache is read-only, and a copy keeps that mode.
  execFileSync('chmod', ['-R', 'u+w', fork]);
  const file = join(fork, 'raft.go');
  const source = readFileSync(file, 'utf8');
  if (!source.includes(text)) throw new Error(`raft.go of ${library} lacks ${text}`);
  writeFileSync(file, source.replace(text, replacement));
}

/** Returns a Go module that replaces the pinned `library` with a fork; see {@link writeFork}. */
export function projectWithFork(library: string, text: string, replacement: string): string {
  const project = goProject();
  writeFork(library, join(project, 'fork'), text, replacement);
  appendFileSync(join(project, 'go.mod'), `\nreplace ${library} => ./fork\n`);
  return project;
}

/** The check tier declares no test of a library, and so does not look for one. */
function isMissing(library: string, variable: string): boolean {
  if (!isCi()) return false;
  if (process.env[variable] !== undefined || goPackage(library) !== '') return false;
  console.warn(`no Go or ${library}: its tests are skipped`);
  return true;
}

export const LACKS_ETCD: boolean = isMissing(ETCD, 'ETCD_TESTS');

export const etcdTest: typeof test.skip = LACKS_ETCD ? test.skip : ciTest;
export const describeWithHashicorp: typeof describe.skip = isMissing(HASHICORP, 'HASHICORP_TESTS')
  ? describe.skip
  : describeCi;
