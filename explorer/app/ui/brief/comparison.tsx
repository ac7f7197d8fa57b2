/** A branch beside its parent, event by event, open at the first difference. */
import { useState } from 'preact/hooks';
import type { RunData } from '../../../data/run-data.ts';
import { titleOf, type Line, type Origin } from '../../live/lines.ts';
import { counted } from '../../model/words.ts';
import { EventWords, Verdict } from '../parts/parts.tsx';
import { pixels } from '../parts/pixels.ts';
import { Scroller } from '../parts/scroller.tsx';

const HEIGHT = 24;
const SHOWN = 7;

interface Props {
  readonly line: Line;
  readonly origin: Origin;
  readonly at: number;
  readonly show: (line: Line, at: number) => void;
}

/** What the departure came to, measured against the parent. */
export function outcomeText(
  { violation, timedFrom, length }: RunData,
  { parent, skipped }: Origin,
): string {
  const before = parent.scene.run.violation;
  const rest =
    skipped === 0
      ? ''
      : ` ${counted(skipped, 'later decision was', 'later decisions were')} no longer possible.`;
  if (violation !== null) {
    return `${before?.property === violation.property ? 'Still' : 'Now'} broken: ${violation.message}${rest}`;
  }
  if (before === null) return `Nothing breaks here either.${rest}`;
  if (before.kind === 'liveness' && timedFrom === length) {
    return `${before.property} was not judged: for that, branch off before the faults stop.${rest}`;
  }
  return `${before.property} holds${timedFrom < length ? '' : ' up to where the parent ended'}.${rest}`;
}

export function Comparison({ line, origin: { parent, alignment }, at, show }: Props) {
  const { rows, first } = alignment;
  const opening = HEIGHT * Math.max(0, Math.min(first - 2, rows.length - SHOWN));
  const [top, setTop] = useState(opening);
  const from = Math.floor(top / HEIGHT);
  const cell = (of: Line, event: number) =>
    event < 0 ? (
      <span class="absent muted">does not happen</span>
    ) : (
      <button
        type="button"
        aria-current={of === line && event === at - 1}
        onClick={() => show(of, event + 1)}
      >
        <span class="number">#{event}</span> <EventWords event={of.scene.run.event(event)} />
      </button>
    );
  return (
    <div class="comparison">
      <div class="pair head">
        <Head of={parent} />
        <span class="sign">{first < 0 && 'no difference'}</span>
        <Head of={line} />
      </div>
      <Scroller
        class="pairs"
        role="group"
        aria-label="Events of parent and branch"
        tabIndex={0}
        style={pixels({ height: HEIGHT * Math.min(SHOWN, rows.length) })}
        rowsHeight={rows.length * HEIGHT}
        top={top}
        onTop={setTop}
      >
        {rows.slice(from, from + SHOWN + 1).map(({ a, b, same }, i) => (
          <div
            key={from + i}
            class={`pair${same ? '' : ' unlike'}${from + i === first ? ' first' : ''}`}
            style={pixels({ top: (from + i) * HEIGHT - top })}
          >
            {cell(parent, a)}
            <span class="sign">
              {from + i === first ? (
                <>
                  first <span>difference</span>
                </>
              ) : same ? (
                '='
              ) : (
                '≠'
              )}
            </span>
            {cell(line, b)}
          </div>
        ))}
      </Scroller>
    </div>
  );
}

function Head({ of }: { readonly of: Line }) {
  return (
    <p>
      <b>{titleOf(of)}</b> <Verdict run={of.scene.run} />{' '}
      <span class="muted">{counted(of.scene.run.length, 'event')}</span>
    </p>
  );
}
