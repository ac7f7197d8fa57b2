/** The Invariants panel: the result of each enabled invariant, and why others were disabled. */
import { plural } from '../../../../record/format/format.ts';
import { describeDisabled } from '../../../../record/format/checks.ts';
import type { InvariantData, RunData } from '../../../data/run-data.ts';
import { EventLink } from '../common/components.tsx';

export function InvariantsPanel({
  run,
  go,
}: {
  readonly run: RunData;
  readonly go: (at: number) => void;
}) {
  const { violation } = run;
  const disabled = describeDisabled(run.unwatched);
  const sorted = [...run.invariants].sort((a, b) => Number(b.violated) - Number(a.violated));
  return (
    <>
      <h2>
        Invariants <span class="muted">{sorted.length} enabled</span>
      </h2>
      <ul class="invariants">
        {sorted.map((invariant) => (
          <Invariant key={invariant.name} invariant={invariant}>
            {invariant.violated && violation !== null && (
              <p class="broken">
                {violation.message}{' '}
                {violation.at < run.length && <EventLink event={violation.at} go={go} />}
              </p>
            )}
          </Invariant>
        ))}
      </ul>
      {disabled !== '' && <p class="muted">Disabled: {disabled}</p>}
    </>
  );
}

function Invariant({
  invariant,
  children,
}: {
  readonly invariant: InvariantData;
  readonly children: preact.ComponentChildren;
}) {
  const { name, kind, statement, source, evaluations, violated } = invariant;
  return (
    <li class={violated ? 'violated' : ''}>
      <p class="title">
        <span class="sign">{violated ? '✖' : '✓'}</span>
        <b>{name}</b>
        <span class="muted">{kind}</span>
        <span class="count">{violated ? 'violated' : `held ${plural(evaluations, 'time')}`}</span>
      </p>
      <p>
        {statement} <span class="muted">[{source}]</span>
      </p>
      {children}
    </li>
  );
}
