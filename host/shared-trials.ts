/** Passes what the main thread has learned about a class to its workers, which then need no trial run. */
import { createHash } from 'node:crypto';
import { getEnvironmentData, isMainThread } from 'node:worker_threads';
import { shareWithWorkers } from '../lib/node/inheritance.ts';
import type { Findings, Overrides } from './class/calibration.ts';
import type { TrialCache } from './class/learn.ts';

/** The keys of the peers that this thread has created. */
const created = new Set<string>();

/**
 * The cache for the class whose bundle is `script`. Functions among the options can be compared only
 * by their text, so two peers that look alike may differ. Neither then shares its trial runs.
 */
export function sharedTrials(script: string, options: Overrides, isIsolated: boolean): TrialCache {
  const { kind, claims, timer, content, files, restarts, showsLog, service } = options;
  const texts = [
    kind,
    claims,
    timer,
    content,
    files,
    restarts,
    showsLog,
    isIsolated,
    ...Object.values(service ?? {}),
  ];
  const described = texts.map((each) => (typeof each === 'object' ? '' : String(each)));
  const digest = createHash('sha256').update(script).update(JSON.stringify(described));
  const key = `raft-sim trial runs ${digest.digest('hex')}`;
  const isAmbiguous = created.has(key);
  created.add(key);
  const own = new Map<string, Findings>();
  if (isMainThread) shareWithWorkers(key, isAmbiguous ? new Map() : own);
  return isAmbiguous ? own : ((getEnvironmentData(key) as TrialCache | undefined) ?? own);
}
