/** Chunks of runs some of which were lost with their workers: the others are done without them, and none is forgotten. */
import type { Chunk, ChunkResult, RunsKind } from './chunk.ts';
import { isSame, type RunId, type Without } from './kind.ts';
import type { FirstSeed } from './seeds.ts';

/** In place of the hash of a run that was lost. */
export const NO_HASH = 'dead'.repeat(4);

export function withoutRuns<I extends RunId, F extends RunId, T>({
  lose,
}: Pick<RunsKind<FirstSeed, I, F, T>, 'lose'>): Without<Chunk<I>, ChunkResult<F, T>> {
  return {
    idAt: ({ runs }, place) => runs[place]!,
    leaveOut: ({ runs }, place) => ({ runs: runs.toSpliced(place, 1) }),
    merge({ runs }, result, lost, isMissing) {
      const hashes = [...result.hashes];
      const limits = [...result.limits];
      let { totals } = result;
      runs.forEach((id, at) => {
        const note = lost.find((each) => isSame(each, id));
        // What is known of it already counts for more.
        const isKnown = [...result.failures, ...result.limits].some((each) => isSame(each, id));
        if (note === undefined || isKnown) return;
        if (isMissing) hashes.splice(at, 0, NO_HASH);
        totals = lose(totals, id, at, isMissing);
        limits.push(note);
      });
      const placeOf = (note: RunId): number => runs.findIndex((id) => isSame(id, note));
      limits.sort((a, b) => placeOf(a) - placeOf(b));
      return { ...result, hashes, totals, limits };
    },
  };
}
