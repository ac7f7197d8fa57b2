/** The space-time diagram: a canvas for the eye. All that it shows is in the list and the panels too. */
import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { THEMES, type ThemeName } from '../model/colours.ts';
import { diagramShapes, hitAt, type Hit } from '../diagram/diagram-shapes.ts';
import { paint } from '../canvas/paint.ts';
import type { Scene } from '../diagram/scene.ts';
import { fateText, sentenceText } from '../model/words.ts';
import type { Size } from './parts/hooks.ts';
import { LaneHeads } from './parts/lane-heads.tsx';
import { Scroller } from './parts/scroller.tsx';
import { pixels } from './parts/pixels.ts';
import type { View } from '../model/view.ts';
import type { Camera } from './parts/use-camera.ts';

interface Props {
  readonly camera: Camera;
  readonly view: View;
  readonly theme: ThemeName;
  readonly change: (part: Partial<View>) => void;
  readonly onMessage: (message: number) => void;
  readonly onServer: (server: number) => void;
}

/** A pointer that moves further while it is down, in pixels, selects a range. */
const DRAG = 6;
/** So many pixels of the wheel zoom by a factor of two. */
const WHEEL = 200;

export function Diagram({ camera, view, theme, change, onMessage, onServer }: Props) {
  const { scene, window } = camera;
  const { top, ...size } = window;
  const { rows } = scene;
  const { at, message, server, causes, range } = view;
  const canvas = useRef<HTMLCanvasElement>(null);
  const drag = useRef<{ y: number; hasMoved: boolean } | null>(null);
  const [hover, setHover] = useState<Hover | null>(null);
  const shapes = useMemo(
    () => diagramShapes(scene, window, { event: at - 1, message, server, causes }),
    [scene, window, at, message, server, causes],
  );
  useLayoutEffect(() => {
    if (canvas.current !== null && size.width > 0) {
      paint(canvas.current, size.width, size.height, shapes, THEMES[theme], scene.hueOf);
    }
  }, [shapes, theme]);
  const hitOf = (pointer: MouseEvent): Hit | null =>
    hitAt(scene, window, shapes, pointer.offsetX, pointer.offsetY);
  const press = ({ pointerType, pointerId, offsetY }: PointerEvent): void => {
    // A finger scrolls.
    drag.current = pointerType === 'touch' ? null : { y: top + offsetY, hasMoved: false };
    canvas.current?.setPointerCapture(pointerId);
  };
  const choose = (pointer: MouseEvent): void => {
    const hit = drag.current?.hasMoved ? null : hitOf(pointer);
    drag.current = null;
    if (hit?.kind === 'event') change({ at: hit.event + 1, range: null });
    if (hit?.kind === 'message') onMessage(hit.message);
  };
  const point = (pointer: PointerEvent): void => {
    const from = pointer.buttons === 1 ? drag.current : null;
    const y = top + pointer.offsetY;
    if (from !== null && (from.hasMoved ||= Math.abs(y - from.y) > DRAG)) {
      change({ range: [rows.eventAt(Math.min(y, from.y)), rows.eventAt(Math.max(y, from.y))] });
    }
    const hit = from === null ? hitOf(pointer) : null;
    setHover(hit && { hit, shapes, x: pointer.offsetX, y: pointer.offsetY });
  };
  const wheel = (turn: WheelEvent): void => {
    if (!turn.ctrlKey && !turn.metaKey) return;
    turn.preventDefault();
    camera.zoomBy(2 ** (-turn.deltaY / WHEEL), turn.offsetY);
  };
  return (
    <div class="diagram">
      <LaneHeads scene={scene} at={at} selected={server} width={size.width} onServer={onServer} />
      <Scroller
        class="canvas"
        tabIndex={0}
        role="group"
        aria-label="Diagram"
        rowsHeight={scene.rows.height}
        top={top}
        onTop={camera.scrollTo}
        onSize={camera.setSize}
      >
        <canvas
          ref={canvas}
          role="img"
          aria-label="Space-time diagram: a lane for each server, time downwards, messages as arrows. The list of events says the same in words."
          style={pixels({ width: size.width, height: size.height })}
          class={hover?.hit.kind === 'message' ? 'pointing' : ''}
          onClick={choose}
          onPointerDown={press}
          onWheel={wheel}
          onPointerMove={point}
          onPointerLeave={() => setHover(null)}
        />
        {range !== null && (
          <div
            class="range"
            style={pixels({
              top: rows.rowOf(range[0]) * rows.pitch - top,
              height: (rows.rowOf(range[1]) + 1 - rows.rowOf(range[0])) * rows.pitch,
            })}
          />
        )}
        {hover?.shapes === shapes && <Tooltip hover={hover} scene={scene} size={size} />}
      </Scroller>
    </div>
  );
}

interface Hover {
  readonly hit: Hit;
  /** The picture in which it was found; in another it means nothing. */
  readonly shapes: unknown;
  readonly x: number;
  readonly y: number;
}

function Tooltip({
  hover: { hit, x, y },
  scene: { run },
  size,
}: {
  readonly hover: Hover;
  readonly scene: Scene;
  readonly size: Size;
}) {
  // On the side on which there is more room.
  const style = {
    ...(x < size.width / 2 ? pixels({ left: x + 14 }) : pixels({ right: size.width - x + 14 })),
    ...(y < size.height / 2 ? pixels({ top: y + 12 }) : pixels({ bottom: size.height - y + 12 })),
  };
  if (hit.kind === 'event') {
    const event = run.event(hit.event);
    return (
      <div class="tooltip" aria-hidden="true" style={style}>
        {sentenceText(event)}
      </div>
    );
  }
  const message = run.messages[hit.message]!;
  return (
    <div class="tooltip" aria-hidden="true" style={style}>
      <b>
        n{message.from} → n{message.to}
      </b>{' '}
      {message.says} <span class="muted">(message {message.number})</span>
      <br />
      {message.sentIn < 0 ? 'sent as the run began' : `sent in #${message.sentIn}`},{' '}
      {fateText(run, message)}
    </div>
  );
}
