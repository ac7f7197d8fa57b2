/**
 * Explains a violation: the two conflicting facts with their events, the first deviation from the
 * specification, and the steps of the counterexample.
 */
import { plural } from '../../../../record/format/format.ts';
import { useContext, useLayoutEffect, useMemo, useRef } from 'preact/hooks';
import type { Conflict } from '../../../../record/cause/conflict-type.ts';
import type { Side } from '../../../../record/cause/conflict.ts';
import type { ServerData } from '../../../data/run-data.ts';
import type { Scene } from '../../diagram/scene.ts';
import { outlineViolation } from '../../model/summary.ts';
import { locationText, unlessHidden } from '../../model/text.ts';
import { EventLink, EventSummary, Hues, Pin, Term } from '../common/components.tsx';
import { formatPosition } from '../../../../sim/node/values.ts';

/** A fact longer than this many characters is styled as a paragraph rather than a heading. */
const LONG = 110;

interface Props {
  readonly scene: Scene;
  readonly conflict: Conflict;
  readonly go: (at: number) => void;
}

/** The collapsed form: each fact as a link to its event. */
export function ConflictLine({ scene: { run }, conflict: { earlier, later }, go }: Props) {
  const sides = earlier === null ? [later] : [earlier, later];
  return (
    <p class="conflict-line">
      {sides.map(({ event, text }, i) => (
        <button key={i} type="button" title={text} onClick={() => go(event + 1)}>
          <Pin sign={i === 0 ? 'A' : 'B'} />
          <span class="text">{text}</span>
          {event >= 0 && event < run.length && <span class="link">#{event}</span>}
        </button>
      ))}
    </p>
  );
}

interface CauseProps extends Props {
  /** Whether to list every suspect, and not only the likeliest. */
  readonly isWhole: boolean;
  readonly onSource: (event: number) => void;
}

/** The cause or the suspects, each with its source line, and what a liveness failure repeats. */
export function CauseLines({ scene: { run, pins }, conflict, isWhole, go, onSource }: CauseProps) {
  const { misstep, suspects, lastWrite, repeats } = conflict;
  const all = [...(lastWrite ? [lastWrite] : []), ...(misstep === null ? suspects : [misstep])];
  const sides = all.slice(0, isWhole ? undefined : 1);
  if (sides.length === 0 && repeats === undefined) return null;
  return (
    <div class="cause">
      {sides.map((side) => {
        const { event, text } = side;
        const source = run.sources?.find((each) => each.event === event);
        return (
          <p key={`${event} ${text}`}>
            <Pin sign={pins.get(event)} />{' '}
            <b>{side === lastWrite ? 'Crash' : misstep === null ? 'Suspect' : 'Cause'}</b>{' '}
            <EventLink event={event} go={go} /> {text}.{' '}
            {side === misstep && <span class="muted">[{misstep.rule}] </span>}
            {source !== undefined && (
              <button type="button" class="link" onClick={() => onSource(event)}>
                {locationText(source)}
              </button>
            )}
          </p>
        );
      })}
      {repeats !== undefined && (
        <p>
          <b>Repeats</b> {repeats}
        </p>
      )}
    </div>
  );
}

export function ConflictCard(props: Props) {
  const { scene, conflict } = props;
  const { earlier, later } = conflict;
  const drawing = scene.run.violation?.drawing ?? [];
  return (
    <div class="conflict">
      <div class="facts">
        {earlier !== null && (
          <>
            <Fact {...props} side={earlier} sign="A" />
            <span class="versus">but</span>
          </>
        )}
        <Fact {...props} side={later} sign={earlier === null ? 'A' : 'B'} />
      </div>
      {drawing.length > 0 && <pre tabIndex={0}>{drawing.join('\n')}</pre>}
    </div>
  );
}

function Fact({
  scene: { run },
  conflict,
  side,
  sign,
  go,
}: Props & { readonly side: Side; readonly sign: string }) {
  const { event, node, text } = side;
  return (
    <div class={text.length > LONG ? 'side-of long' : 'side-of'}>
      <h3>
        <Pin sign={sign} /> {text}
      </h3>
      <p class="made">
        {event >= 0 && event < run.length ? (
          <>
            <EventLink event={event} go={go} /> <EventSummary event={run.event(event)} />
          </>
        ) : (
          <button type="button" class="link" onClick={() => go(event + 1)}>
            {event < 0 ? 'at the start of the run' : 'at the end of the run'}
          </button>
        )}
      </p>
      {node > 0 && (
        <ServerSummary
          server={run.serverAt(node, Math.min(run.length, event + 1))}
          index={conflict.index}
        />
      )}
    </div>
  );
}

/** The number of log entries displayed. */
const ENTRIES = 4;

/** Shows the server's state after the event, with its log around the disputed index. */
function ServerSummary({
  server,
  index,
}: {
  readonly server: ServerData;
  readonly index: number | null;
}) {
  const hueOf = useContext(Hues);
  const { id, role, term, votedFor, commitIndex, log } = server;
  const { snapshotIndex, entries } = log;
  const end = Math.min(entries.length, Math.max(ENTRIES, (index ?? Infinity) + 1 - snapshotIndex));
  const start = Math.max(0, end - ENTRIES);
  return (
    <p class="standing muted">
      n{id} afterwards: {role} <Term term={term} /> ·{' '}
      {unlessHidden(server, 'votedFor', votedFor === 0 ? 'no vote' : `vote n${votedFor}`)} · commit{' '}
      {unlessHidden(server, 'commitIndex', commitIndex)} ·{' '}
      {snapshotIndex > 0 && `snapshot to ${snapshotIndex} · `}log{' '}
      {entries.length === 0 ? 'empty' : '(index/term) '}
      {start > 0 && '… '}
      {entries.slice(start, end).map((entry, i) => {
        const own = snapshotIndex + start + i + 1;
        return (
          <span
            key={own}
            class={`cell entry t${hueOf(entry.term)}${own > commitIndex ? ' uncommitted' : ''}${own === index ? ' disputed' : ''}`}
            title={`index ${own}${entry.term === 0 ? '' : `, term ${entry.term}`}: ${entry.command}`}
          >
            {formatPosition(own, entry.term)}
          </span>
        );
      })}
      {end < entries.length && ' …'}
    </p>
  );
}

interface StepsProps {
  readonly scene: Scene;
  readonly at: number;
  readonly go: (at: number) => void;
}

/** Lists the steps that lead to the violation, and scrolls to follow the selected event. */
export function Steps({ scene: { run, landmarks, pins }, at, go }: StepsProps) {
  const isWhole = run.story.length > 0;
  const lines = useMemo(() => (isWhole ? run.story : outlineViolation(run, landmarks)), [run]);
  const current = lines.findLastIndex(({ event }) => event >= 0 && event < at);
  const list = useRef<HTMLOListElement>(null);
  useLayoutEffect(() => {
    const pane = list.current;
    const row = pane?.children[current];
    if (!pane || !(row instanceof HTMLElement)) return;
    // Earlier steps explain the current one, so it goes at the bottom. `scrollIntoView` would
    // scroll the whole page too.
    const least = row.offsetTop + row.offsetHeight - pane.clientHeight;
    const whole =
      [...pane.querySelectorAll('li')].find(({ offsetTop }) => offsetTop >= least) ?? row;
    pane.scrollTop = Math.min(row.offsetTop, Math.max(whole.offsetTop, pane.scrollTop));
  }, [lines, current]);
  if (lines.length === 0) return null;
  return (
    <div class="counterexample">
      <h3>
        {isWhole ? plural(lines.filter(({ step }) => step !== '').length, 'step') : 'Key events'}
      </h3>
      <ol ref={list} class="steps" tabIndex={0} aria-label="Steps of the counterexample">
        {lines.map(({ event, step, node, text, state }, i) => (
          <li key={i}>
            {event < 0 ? (
              <p class="muted">
                {step} {text}
              </p>
            ) : (
              <button type="button" aria-current={i === current} onClick={() => go(event + 1)}>
                <span class="number">
                  <Pin sign={pins.get(event)} />#{event}
                  {/* Only the marks: the step's own number would be a second number for the event. */}
                  {step.replace(/^\d+/, '')}
                </span>
                <span class="text">
                  {node > 0 && <b>n{node}</b>} {text}
                </span>
                <span class="after muted">{state}</span>
              </button>
            )}
          </li>
        ))}
      </ol>
    </div>
  );
}
