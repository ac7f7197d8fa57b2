/** The code that an event ran: its calls, their lines and values, and the other events of a line. */
import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import type { SourceLocation } from '../../../../contract/peer.ts';
import {
  callsIn,
  eventsOfLine,
  fullestCall,
  type CodeCall,
  type ExecutedCode,
  type ListedCall,
} from '../../../../lib/executed-code.ts';
import { plural } from '../../../../record/format/format.ts';
import { EventLink } from '../common/components.tsx';
import { Listing, Location } from './listing.tsx';

interface Props {
  readonly code: ExecutedCode;
  readonly event: number;
  /** The line that the report gives for this event, if any. */
  readonly reported: SourceLocation | undefined;
  /** Whether every event of the run is recorded. */
  readonly isWhole: boolean;
  readonly go: (at: number) => void;
}

interface Line {
  readonly file: number;
  readonly line: number;
}

/** A line links to this many of its events on each side of the selected one. */
const MAX_LINKS = 10;

export function Executed({ code, event, reported, isWhole, go }: Props) {
  const calls = useMemo(() => callsIn(code, event), [code, event]);
  const [chosen, choose] = useState<CodeCall>();
  const [selected, select] = useState<Line>();
  /** A link of the selected line opens its event at that line. */
  const [followed, follow] = useState<Line & { readonly event: number }>();
  if (calls.length === 0) return <p class="muted">None of the peer's code ran in this event.</p>;
  const wanted =
    followed?.event === event
      ? followed
      : reported && {
          file: code.files.findIndex(({ file }) => file === reported.file),
          line: reported.line,
        };
  const hasWanted = ({ file, lines }: CodeCall): boolean =>
    file === wanted?.file && wanted.line in lines;
  // A row of the history may quote a line of another event, such as that of a write which ends here.
  const isKnown = wanted !== undefined && wanted.file >= 0;
  const call =
    calls.find((each) => each === chosen) ??
    (isKnown ? calls.findLast(hasWanted) : fullestCall(calls));
  const isAtWanted = call === undefined || hasWanted(call);
  const place = isAtWanted
    ? wanted!
    : { file: call.file, line: Number(Object.keys(call.lines)[0] ?? call.first) };
  const { file, text } = code.files[place.file]!;
  const { line } = place;
  const ran = linesOf(
    calls.filter((each) => each.file === place.file),
    call,
  );
  const { omitted } = code.events[event]!;
  const open = (at: number): void => {
    follow({ ...selected!, event: at - 1 });
    choose(undefined);
    go(at);
  };
  return (
    <>
      <h2>
        <Location location={{ file, line, function: call?.name }} />
        {call?.caller && <span class="muted">, called from {call.caller}</span>}
      </h2>
      <Listing
        file={file}
        lines={text}
        first={1}
        current={line}
        subject={call}
        above={isAtWanted ? 0.6 : 0.05}
        ran={ran}
        onLine={(number) => select({ file: place.file, line: number })}
      />
      {selected && (
        <p class="line-events" aria-live="polite">
          <Location location={{ ...selected, file: code.files[selected.file]!.file }} />{' '}
          <LineEvents
            events={eventsOfLine(code, selected.file, selected.line)}
            event={event}
            isWhole={isWhole}
            go={open}
          />
        </p>
      )}
      <CallTree calls={calls} shown={call} omitted={omitted} choose={choose} />
    </>
  );
}

interface TreeProps {
  readonly calls: readonly ListedCall[];
  readonly shown: ListedCall | undefined;
  readonly omitted: number;
  readonly choose: (call: ListedCall) => void;
}

function CallTree({ calls, shown, omitted, choose }: TreeProps) {
  const tree = useRef<HTMLElement>(null);
  useLayoutEffect(() => {
    const pane = tree.current!;
    const row = pane.querySelector<HTMLElement>('[aria-pressed="true"]');
    if (row) pane.scrollTop = row.offsetTop - pane.clientHeight * 0.6;
  }, [calls]);
  return (
    <nav ref={tree} class="calls" aria-label="Functions that ran">
      <h2>Calls</h2>
      {calls.map((call, at) => (
        <button
          key={at}
          type="button"
          aria-pressed={call === shown}
          style={{ paddingLeft: `${4 + 10 * call.callers.length}px` }}
          onClick={() => choose(call)}
        >
          {call.title} {call.result && <samp>⇒ {call.result}</samp>}
        </button>
      ))}
      {omitted > 0 && `and ${plural(omitted, 'call')} in long loops or earlier ticks`}
    </nav>
  );
}

/** The values of two calls must not mix, so a function with several has only those of `shown`. */
function linesOf(calls: readonly CodeCall[], shown: CodeCall | undefined): CodeCall['lines'] {
  const others = calls
    .filter(({ first }) => first !== shown?.first)
    .flatMap((call) => {
      const isOnly = calls.every((each) => each === call || each.first !== call.first);
      return Object.entries(call.lines).map(
        ([line, values]) => [line, isOnly ? values : []] as const,
      );
    });
  return { ...Object.fromEntries(others), ...shown?.lines };
}

function LineEvents({
  events,
  event,
  isWhole,
  go,
}: Pick<Props, 'event' | 'isWhole' | 'go'> & { readonly events: readonly number[] | null }) {
  if (events === null) return <>has no statement of a function.</>;
  if (events.length === 0)
    return <>never ran in {isWhole ? 'a step of a server' : 'the recorded events'}.</>;
  const next = events.filter((each) => each < event).length;
  const isShown = (at: number): boolean =>
    at === 0 || at === events.length - 1 || Math.abs(at - next) <= MAX_LINKS;
  return (
    <>
      ran in {plural(events.length, isWhole ? 'event' : 'recorded event')}:
      {events.map((each, at) =>
        isShown(at) ? (
          <span key={each}>
            {' '}
            <EventLink event={each} go={go} />
          </span>
        ) : (
          isShown(at - 1) && ' …'
        ),
      )}
    </>
  );
}
