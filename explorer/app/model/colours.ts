/**
 * The colours of both themes.
 *
 * Terms use the eight colour-blind-safe hues of Okabe and Ito, adjusted in lightness for contrast,
 * and the term number is always printed with the colour. Red is reserved for violations.
 */
import type { RunData } from '../../data/run-data.ts';
import type { Lanes } from './lanes.ts';

export type ThemeName = 'light' | 'dark';

export interface Theme {
  readonly page: string;
  readonly panel: string;
  readonly raised: string;
  readonly line: string;
  readonly text: string;
  readonly muted: string;
  /** The selection and the keyboard focus. */
  readonly accent: string;
  readonly selected: string;
  readonly violation: string;
  readonly violationWash: string;
  readonly past: string;
  readonly future: string;
  /** Messages that a later one overtook. */
  readonly stale: string;
  readonly fault: string;
  /** Dropped messages. */
  readonly dropped: string;
  readonly added: string;
  readonly removed: string;
  /** The hues of terms: see {@link assignHues}. */
  readonly terms: readonly string[];
  /** The text colour on each of `terms`. */
  readonly onTerms: readonly string[];
}

const WHITE = '#ffffff';
const BLACK = '#111418';

export const THEMES: Readonly<Record<ThemeName, Theme>> = {
  light: {
    page: '#f6f7f9',
    panel: '#ffffff',
    raised: '#eef0f3',
    line: '#d8dce2',
    text: '#1b1f24',
    muted: '#59616b',
    accent: '#1f5fbf',
    selected: '#dce9fb',
    violation: '#b3001b',
    violationWash: '#fdecee',
    past: '#0b5cad',
    future: '#b05200',
    stale: '#8a5a00',
    fault: '#8d95a0',
    dropped: '#6a727d',
    added: '#00694c',
    removed: '#7a4a00',
    terms: ['#3d434b', '#c47f00', '#2b8cc4', '#00805b', '#9c9200', '#0063a3', '#c25100', '#ac5488'],
    onTerms: [WHITE, BLACK, BLACK, WHITE, BLACK, WHITE, WHITE, WHITE],
  },
  dark: {
    page: '#14171b',
    panel: '#1b1f24',
    raised: '#262b32',
    line: '#363d46',
    text: '#e6e9ed',
    muted: '#a3acb7',
    accent: '#7db4ff',
    selected: '#1f3a5c',
    violation: '#ff7a85',
    violationWash: '#3a1b20',
    past: '#7db4ff',
    future: '#ffad66',
    stale: '#f0b84a',
    fault: '#77808c',
    dropped: '#98a1ac',
    added: '#5fd3a8',
    removed: '#e6b566',
    terms: ['#b9c0c9', '#e69f00', '#56b4e9', '#1fb58a', '#b5ae5c', '#4f9be0', '#ee7d2e', '#dd94bd'],
    onTerms: [BLACK, BLACK, BLACK, BLACK, BLACK, BLACK, BLACK, BLACK],
  },
};

/** A named colour, or a number that selects a term's hue. */
export type Ink = Exclude<keyof Theme, 'terms' | 'onTerms'> | number;

export function resolveInk(ink: Ink, theme: Theme): string {
  return typeof ink === 'number' ? theme.terms[ink % theme.terms.length]! : theme[ink];
}

/** Indices into `Theme.terms`: orange, blue, green, purple, then the same in other shades. */
const STRONG = [1, 5, 3, 7, 6, 2, 3, 7];
const FAMILIES = 4;
const QUIET = [0, 4];

/**
 * Maps a term to an index into `Theme.terms`.
 *
 * With term mod 8, rival leaders could both be blue. Instead, the strong hues rotate among the
 * terms that had a leader, so that any four consecutive ones are distinct. Terms without a leader
 * are grey or olive. The two terms of a conflict never share a hue family.
 */
export function assignHues({ conflict, servers }: RunData, lanes: Lanes): (term: number) => number {
  const rivals = [conflict?.earlier, conflict?.later].flatMap((side) =>
    side && side.node > 0 ? [lanes.at(side.node, side.event + 1).term] : [],
  );
  const terms = new Set(rivals);
  for (let node = 1; node <= servers; node++) {
    // The last election may still be won.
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
