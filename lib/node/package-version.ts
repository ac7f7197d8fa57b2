/** The version of this package, from its package.json, and the place of its files. */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

/** Under Jest, reading this later may need `require`, which no longer works after a test. */
const HERE = import.meta.url;

let known: string | undefined;

/** Tries two depths, because the built files are one folder deeper than the sources. */
export function packageVersion(): string {
  known ??= read('../../package.json') ?? read('../../../package.json') ?? 'unknown';
  return known;
}

/** The absolute path of a file that ships with the package. */
export function packagePath(relative: string): string {
  const root = read('../../package.json') === undefined ? '../../../' : '../../';
  return fileURLToPath(new URL(root + relative, HERE));
}

function read(relative: string): string | undefined {
  try {
    const parsed: unknown = JSON.parse(readFileSync(new URL(relative, HERE), 'utf8'));
    if (typeof parsed !== 'object' || parsed === null) return undefined;
    if (!('name' in parsed) || parsed.name !== 'raft-sim') return undefined;
    return 'version' in parsed && typeof parsed.version === 'string' ? parsed.version : undefined;
  } catch {
    return undefined;
  }
}

/** Whether another release has written a file of this `version`. Its engine may have taken other steps. */
export function isOtherRelease(version: string): boolean {
  return version !== packageVersion();
}

/** Whether `version` is that of an earlier release, whose seeds gave other runs. */
export function isEarlierVersion(version: string): boolean {
  return isBefore(version, packageVersion());
}

/** Compares two versions of the package, such as `0.9.0` and `0.14.0`. */
export function isBefore(version: string, other: string): boolean {
  return version.localeCompare(other, 'en', { numeric: true }) < 0;
}
