/** The list of branches, and the event-by-event comparison of a branch with its parent. */
import { useState } from 'preact/hooks';
import { plural } from '../../../../record/format/format.ts';
import type { RunData } from '../../../data/run-data.ts';
import { branchTitle, type Branches, type Branch, type Origin } from '../common/branches.ts';
import { EventSummary, Verdict, pixels, Scroller } from '../common/components.tsx';

const SIGNS = { pass: '✓', violation: '✖', limit: '?' };
const COLOURS = { pass: 'good', violation: 'broken', limit: 'muted' };

/** Lists the original run and its branches, each with its verdict. */
export function BranchBar({
  branches: { all, current, show, save },
}: {
  readonly branches: Branches;
}) {
  return (
    <nav class="branches" aria-label="Branches">
      {all.map((each) => {
        const { verdict } = each.scene.run;
        const { origin } = each;
        return (
          <button
            key={each.name}
            type="button"
            class="button"
            aria-pressed={each === current}
            title={origin?.text}
            onClick={() => each !== current && show(each)}
          >
            <span class={COLOURS[verdict]} role="img" aria-label={verdict}>
              {SIGNS[verdict]}
            </span>{' '}
            <b>{branchTitle(each)}</b>
            {origin !== null && origin.parent.number > 0 && ` of ${origin.parent.number}`}{' '}
            <span class="muted">{origin?.text}</span>
          </button>
        );
      })}
      {current.origin !== null && (
        <button type="button" class="button save" onClick={save}>
          Save as schedule file
        </button>
      )}
    </nav>
  );
}

const HEIGHT = 24;
const SHOWN = 7;

interface ComparisonProps {
  readonly current: Branch;
  readonly origin: Origin;
  readonly at: number;
  readonly show: (current: Branch, at: number) => void;
}

/** Describes the outcome of a branch relative to its parent. */
export function outcomeText(
  { violation, verdictText }: RunData,
  { parent, skipped }: Origin,
): string {
  const before = parent.scene.run.violation;
  const rest =
    skipped === 0
      ? ''
      : ` ${plural(skipped, 'later decision was', 'later decisions were')} no longer possible.`;
  if (violation !== null) {
    return `${before?.property === violation.property ? 'Still' : 'Now'} violated: ${violation.message}${rest}`;
  }
  if (verdictText !== 'pass') return `Verdict ${verdictText}.${rest}`;
  if (before === null) return `No violation in this branch either.${rest}`;
  return `${before.property} holds, to the end of the recovery.${rest}`;
}

/** Shows a branch next to its parent, scrolled to the first difference. */
export function Comparison({ current, origin: { parent, alignment }, at, show }: ComparisonProps) {
  const { rows, first } = alignment;
  const opening = HEIGHT * Math.max(0, Math.min(first - 2, rows.length - SHOWN));
  const [top, setTop] = useState(opening);
  const from = Math.floor(top / HEIGHT);
  const cell = (of: Branch, event: number) =>
    event < 0 ? (
      <span class="absent muted">does not happen</span>
    ) : (
      <button
        type="button"
        aria-current={of === current && event === at - 1}
        onClick={() => show(of, event + 1)}
      >
        <span class="number">#{event}</span> <EventSummary event={of.scene.run.event(event)} />
      </button>
    );
  return (
    <div class="comparison">
      <div class="pair head">
        <Head of={parent} />
        <span class="sign">{first < 0 && 'no difference'}</span>
        <Head of={current} />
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
            {cell(current, b)}
          </div>
        ))}
      </Scroller>
    </div>
  );
}

function Head({ of }: { readonly of: Branch }) {
  return (
    <p>
      <b>{branchTitle(of)}</b> <Verdict run={of.scene.run} />{' '}
      <span class="muted">{plural(of.scene.run.length, 'event')}</span>
    </p>
  );
}
