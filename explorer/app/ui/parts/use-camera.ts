/** Which rows list and diagram show, and how high these are. */
import { useMemo, useState } from 'preact/hooks';
import type { Scene, Window } from '../../diagram/scene.ts';
import { ROW } from '../../model/rows.ts';
import { topToShow } from '../../model/scroll.ts';
import { clamp, type Range } from '../../model/view.ts';
import { zoomAround, zoomToFit, type Zoom } from '../../model/zoom.ts';
import type { Size } from './hooks.ts';
import { useTop } from './use-top.ts';

export interface Camera {
  /** With its rows zoomed and filtered. */
  readonly scene: Scene;
  readonly window: Window;
  readonly setSize: (size: Size) => void;
  readonly scrollTo: (top: number) => void;
  /** What is `y` pixels below the top stays there. Default: the selected event if it can be seen, else the middle. */
  readonly zoomBy: (factor: number, y?: number) => void;
  readonly fit: (range: Range) => void;
}

/** Follows the `selected` event. `only`: what the filter has found, if there is one. */
export function useCamera(whole: Scene, selected: number, only: readonly number[] | null): Camera {
  const [size, setSize] = useState<Size>({ width: 0, height: 0 });
  const [pitch, setPitch] = useState(ROW);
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
  const own = rows.yOf(selected) - top;
  return {
    scene,
    window: useMemo(() => ({ top, ...size }), [top, size]),
    setSize,
    scrollTo: (to) => setTop(clamp(Math.round(to), 0, Math.max(0, rows.height - height))),
    zoomBy: (factor, y = own >= 0 && own <= height ? own : height / 2) =>
      take(zoomAround(rows, height, pitch * factor, (top + y) / pitch, y)),
    fit: (range) => take(zoomToFit(rows, height, range)),
  };
}
