/** Rules that do not watch a run, and the reasons that there are. */

/** Why a rule does not watch a run. */
export const UNWATCHED_WHY = [
  /** By name. */
  'left-out',
  /** Only promises to users are checked. */
  'no-promise',
  /** It keeps books in a way that the peer does not claim to. */
  'not-asked-for',
  /** Whoever runs it gave a list of invariants. */
  'not-listed',
  /** It holds servers to what their messages say, and the peer does not say what that is. */
  'nothing-claimed',
  /** It reads what servers write of their logs, and the peer keeps its log in files of its own. */
  'log-in-blobs',
  /** It reads all of a server's log, and the peer shows only what is applied. */
  'log-not-shown',
  /** It looks at a state that the peer does not show, as those in the lab's own style. */
  'state-hidden',
  /** It judges what such peers say or do under the paper's names, and found none of that in this run. */
  'nothing-to-judge',
] as const;

/** A rule that was not checked in a run, and why. */
export interface Unwatched {
  readonly name: string;
  readonly why: (typeof UNWATCHED_WHY)[number];
}
