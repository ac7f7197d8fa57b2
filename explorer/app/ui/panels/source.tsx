/** The Source panel: the code that the selected event ran, or for a peer in another language the line that acted. */
import { useMemo } from 'preact/hooks';
import type { SourceLocation } from '../../../../contract/peer.ts';
import { recordedEvents } from '../../../../lib/executed-code.ts';
import type { EventSource, RunData } from '../../../data/run-data.ts';
import { EventLink, EventSummary } from '../common/components.tsx';
import { Executed } from './executed.tsx';
import { Listing, Location } from './listing.tsx';
import { Table } from './state.tsx';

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
  const { sources, executed } = run;
  const recorded = useMemo(() => (executed ? recordedEvents(executed).slice(1) : []), [executed]);
  const isWhole = recorded.length === run.length;
  const changes = at === 0 ? [] : run.changesIn(selected);
  const own = sources?.filter(({ event }) => event === selected) ?? [];
  const source = own.find((each) => each.file === line?.file && each.line === line.line) ?? own[0];
  const whole = executed?.files.find(({ file }) => file === source?.file)?.text;
  const calls = executed?.events[selected]?.calls;
  const isRecorded = calls !== undefined && (calls.length > 0 || source === undefined);
  const nearest = [...new Set(sources?.map(({ event }) => event))]
    .toSorted((a, b) => Math.abs(a - selected) - Math.abs(b - selected))
    .slice(0, MAX_LINKS)
    .toSorted((a, b) => a - b);
  return (
    <>
      {selected >= 0 && !isRecorded && (
        <p>
          #{selected} <EventSummary event={run.event(selected)} />
        </p>
      )}
      {executed && isRecorded ? (
        <Executed
          key={line}
          code={executed}
          event={selected}
          reported={source}
          isWhole={isWhole}
          go={go}
        />
      ) : source !== undefined ? (
        <Excerpt source={whole ? { ...source, code: { first: 1, lines: whole } } : source} />
      ) : (
        !executed && (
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
        )
      )}
      {executed && changes.length > 0 && (
        <section class="changed" aria-label="Changes" tabIndex={0}>
          <h2>Changes</h2>
          <Table
            changes={changes.map((each) =>
              each.node === run.nodes[selected]
                ? each
                : { ...each, path: `n${each.node}.${each.path}` },
            )}
          />
        </section>
      )}
      {executed && !isWhole && (
        <p class="muted coverage">
          This page has the code of {describeRanges(recorded)}. In <code>raft-sim step</code>,{' '}
          <code>code</code> shows any event.
        </p>
      )}
    </>
  );
}

/** Returns a text such as `#0 to #499, #812`. The numbers must be in order. */
function describeRanges(events: readonly number[]): string {
  const ends = events.filter((event, at) => events[at + 1] !== event + 1);
  return events
    .filter((event, at) => events[at - 1] !== event - 1)
    .map((first, at) => (first === ends[at] ? `#${first}` : `#${first} to #${ends[at]}`))
    .join(', ');
}

function whyNone(run: RunData, selected: number): string {
  if (run.sources === null) return 'A branch, or a page without code, has no source lines.';
  if (run.test !== undefined) return 'None of your code acted in this event.';
  if (run.violation === null) return 'No source lines are known for a passing run of this peer.';
  if (run.sources.length === 0) return 'No source lines are known for this peer.';
  if (selected < 0 || run.nodes[selected] === 0)
    return 'No server took a step, so there is no line.';
  return 'Lines are recorded only for the history and around the cause.';
}

function Excerpt({ source }: { readonly source: EventSource }) {
  const { line, code, text, callers, condition } = source;
  return (
    <>
      <h2>
        <Location location={source} />
      </h2>
      {text !== undefined && <p>This line {text}.</p>}
      {code !== null && <Listing file={source.file} {...code} current={line} subject={source} />}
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
