/** A handle on the edge of a pane. Dragging it, or an arrow key, resizes the pane, and a double click resets it. */
import { useLayoutEffect, useRef, useState } from 'preact/hooks';

interface Props {
  /** The style sheet reads the pane's size from the custom property of this name. */
  readonly name: string;
  /** The edge of its parent element on which it lies. */
  readonly edge: 'left' | 'right' | 'bottom';
}

/** Sizes are percentages of the window, so that they follow it. */
const [MIN, MAX, KEY_STEP] = [5, 80, 2];

export function Splitter({ name, edge }: Props) {
  const handle = useRef<HTMLDivElement>(null);
  const [size, setSize] = useState<number>();
  const isRow = edge === 'bottom';
  const pane = (): DOMRect => handle.current!.parentElement!.getBoundingClientRect();
  const percent = (pixels: number): number => (100 * pixels) / (isRow ? innerHeight : innerWidth);
  const measure = (): number => percent(isRow ? pane().height : pane().width);
  const resize = (to: number | null): void => {
    const length = to === null ? null : `${Math.max(MIN, Math.min(MAX, to))}${isRow ? 'vh' : 'vw'}`;
    document.documentElement.style.setProperty(`--${name}`, length);
    setSize(measure());
  };
  useLayoutEffect(() => setSize(measure()), []);
  const drag = ({ pointerId, clientX, clientY }: PointerEvent): void => {
    if (!handle.current!.hasPointerCapture(pointerId)) return;
    const { left, right, top } = pane();
    resize(percent({ left: right - clientX, right: clientX - left, bottom: clientY - top }[edge]));
  };
  const press = (event: KeyboardEvent): void => {
    const by = { ArrowRight: 1, ArrowDown: 1, ArrowLeft: -1, ArrowUp: -1 }[event.key];
    if (by === undefined) return;
    event.preventDefault();
    resize(measure() + KEY_STEP * (edge === 'left' ? -by : by));
  };
  return (
    <div
      ref={handle}
      class={`splitter at-${edge}`}
      role="separator"
      tabIndex={0}
      aria-label={`Resize the ${name}`}
      aria-orientation={isRow ? 'horizontal' : 'vertical'}
      aria-valuenow={Math.round(size ?? 0)}
      onPointerDown={({ pointerId }) => handle.current!.setPointerCapture(pointerId)}
      // A drag selects no text, and leaves the arrow keys to the events.
      onMouseDown={(event) => event.preventDefault()}
      onPointerMove={drag}
      onDblClick={() => resize(null)}
      onKeyDown={press}
    />
  );
}
