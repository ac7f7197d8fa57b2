/**
 * Runs regressions as their generated tests do, in a process of its own. Its input is the JSON of a
 * list of `Job`s, and it writes each `Replay` to the file `result` of its job.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import type * as Api from '../../api/regression.ts';
import type { Peer } from '../../contract/peer.ts';

export interface Job {
  readonly project: string;
  readonly regression: string;
  readonly result: string;
}

export interface Replay {
  /** The test passes if this is `pass`. It is the error's message if the replay has thrown. */
  readonly report: string;
  readonly verdict: string;
  /** Whether the run violates the check that the regression was saved for. */
  readonly isSavedCheck: boolean;
  readonly warnings: readonly { readonly code: string; readonly message: string }[];
}

const url = (...parts: string[]): URL => pathToFileURL(join(...parts));
const { replayRegression } = (await import(url(process.cwd(), 'api.js').href)) as typeof Api;

let warnings: Replay['warnings'] = [];
process
  .removeAllListeners('warning')
  .on('warning', ({ code = '', message }: Error & { code?: string }) => {
    warnings = [...warnings, { code, message }];
  });

function replay(file: URL, peer: Peer): Omit<Replay, 'warnings'> {
  const { expect } = JSON.parse(readFileSync(file, 'utf8')) as { expect: { property: string } };
  try {
    const { report, verdict, violation, warning } = replayRegression(file, peer);
    // A process may emit a warning only once, although each test file would show it.
    if (warning !== undefined) warnings = [{ code: '', message: warning }];
    return { report, verdict, isSavedCheck: violation?.property === expect.property };
  } catch (error) {
    return { report: String(error), verdict: 'error', isSavedCheck: false };
  }
}

for (const { project, regression, result } of JSON.parse(readFileSync(0, 'utf8')) as Job[]) {
  process.chdir(project);
  const { default: peer } = (await import(url(project, 'peer.ts').href)) as { default: Peer };
  warnings = [];
  const outcome = replay(url(project, regression), peer);
  // Node delivers a warning in a later tick.
  await setImmediate();
  writeFileSync(result, JSON.stringify({ ...outcome, warnings }, null, 2));
}
