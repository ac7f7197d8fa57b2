/** The overview of the whole run, which also acts as a slider. */
import { useLayoutEffect, useMemo, useRef } from 'preact/hooks';
import { overviewShapes, Strip, stripHeight, windowOnStrip } from '../diagram/overview-shapes.ts';
import { paint } from '../diagram/paint.ts';
import type { Scene } from '../diagram/scene.ts';
import { THEMES, type ThemeName } from '../model/colours.ts';
import { positionText } from '../model/text.ts';
import type { Camera } from './common/camera.ts';
import { pixels } from './common/components.tsx';
import { useSize } from './common/hooks.ts';

interface Props {
  readonly scene: Scene;
  readonly at: number;
  readonly camera: Camera;
  readonly theme: ThemeName;
  readonly go: (at: number) => void;
}

export function Overview({ scene, at, camera, theme, go }: Props) {
  const { top, height } = camera.window;
  const found = camera.scene.rows.only;
  const { run } = scene;
  const [element, { width }] = useSize<HTMLDivElement>();
  const canvas = useRef<HTMLCanvasElement>(null);
  const tall = stripHeight(run.servers);
  const shapes = useMemo(() => overviewShapes(scene, width, found), [scene, width, found]);
  useLayoutEffect(() => {
    if (canvas.current !== null && width > 0) {
      paint(canvas.current, width, tall, shapes, THEMES[theme], scene.hueOf);
    }
  }, [shapes, width, tall, theme]);
  const strip = new Strip(width, run.length);
  const [left, right] = windowOnStrip(camera.scene, strip, top, height);
  const drag = (event: PointerEvent & { currentTarget: HTMLElement }): void => {
    if (event.type === 'pointerdown') event.currentTarget.setPointerCapture(event.pointerId);
    else if ((event.buttons & 1) === 0) return;
    const { left: edge } = event.currentTarget.getBoundingClientRect();
    go(strip.positionAt(event.clientX - edge));
  };
  const key = (event: KeyboardEvent): void => {
    const by = { ArrowRight: 1, ArrowLeft: -1 }[event.key];
    if (by === undefined) return;
    go(at + by * Math.max(1, Math.round(run.length / 100)));
    event.preventDefault();
  };
  return (
    <div
      ref={element}
      class="overview"
      role="slider"
      tabIndex={0}
      aria-label="Overview of the whole run"
      aria-valuemin={-1}
      aria-valuemax={run.length - 1}
      aria-valuenow={at - 1}
      aria-valuetext={positionText(at)}
      style={pixels({ height: tall })}
      onPointerDown={drag}
      onPointerMove={drag}
      onKeyDown={key}
    >
      <canvas ref={canvas} aria-hidden="true" style={pixels({ width, height: tall })} />
      <div class="seen" style={pixels({ left, width: Math.max(4, right - left) })} />
      <div class="cursor" style={pixels({ left: strip.xOf(at) })} />
    </div>
  );
}
