/** The version of this package, from its package.json. */
import { readFileSync } from 'node:fs';

let known: string | undefined;

/** Tries two depths, because the built files are one folder deeper than the sources. */
export function packageVersion(): string {
  known ??= read('../../package.json') ?? read('../../../package.json') ?? 'unknown';
  return known;
}

function read(relative: string): string | undefined {
  try {
    const parsed: unknown = JSON.parse(readFileSync(new URL(relative, import.meta.url), 'utf8'));
    if (typeof parsed !== 'object' || parsed === null) return undefined;
    if (!('name' in parsed) || parsed.name !== 'raft-sim') return undefined;
    return 'version' in parsed && typeof parsed.version === 'string' ? parsed.version : undefined;
  } catch {
    return undefined;
  }
}
