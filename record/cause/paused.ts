/** Withholds the findings that a paused goroutine can make false. */
import { resolveOptions } from '../../sim/peer/peer-options.ts';
import type { FindingKind } from './kinds.ts';
import type { Steps } from './steps.ts';

/** The findings that take what a step has changed for the result of its input. */
const ABOUT_INPUT: ReadonlySet<FindingKind> = new Set([
  'obeyed-older-term',
  'carried-vote',
  'led-in-adopted-term',
  'appended-as-follower',
  'dropped-matching',
  'voted-for-older-log',
  'stored-other-entries',
  'acknowledged-other-entries',
  'committed-other-entries',
  'skipped-pre-vote',
  'counted-older-reply',
  'ignored-newer-term',
  'heeded-old-snapshot',
]);

/**
 * Whether a finding of this kind may be false in this run. In a lab solution, and with the option `pauses`
 * of a peer in Go, a goroutine may stop until its server's next input. Its changes then appear in that step.
 */
export function mayBlameOtherInput(
  { recording, isForIdentity }: Steps,
  kind: FindingKind,
): boolean {
  return !isForIdentity && ABOUT_INPUT.has(kind) && mayPause(recording);
}

export function mayPause({ peer, schedule }: Steps['recording']): boolean {
  return peer.adapterTraits?.mayPause?.(resolveOptions(peer, schedule.config.options)) === true;
}
