/**
 * Which hue each term has. By term mod 8, rival leaders could both be blue. So the strong hues go round among the terms that
 * had a leader, and any four in a row are far apart. Elections that nobody won are grey or olive.
 */
import type { RunData } from '../../data/run-data.ts';
import type { Lanes } from '../model/lanes.ts';

/** Places in `Theme.terms`: orange, blue, green, purple, and again in other shades. */
const STRONG = [1, 5, 3, 7, 6, 2, 3, 7];
const FAMILIES = 4;
const QUIET = [0, 4];

/** From a term to its place in `Theme.terms`. The two terms of a conflict never look alike. */
export function huesOf({ conflict, servers }: RunData, lanes: Lanes): (term: number) => number {
  const rivals = [conflict?.earlier, conflict?.later].flatMap((side) =>
    side && side.node > 0 ? [lanes.at(side.node, side.event + 1).term] : [],
  );
  const terms = new Set(rivals);
  for (let node = 1; node <= servers; node++) {
    // The last election may yet be won.
    terms.add(lanes.of(node).at(-1)!.term);
    for (const { role, term } of lanes.of(node)) if (role === 'leader') terms.add(term);
  }
  terms.delete(0);
  const places = new Map<number, number>();
  let next = 0;
  for (const term of [...terms].sort((a, b) => a - b)) {
    const rival = rivals.includes(term) ? places.get(Math.min(...rivals)) : undefined;
    if (rival !== undefined && (next - rival) % FAMILIES === 0) next++;
    places.set(term, next++);
  }
  return (term) => {
    const place = places.get(term);
    return place === undefined ? QUIET[term % QUIET.length]! : STRONG[place % STRONG.length]!;
  };
}
