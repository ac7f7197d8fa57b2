/** Interrupted campaigns, for tests that resume them. */
import { readFileSync, writeFileSync } from 'node:fs';
import { inThisThread } from '../campaign/engine/testing.ts';
import { FuzzJournal } from '../campaign/kinds/fuzz/journal.ts';
import type { CampaignRequest } from '../campaign/kinds/fuzz/definition.ts';
import { runFuzz, type FuzzOutcome, type FuzzState } from '../campaign/kinds/fuzz/fuzz.ts';
import { fuzzJobs } from '../campaign/kinds/fuzz/runs.ts';
import { scenarioNamed } from '../scenarios/index.ts';
import type { RaftSimError } from '../lib/errors.ts';
import { temporaryFolder } from './temporary-folder.ts';

/** Fails within a few seeds. */
export const scenario = scenarioNamed('canary')!;
export const request: CampaignRequest = {
  spec: { scenario: 'canary', peersMin: 3, peersMax: 4, firstSeed: 1n, lastSeed: 30n },
  timeMs: null,
  maxFailures: 3,
  strict: false,
};
/** Stands in for the digest of the regressions. */
export const corpus = '0'.repeat(16);

/** Runs the campaign in this thread and passes each state to `note`. */
export function campaign(
  note: (state: FuzzState) => void,
  failuresDirectory: string,
  from?: FuzzState,
  asked = request,
): Promise<FuzzOutcome> {
  const { spec, timeMs, maxFailures } = asked;
  let clock = 0;
  return runFuzz(
    { spec, scenario, jobs: 1, timeMs, maxFailures, failuresDirectory, from, journal: { note } },
    {
      nowMs: () => (clock += 1),
      interrupt: new AbortController().signal,
      onProgress: () => undefined,
    },
    inThisThread(fuzzJobs, spec),
  );
}

/** The state of the campaign after two chunks, where it stops. */
export async function halfWay(): Promise<FuzzState> {
  const states: FuzzState[] = [];
  const asked = { ...request, spec: { ...request.spec, lastSeed: 12n } };
  await campaign((state) => states.push(state), temporaryFolder(), undefined, asked);
  return states.find(({ lastSeed }) => lastSeed === 8n)!;
}

/**
 * Writes the journal of a campaign in this state, owned by a process that has ended. Returns its
 * path.
 */
export function cutOff(directory: string, state: FuzzState, asked = request): string {
  const journal = new FuzzJournal({
    directory,
    scenario,
    request: asked,
    corpus,
    resumed: null,
    nowMs: () => 0,
    onError,
  });
  journal.note(state, true);
  const path = journal.keep()!;
  edit(path, ['owner'], { pid: 2 ** 31, started: '' });
  return path;
}

function onError(error: RaftSimError): never {
  throw error;
}

/** Overwrites a field of a journal. */
export function edit(path: string, steps: readonly string[], value: unknown): void {
  const file = JSON.parse(readFileSync(path, 'utf8')) as Record<string, unknown>;
  let parent = file;
  for (const step of steps.slice(0, -1)) parent = parent[step] as Record<string, unknown>;
  parent[steps.at(-1)!] = value;
  writeFileSync(path, JSON.stringify(file));
}
