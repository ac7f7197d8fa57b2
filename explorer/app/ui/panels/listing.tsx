/** Numbered lines of source code, which scroll to the line of interest. */
import { useLayoutEffect, useRef } from 'preact/hooks';
import type { SourceLocation } from '../../../../contract/peer.ts';
import type { CodeCall } from '../../../../lib/executed-code.ts';
import { highlight, type Token } from '../../model/highlight.ts';
import { locationText } from '../../model/text.ts';

interface Props {
  readonly file: string;
  readonly lines: readonly string[];
  /** The number of the first line, and that of the line of interest. */
  readonly first: number;
  readonly current: number;
  /** The list scrolls to the line of interest again when this changes. */
  readonly subject: unknown;
  /** The share of the pane's height that stays above that line. */
  readonly above?: number;
  readonly ran?: CodeCall['lines'];
  readonly onLine?: (line: number) => void;
}

/** Stepping often alternates between files, and highlighting a whole one is slow. */
const highlighted = new WeakMap<readonly string[], Token[][]>();

function tokensOf(file: string, lines: readonly string[]): Token[][] {
  return highlighted.getOrInsertComputed(lines, () => {
    const plain = lines.map((each) => each.replaceAll('\t', '  ').trimEnd());
    const indent = Math.min(...new Set(plain.filter(Boolean).map((each) => each.search(/\S/))));
    return highlight(
      file,
      plain.map((each) => each.slice(indent)),
    );
  });
}

export function Listing({ file, lines, first, current, subject, above = 0.5, ran, onLine }: Props) {
  const list = useRef<HTMLOListElement>(null);
  useLayoutEffect(() => {
    const pane = list.current!;
    const row = pane.querySelector<HTMLElement>('[aria-current="true"]');
    // `scrollIntoView` would scroll the whole page too.
    if (row) pane.scrollTop = row.offsetTop - pane.offsetTop - pane.clientHeight * above;
  }, [subject, file, current]);
  return (
    <ol ref={list} class={ran ? 'code executed' : 'code'} aria-label="Code" tabIndex={0}>
      {tokensOf(file, lines).map((tokens, i) => {
        const [line, values] = [first + i, ran?.[first + i]];
        return (
          <li
            key={line}
            class={values && 'ran'}
            aria-current={line === current}
            onClick={() => onLine?.(line)}
          >
            {onLine ? (
              <button type="button" class="muted" title="List the events in which this line ran">
                {line}
              </button>
            ) : (
              <span class="muted">{line}</span>
            )}
            <div>
              <code>
                {tokens.map(({ kind, text }, at) => (
                  <span key={at} class={kind}>
                    {text}
                  </span>
                ))}
              </code>
              {values?.map((value, at) => (
                <samp key={at}>{value}</samp>
              ))}
            </div>
          </li>
        );
      })}
    </ol>
  );
}

export function Location({ location }: { readonly location: SourceLocation }) {
  return (
    <>
      <code>{locationText(location)}</code>
      {location.function && <span class="muted"> in {location.function}</span>}
    </>
  );
}
