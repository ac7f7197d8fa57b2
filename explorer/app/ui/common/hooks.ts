/** Hooks for element sizes, the theme, the view in the URL, and filter matches. */
import type { RefObject } from 'preact';
import { useEffect, useLayoutEffect, useRef, useState, useCallback, useMemo } from 'preact/hooks';
import type { RunData } from '../../../data/run-data.ts';
import { THEMES, type ThemeName, type Theme } from '../../model/colours.ts';
import { parseFilter } from '../../model/filter.ts';
import { parseHash, printHash, openingView, type View } from '../../model/view.ts';

export interface Size {
  readonly width: number;
  readonly height: number;
}

/** Tracks the inner size of an element, excluding scroll bars. */
export function useSize<E extends HTMLElement>(): [RefObject<E | null>, Size] {
  const element = useRef<E>(null);
  const [size, setSize] = useState<Size>({ width: 0, height: 0 });
  useLayoutEffect(() => {
    const { current } = element;
    if (current === null) return;
    const measure = (): void => {
      const { clientWidth: width, clientHeight: height } = current;
      setSize((old) => (old.width === width && old.height === height ? old : { width, height }));
    };
    measure();
    const observer = new ResizeObserver(measure);
    observer.observe(current);
    return () => observer.disconnect();
  }, []);
  return [element, size];
}

const STORED = 'raft-sim-theme';

/** Returns the theme (the stored choice, or else the system's) and a function that toggles it. */
export function useTheme(): [ThemeName, () => void] {
  const [chosen, setChosen] = useState<ThemeName | null>(storedTheme);
  const [system, setSystem] = useState<ThemeName>(systemTheme);
  useEffect(() => {
    const media = matchMedia('(prefers-color-scheme: dark)');
    const follow = (): void => setSystem(systemTheme());
    media.addEventListener('change', follow);
    return () => media.removeEventListener('change', follow);
  }, []);
  const name = chosen ?? system;
  useLayoutEffect(() => applyTheme(name), [name]);
  const toggle = (): void => {
    const next = name === 'dark' ? 'light' : 'dark';
    setChosen(next);
    try {
      localStorage.setItem(STORED, next);
    } catch {
      // Some browsers deny storage to local files. The choice then lasts until a reload.
    }
  };
  return [name, toggle];
}

function storedTheme(): ThemeName | null {
  try {
    const name = localStorage.getItem(STORED);
    return name === 'light' || name === 'dark' ? name : null;
  } catch {
    return null;
  }
}

function systemTheme(): ThemeName {
  return matchMedia('(prefers-color-scheme: dark)').matches ? 'dark' : 'light';
}

/** Copies `text` to the clipboard and returns whether that succeeded. */
export async function copyText(text: string): Promise<boolean> {
  try {
    await navigator.clipboard.writeText(text);
    return true;
  } catch {
    return false;
  }
}

/** Publishes the theme's colours as CSS custom properties, so that styles match the canvases. */
export function applyTheme(name: ThemeName): void {
  const { style, dataset } = document.documentElement;
  const { terms, onTerms, ...plain }: Theme = THEMES[name];
  for (const [token, colour] of Object.entries(plain)) style.setProperty(`--${token}`, colour);
  terms.forEach((colour, i) => {
    style.setProperty(`--term-${i}`, colour);
    style.setProperty(`--on-term-${i}`, onTerms[i]!);
  });
  style.colorScheme = name;
  dataset['theme'] = name;
}

/** The parts of a view that Back restores. Typing a filter, for example, adds no history. */
const SELECTION = ['at', 'server', 'message', 'branch'] as const;

/**
 * Keeps the view in the URL fragment. Its numbers are not clamped, because they may refer to a
 * branch that has not run yet. Each selection gets an entry in the browser's history, for Back.
 */
export function useView(run: RunData): [View, (change: Partial<View>) => void] {
  const [view, setView] = useState(() => linkedView(run));
  useEffect(() => {
    const follow = (): void => setView(linkedView(run));
    addEventListener('hashchange', follow);
    return () => removeEventListener('hashchange', follow);
  }, [run]);
  useEffect(() => {
    const hash = printHash(view);
    if (location.hash === hash) return;
    const linked = linkedView(run);
    const isNew = SELECTION.some((part) => view[part] !== linked[part]);
    // Debounce, because browsers limit the rate of history updates.
    const timer = setTimeout(
      () => history[isNew ? 'pushState' : 'replaceState'](null, '', hash),
      60,
    );
    return () => clearTimeout(timer);
  }, [view]);
  const change = useCallback((part: Partial<View>) => setView((old) => ({ ...old, ...part })), []);
  return [view, change];
}

function linkedView(run: RunData): View {
  const linked = parseHash(location.hash);
  // A link to an event omits the default tab.
  return { ...openingView(run), ...(linked.at === undefined ? {} : { tab: 'state' }), ...linked };
}

export interface Matches {
  /** The matching events in ascending order, or null if the filter is empty or invalid. */
  readonly found: readonly number[] | null;
  /** The number of events scanned so far. */
  readonly seen: number;
  /** What is wrong with the filter, or null. */
  readonly why: string | null;
}

/** The time limit of a slice. Most runs need only one. */
const SLICE_MS = 25;
/** The interval at which partial results are displayed. */
const SHOW_MS = 300;
/** The number of events scanned between clock checks. */
const BATCH = 256;

const NOTHING: readonly number[] = [];

/** Finds the events that match a filter. It scans in slices, so that typing stays responsive. */
export function useMatches(run: RunData, text: string): Matches {
  const filter = useMemo(() => parseFilter(text, run.servers, run.test?.names), [text, run]);
  const [result, setResult] = useState<{
    run: RunData;
    of: unknown;
    found: readonly number[];
    seen: number;
  }>({
    run,
    of: null,
    found: [],
    seen: 0,
  });
  useEffect(() => {
    if (filter.kind !== 'some') return;
    const found: number[] = [];
    let seen = 0;
    let timer = 0;
    let shown = -Infinity;
    const scan = (): void => {
      const start = performance.now();
      while (seen < run.length && performance.now() < start + SLICE_MS) {
        for (const end = Math.min(run.length, seen + BATCH); seen < end; seen++) {
          if (filter.test(run.event(seen), run)) found.push(seen);
        }
      }
      if (seen === run.length || start > shown + SHOW_MS) {
        shown = start;
        setResult({ run, of: filter, found: [...found], seen });
      }
      if (seen < run.length) timer = setTimeout(scan);
    };
    scan();
    return () => clearTimeout(timer);
  }, [run, filter]);
  if (filter.kind === 'all') return { found: null, seen: run.length, why: null };
  if (filter.kind === 'wrong') return { found: null, seen: run.length, why: filter.why };
  // Discard matches that belong to another branch.
  return {
    found: result.run === run ? result.found : NOTHING,
    seen: result.of === filter ? result.seen : 0,
    why: null,
  };
}
