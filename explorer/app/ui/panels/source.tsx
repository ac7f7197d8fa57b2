/** The Source panel: the line of the peer's code that acted in the selected event. */
import { useLayoutEffect, useRef } from 'preact/hooks';
import type { SourceLocation } from '../../../../contract/peer.ts';
import type { EventSource, RunData } from '../../../data/run-data.ts';
import { highlight } from '../../model/highlight.ts';
import { locationText } from '../../model/text.ts';
import { EventLink, EventSummary } from '../common/components.tsx';

interface Props {
  readonly run: RunData;
  readonly at: number;
  /** The line to show, if the event has several. */
  readonly line: SourceLocation | undefined;
  readonly go: (at: number) => void;
}

/** The number of links to other events that have a line. */
const MAX_LINKS = 8;

export function SourcePanel({ run, at, line, go }: Props) {
  const selected = at - 1;
  const { sources } = run;
  const own = sources?.filter(({ event }) => event === selected) ?? [];
  const source = own.find((each) => each.file === line?.file && each.line === line.line) ?? own[0];
  const nearest = [...new Set(sources?.map(({ event }) => event))]
    .toSorted((a, b) => Math.abs(a - selected) - Math.abs(b - selected))
    .slice(0, MAX_LINKS)
    .toSorted((a, b) => a - b);
  return (
    <>
      {selected >= 0 && (
        <p>
          #{selected} <EventSummary event={run.event(selected)} />
        </p>
      )}
      {source !== undefined ? (
        <Excerpt source={source} />
      ) : (
        <p class="muted">
          {whyNone(run, selected)}
          {nearest.length > 0 && ' These events have one:'}
          {nearest.map((event) => (
            <span key={event}>
              {' '}
              <EventLink event={event} go={go} />
            </span>
          ))}
        </p>
      )}
    </>
  );
}

function whyNone(run: RunData, selected: number): string {
  if (run.sources === null) return 'A branch, or a page without code, has no source lines.';
  if (run.test !== undefined) return 'None of your code acted in this event.';
  if (run.violation === null) return 'Source lines are recorded only for a failing run.';
  if (run.sources.length === 0) return 'No source lines are known for this peer.';
  if (selected < 0 || run.nodes[selected] === 0)
    return 'No server took a step, so there is no line.';
  return 'Lines are recorded only for the history and around the cause.';
}

function Excerpt({ source }: { readonly source: EventSource }) {
  const { line, code, text, callers, condition } = source;
  const lines = code?.lines.map((each) => each.replaceAll('\t', '  ').trimEnd()) ?? [];
  const indent = Math.min(...lines.filter(Boolean).map((each) => each.search(/\S/)));
  const list = useRef<HTMLOListElement>(null);
  useLayoutEffect(() => {
    const [pane, row] = [
      list.current,
      list.current?.querySelector<HTMLElement>('[aria-current="true"]'),
    ];
    // `scrollIntoView` would scroll the whole page too.
    if (pane && row) pane.scrollTop = row.offsetTop - pane.offsetTop - pane.clientHeight / 2;
  }, [source]);
  return (
    <>
      <h2>
        <Location location={source} />
      </h2>
      {text !== undefined && <p>This line {text}.</p>}
      {code !== null && (
        <ol ref={list} class="code" aria-label="Code" tabIndex={0}>
          {highlight(
            source.file,
            lines.map((each) => each.slice(indent)),
          ).map((tokens, i) => (
            <li key={i} aria-current={code.first + i === line}>
              <span class="muted">{code.first + i}</span>
              <code>
                {tokens.map((token, at) => (
                  <span key={at} class={token.kind}>
                    {token.text}
                  </span>
                ))}
              </code>
            </li>
          ))}
        </ol>
      )}
      {condition !== undefined && (
        <p>
          After <Location location={condition} /> returned {condition.returned}
        </p>
      )}
      {callers.map((caller, i) => (
        <p key={i}>
          Called from <Location location={caller} />
        </p>
      ))}
    </>
  );
}

function Location({ location }: { readonly location: SourceLocation }) {
  return (
    <>
      <code>{locationText(location)}</code>
      {location.function && <span class="muted"> in {location.function}</span>}
    </>
  );
}
