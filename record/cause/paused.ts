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
 * Whether a finding of this kind may be false in this run. With the option `pauses` of a peer in Go, a
 * goroutine stops until its server's next input, and its changes then appear in that input's step.
 */
export function mayBlameOtherInput(
  { recording, isForIdentity }: Steps,
  kind: FindingKind,
): boolean {
  const { peer, schedule } = recording;
  if (isForIdentity || peer.adapterTraits?.isBlocking !== true || !ABOUT_INPUT.has(kind))
    return false;
  return Number(resolveOptions(peer, schedule.config.options)['pauses']) > 0;
}
