/**
 * The space-time diagram with its lane headers and zoom bar. Everything on the canvas is also
 * available as text, in the list and the panels.
 */
import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { plural } from '../../../record/format/format.ts';
import type { ServerData } from '../../data/run-data.ts';
import { diagramShapes, hitAt, type Hit } from '../diagram/diagram-shapes.ts';
import { paint } from '../diagram/paint.ts';
import { hasRuler, laneSpacing, laneX, type Scene } from '../diagram/scene.ts';
import { THEMES, type ThemeName } from '../model/colours.ts';
import { membershipOf } from '../model/lanes.ts';
import { rangeStats } from '../model/summary.ts';
import {
  deliveryText,
  sentenceText,
  serverName,
  ROLE_SIGNS,
  countText,
  durationText,
  unlessHidden,
} from '../model/text.ts';
import type { View, Range } from '../model/view.ts';
import type { Camera } from './common/camera.ts';
import type { Commands } from './common/commands.ts';
import { Scroller, pixels, KnownTerm, Term } from './common/components.tsx';
import type { Size } from './common/hooks.ts';

interface Props {
  readonly camera: Camera;
  readonly view: View;
  readonly theme: ThemeName;
  readonly change: (part: Partial<View>) => void;
  readonly onMessage: (message: number) => void;
  readonly onServer: (server: number) => void;
}

/** Dragging further than this, in pixels, selects a range. */
const DRAG = 6;
/** This much wheel movement, in pixels, zooms by a factor of two. */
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
    // A touch drag scrolls instead of selecting.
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
          aria-label="Space-time diagram: a lane for each server, time downwards, messages as arrows. The event list has the same information as text."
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
  /** The shapes that were hit-tested. The hover is stale once they change. */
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
  // Open towards the side with more space.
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
        {serverName(run, message.from)} → {serverName(run, message.to)}
      </b>{' '}
      {message.says} <span class="muted">(message {message.number})</span>
      <br />
      {message.sentIn < 0 ? 'sent at start-up' : `sent in #${message.sentIn}`},{' '}
      {deliveryText(run, message)}
    </div>
  );
}

interface LaneHeadsProps {
  readonly scene: Scene;
  readonly at: number;
  readonly selected: number;
  readonly width: number;
  readonly onServer: (server: number) => void;
}

/** Shows the name, role and term of each server above its lane. */
function LaneHeads({ scene: { run }, at, selected, width, onServer }: LaneHeadsProps) {
  if (width === 0) return <div class="lane-heads" />;
  const spacing = laneSpacing(run.servers, width);
  return (
    <div class="lane-heads" role="group" aria-label="Servers">
      {hasRuler(width) && run.timedFrom < run.length && <span class="unit">seconds</span>}
      {Array.from({ length: run.servers }, (_, i) => (
        <LaneHead
          key={i}
          server={run.serverAt(i + 1, at)}
          name={run.test?.names[i]}
          isSelected={selected === i + 1}
          left={laneX(run.servers, width, i + 1) - spacing / 2 + 1}
          spacing={spacing}
          onServer={onServer}
        />
      ))}
    </div>
  );
}

interface LaneHeadProps extends Pick<LaneHeadsProps, 'onServer'> {
  readonly server: ServerData;
  /** The name in a Go test, which shows no role. */
  readonly name: string | undefined;
  readonly isSelected: boolean;
  readonly left: number;
  readonly spacing: number;
}

function LaneHead({ server, name, isSelected, left, spacing, onServer }: LaneHeadProps) {
  const { id, role, term } = server;
  const commitIndex = unlessHidden(server, 'commitIndex', server.commitIndex);
  const membership = membershipOf(server);
  const what = membership === null ? role : `${role} (${membership})`;
  return (
    <button
      type="button"
      class={`lane-head ${role}`}
      aria-pressed={isSelected}
      title={`${name ?? `n${id}: ${what} in term ${term}, commit index ${commitIndex}`}. Key ${id} selects it.`}
      style={pixels({ left, width: spacing - 2 })}
      onClick={() => onServer(id)}
    >
      {name !== undefined ? (
        <>
          <span class="name">{name}</span>
          <span class="detail">{role === 'down' ? role : <KnownTerm term={term} />}</span>
        </>
      ) : (
        <>
          <span class="name">
            <span aria-hidden="true">{ROLE_SIGNS[role]}</span> n{id}
            {membership !== null && (
              <span class={`membership${spacing > 74 ? '' : ' unseen'}`}> {membership}</span>
            )}
          </span>
          <span class="detail">
            <span class={spacing > 84 ? '' : 'unseen'}>{role}</span> <Term term={term} />
            {spacing > 140 && ` commit ${commitIndex}`}
          </span>
        </>
      )}
    </button>
  );
}

interface ZoomBarProps {
  readonly camera: Camera;
  readonly range: Range | null;
  readonly commands: Commands;
}

/** The zoom controls, and statistics of the selected range. */
export function ZoomBar({ camera: { scene, scale }, range, commands }: ZoomBarProps) {
  const words = useMemo(() => range && rangeText(scene, range), [scene.run, range]);
  const percent = 100 * scale;
  return (
    <div class="zoom-bar">
      {words === null ? (
        <p class="muted hint">Drag in the diagram to select a range. W and S zoom, A and D pan.</p>
      ) : (
        <p title={words}>{words}</p>
      )}
      <div class="switch" role="group" aria-label="Zoom">
        <button type="button" class="button" aria-label="Zoom out" onClick={commands['zoom-out']}>
          −
        </button>
        <button
          type="button"
          class="button percent"
          title="Back to 100 % (0)"
          onClick={commands['zoom-back']}
        >
          {percent < 1 ? percent.toPrecision(1) : Math.round(percent)} %
        </button>
        <button type="button" class="button" aria-label="Zoom in" onClick={commands['zoom-in']}>
          +
        </button>
      </div>
      <button type="button" class="button" onClick={commands['zoom-to-fit']}>
        {range === null ? 'Whole run' : 'Zoom to range'}
      </button>
      <button type="button" class="button" onClick={commands.help}>
        Legend
      </button>
    </div>
  );
}

function rangeText({ run, lanes }: Scene, range: Range): string {
  const { durationUs, sent, lost, leaders, crashes } = rangeStats(run, lanes, range);
  return [
    `#${range[0]} to #${range[1]}`,
    ...(durationUs === null ? [] : [durationText(durationUs)]),
    `${plural(sent, 'message')}, ${countText(lost)} undelivered`,
    plural(leaders.length, 'new leader'),
    plural(crashes, 'crash', 'crashes'),
  ].join(' · ');
}
