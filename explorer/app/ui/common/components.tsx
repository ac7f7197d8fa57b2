/** Small components used across the page. */
import { createContext, type ComponentChildren, type HTMLAttributes } from 'preact';
import { useContext, useState, useLayoutEffect, useRef } from 'preact/hooks';
import type { EventData, RunData } from '../../../data/run-data.ts';
import { whoText } from '../../model/text.ts';
import { copyText, useSize, type Size } from './hooks.ts';

/** Maps the terms of the displayed run to hues. */
export const Hues = createContext((term: number) => term);

/** The badge of an event of the conflict. */
export function Pin({ sign }: { readonly sign: string | undefined }) {
  return sign === undefined ? null : <span class="pin">{sign}</span>;
}

export function Verdict({ run: { violation, verdict } }: { readonly run: RunData }) {
  if (violation !== null) return <span class="verdict broken">✖ {violation.property}</span>;
  return verdict === 'pass' ? (
    <span class="verdict good">✓ No violation</span>
  ) : (
    <span class="verdict">? No verdict</span>
  );
}

/** Describes an event in one line: the server, the input and the effects. */
export function EventSummary({ event }: { readonly event: EventData }) {
  return (
    <>
      <b>{whoText(event)}</b> {event.what}
      {event.outcome.length > 0 && <span class="muted">: {event.outcome.join('; ')}</span>}
    </>
  );
}

/** A term in its colour, with its number. */
export function Term({ term }: { readonly term: number }) {
  return <span class={`term t${useContext(Hues)(term)}`}>t{term}</span>;
}

/** The term of a message or an entry, for which 0 stands for an unknown term. */
export function KnownTerm({ term }: { readonly term: number }) {
  return term === 0 ? null : <Term term={term} />;
}

/** A link that selects an event. */
export function EventLink({
  event,
  go,
}: {
  readonly event: number;
  readonly go: (at: number) => void;
}) {
  return (
    <button type="button" class="link" onClick={() => go(event + 1)}>
      {event < 0 ? 'start' : `#${event}`}
    </button>
  );
}

export function CopyButton({ text, label }: { readonly text: string; readonly label: string }) {
  const [feedback, setFeedback] = useState('');
  const copy = async (): Promise<void> => {
    setFeedback((await copyText(text)) ? 'Copied' : 'Select it and copy');
    setTimeout(() => setFeedback(''), 1500);
  };
  return (
    <button type="button" class="button" aria-label={`Copy ${label}`} onClick={() => void copy()}>
      {feedback === '' ? 'Copy' : feedback}
    </button>
  );
}

interface SwitchProps<K extends string> {
  readonly label: string;
  readonly titles: Readonly<Record<K, string>>;
  readonly value: NoInfer<K> | null;
  readonly onChange: (value: NoInfer<K>) => void;
}

/** A row of buttons of which one is pressed. */
export function Switch<K extends string>({ label, titles, value, onChange }: SwitchProps<K>) {
  return (
    <div class="switch" role="group" aria-label={label}>
      {(Object.keys(titles) as K[]).map((key) => (
        <button
          key={key}
          type="button"
          class="button"
          aria-pressed={key === value}
          onClick={() => onChange(key)}
        >
          {titles[key]}
        </button>
      ))}
    </div>
  );
}

interface ScrollerProps extends Omit<HTMLAttributes<HTMLDivElement>, 'children'> {
  /** The total height of the rows, in pixels. */
  readonly rowsHeight: number;
  readonly top: number;
  readonly onTop: (top: number) => void;
  readonly onSize?: (size: Size) => void;
  readonly children: ComponentChildren;
}

/**
 * A virtualised scrolling pane. The browser scrolls an empty column of the full height, and the
 * visible rows are rendered into a sticky frame, so the scroll bar, wheel and touch stay native.
 */
export function Scroller({
  rowsHeight,
  top,
  onTop,
  onSize,
  children,
  ...attributes
}: ScrollerProps) {
  const [element, size] = useSize<HTMLDivElement>();
  // Cache the offset, because reading `scrollTop` during rendering forces a layout.
  const known = useRef(0);
  useLayoutEffect(() => {
    if (element.current === null || known.current === top) return;
    known.current = top;
    element.current.scrollTop = top;
  }, [top]);
  useLayoutEffect(() => onSize?.(size), [size]);
  return (
    <div
      {...attributes}
      ref={element}
      onScroll={({ currentTarget }) => {
        known.current = Math.round(currentTarget.scrollTop);
        onTop(known.current);
      }}
    >
      <div class="column" style={pixels({ height: Math.max(rowsHeight, size.height) })}>
        <div class="frame" style={pixels({ height: size.height })}>
          {children}
        </div>
      </div>
    </div>
  );
}

/** Appends `px` to each length. Preact passes style values to the DOM unchanged. */
export function pixels<K extends string>(lengths: Readonly<Record<K, number>>): Record<K, string> {
  const entries = Object.entries<number>(lengths).map(([name, length]) => [name, `${length}px`]);
  return Object.fromEntries(entries) as Record<K, string>;
}
