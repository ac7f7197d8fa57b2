/** The scroll offset and zoom that the list and the diagram share. */
import { useMemo, useState, useCallback, useLayoutEffect, useRef } from 'preact/hooks';
import type { Scene, Viewport } from '../../diagram/scene.ts';
import {
  MIN_TEXT_PITCH,
  ROW,
  topToShow,
  zoomAround,
  zoomToFit,
  TALL_ROW,
  type Zoom,
} from '../../model/rows.ts';
import { clamp, openingView, type Range } from '../../model/view.ts';
import type { Size } from './hooks.ts';

export interface Camera {
  /** The scene with the zoom and filter applied. */
  readonly scene: Scene;
  readonly window: Viewport;
  /** The zoom factor. 1 is the default row height. */
  readonly scale: number;
  readonly setSize: (size: Size) => void;
  readonly scrollTo: (top: number) => void;
  /**
   * Zooms around the point `y` pixels below the top. The default is the selected event if it is
   * visible, otherwise the centre.
   */
  readonly zoomBy: (factor: number, y?: number) => void;
  readonly fit: (range: Range) => void;
}

/** Keeps the `selected` event visible. `only` holds the filter's matches, or null. */
export function useCamera(whole: Scene, selected: number, only: readonly number[] | null): Camera {
  const [size, setSize] = useState<Size>({ width: 0, height: 0 });
  // A narrow screen hides the list while it displays the diagram, which reads better with low rows.
  const [defaultPitch] = useState(() => (matchMedia('(width < 900px)').matches ? ROW : TALL_ROW));
  const [pitch, setPitch] = useState(defaultPitch);
  const scene = useMemo(
    () => ({ ...whole, rows: whole.rows.through({ pitch, only }) }),
    [whole, pitch, only],
  );
  const { rows, run } = scene;
  const { height } = size;
  const [top, setTop] = useTop(`${run.hash} ${selected} ${height} ${only?.length}`, (old) =>
    height === 0 ? 0 : topToShow(rows.yOf(selected) - ROW / 2, old, height, rows.height),
  );
  const take = (zoom: Zoom): void => {
    setPitch(zoom.pitch);
    setTop(zoom.top);
  };
  const openingPitch = useRef(defaultPitch);
  // Once its size is known, a page that no link has moved shows both facts of the conflict.
  useLayoutEffect(() => {
    if (height === 0 || scene.pins.size < 2 || selected !== openingView(run).at - 1) return;
    const events = [selected, ...scene.pins.keys()];
    const zoom = zoomToFit(rows, height, [Math.min(...events), Math.max(...events)], defaultPitch);
    openingPitch.current = zoom.pitch;
    take(zoom);
  }, [height === 0]);
  // If that left no room for the text of rows, the first move zooms in again.
  useLayoutEffect(() => {
    if (pitch === openingPitch.current && pitch < MIN_TEXT_PITCH)
      take(zoomToFit(rows, height, [selected, selected], defaultPitch));
  }, [selected, run]);
  const own = rows.yOf(selected) - top;
  return {
    scene,
    window: useMemo(() => ({ top, ...size }), [top, size]),
    scale: pitch / defaultPitch,
    setSize,
    scrollTo: (to) => setTop(clamp(Math.round(to), 0, Math.max(0, rows.height - height))),
    zoomBy: (factor, y = own >= 0 && own <= height ? own : height / 2) =>
      take(zoomAround(rows, height, pitch * factor, (top + y) / pitch, y)),
    fit: (range) => take(zoomToFit(rows, height, range)),
  };
}

/**
 * A scroll offset that follows the selection until the user scrolls, and again when `key` changes.
 * `follow` maps the old offset to one that reveals the selection. It runs during rendering rather
 * than in an effect, which would render every step twice.
 */
function useTop(key: string, follow: (old: number) => number): [number, (top: number) => void] {
  const kept = useRef({ key: '', top: 0 });
  const [, setDrawn] = useState(0);
  if (kept.current.key !== key) kept.current = { key, top: follow(kept.current.top) };
  const setTop = useCallback((top: number) => {
    if (kept.current.top === top) return;
    kept.current.top = top;
    setDrawn((count) => count + 1);
  }, []);
  return [kept.current.top, setTop];
}
