/**
 * The outcome bar at the top of the page. It expands to the counterexample, the statistics of a
 * passing run, or the comparison of a branch with its parent.
 */
import { useEffect, useState, useMemo } from 'preact/hooks';
import { plural } from '../../../../record/format/format.ts';
import type { RunData } from '../../../data/run-data.ts';
import type { Scene } from '../../diagram/scene.ts';
import { rangeStats } from '../../model/summary.ts';
import { countText, durationText } from '../../model/text.ts';
import { causePosition, violationPosition } from '../../model/view.ts';
import type { Branches } from '../common/branches.ts';
import type { Commands } from '../common/commands.ts';
import { Verdict, Switch, Term } from '../common/components.tsx';
import { BranchBar, Comparison, outcomeText } from './branches.tsx';
import { CauseLines, ConflictCard, ConflictLine, Steps } from './counterexample.tsx';

interface Props {
  readonly branches: Branches;
  readonly at: number;
  readonly open: boolean;
  readonly go: (at: number) => void;
  readonly onSource: (event: number) => void;
  readonly commands: Commands;
}

export function Outcome({ branches, at, open, go, onSource, commands }: Props) {
  const { current, all, problem, show } = branches;
  const { scene, origin } = current;
  const { run } = scene;
  const { violation, conflict } = run;
  const [mode, setMode] = useState<'beside' | 'own'>('beside');
  // On a small screen, the button that created a branch is far below the result.
  useEffect(() => {
    if (all.length > 1 || problem !== '') scrollTo(0, 0);
  }, [current, problem]);
  const isComparing = origin !== null && mode === 'beside';
  const expandLabel = isComparing ? 'Comparison' : conflict === null ? 'Summary' : 'Counterexample';
  const goToButton = (
    title: string,
    event: number,
    position: number | null,
    onClick: () => void,
  ) => (
    <button type="button" class="button" aria-pressed={at === position} onClick={onClick}>
      {title} <span class="muted">{event < run.length ? `#${event}` : 'at the end'}</span>
    </button>
  );
  return (
    <section class="brief" aria-label="Outcome">
      {all.length > 1 && <BranchBar branches={branches} />}
      {problem !== '' && (
        <p class="problem" role="alert">
          {problem}
        </p>
      )}
      <div class="headline">
        <h2>
          <Verdict run={run} />
        </h2>
        {isComparing ? (
          <p class="muted">{outcomeText(run, origin)}</p>
        ) : violation === null ? (
          <p class="muted">{checksText(run)}</p>
        ) : open || conflict === null ? (
          <p class="muted">
            {violation.statement} [{violation.source}]
          </p>
        ) : (
          <ConflictLine scene={scene} conflict={conflict} go={go} />
        )}
        <div class="actions">
          {origin !== null && open && (
            <Switch
              label="View"
              titles={{ beside: 'Compare', own: conflict === null ? 'Summary' : 'Violation' }}
              value={mode}
              onChange={setMode}
            />
          )}
          {conflict !== null && (
            <div class="switch" role="group" aria-label="Go to">
              {goToButton(
                conflict.misstep !== null
                  ? 'Cause'
                  : conflict.history?.isTraced || conflict.stall
                    ? 'History'
                    : 'Suspect',
                conflict.cause,
                causePosition(run),
                commands.cause,
              )}
              {goToButton(
                'Detection',
                conflict.detection,
                violationPosition(run),
                commands.violation,
              )}
            </div>
          )}
          <button
            type="button"
            class="button expand"
            aria-expanded={open}
            title="Expand or collapse (y)"
            onClick={commands.outcome}
          >
            <span aria-hidden="true">{open ? '▾' : '▸'}</span> {expandLabel}
          </button>
        </div>
      </div>
      {!isComparing &&
        violation?.notes?.map(({ code, text }) => (
          <p key={code} class="muted" role="note">
            {text}
          </p>
        ))}
      {conflict !== null && !isComparing && (
        <CauseLines scene={scene} conflict={conflict} isWhole={open} go={go} onSource={onSource} />
      )}
      {open && isComparing && (
        <Comparison key={current.name} current={current} origin={origin} at={at} show={show} />
      )}
      {open && !isComparing && conflict === null && <Summary scene={scene} go={go} />}
      {open && !isComparing && conflict !== null && (
        <>
          <ConflictCard scene={scene} conflict={conflict} go={go} />
          <Steps scene={scene} at={at} go={go} />
        </>
      )}
    </section>
  );
}

const MAX_LEADERS = 12;

/** States how thoroughly a passing run was checked. */
function checksText({ invariants, length, verdictText }: RunData): string {
  if (verdictText !== 'pass') return `Verdict ${verdictText}.`;
  const checks = invariants.reduce((sum, { evaluations }) => sum + evaluations, 0);
  return `${plural(invariants.length, 'invariant')} held over ${plural(length, 'event')} (${plural(checks, 'check')}).`;
}

/** Statistics of a passing run. A pass means little unless the run exercised the cluster. */
function Summary({
  scene: { run, lanes },
  go,
}: {
  readonly scene: Scene;
  readonly go: (at: number) => void;
}) {
  const { leaders, figures } = useMemo(() => {
    const stats = rangeStats(run, lanes, [0, run.length - 1]);
    const commits = Array.from(
      { length: run.servers },
      (_, i) => run.serverAt(i + 1, run.length).commitIndex,
    );
    return {
      leaders: stats.leaders,
      figures: {
        ...(stats.durationUs === null ? {} : { 'Simulated time': durationText(run.times.at(-1)!) }),
        'Final commit index': countText(Math.max(...commits)),
        'Elections won': countText(stats.leaders.length),
        Faults: countText(run.stretches.filter(({ kind }) => kind === 'fault').length),
        Crashes: countText(stats.crashes),
        'Never delivered': `${countText(stats.lost)} of ${countText(stats.sent)}`,
      },
    };
  }, [run]);
  return (
    <div class="summary">
      <dl>
        {Object.entries(figures).map(([name, value]) => (
          <div key={name}>
            <dt>{name}</dt>
            <dd>{value}</dd>
          </div>
        ))}
      </dl>
      <p class="leaders">
        <span class="muted">{leaders.length === 0 ? 'No leader was elected.' : 'Leaders'}</span>
        {leaders.slice(0, MAX_LEADERS).map(({ event, node, term }) => (
          <button
            key={event}
            type="button"
            class="button"
            title={`Elected in #${event}`}
            onClick={() => go(event + 1)}
          >
            n{node} <Term term={term} />
          </button>
        ))}
        {leaders.length > MAX_LEADERS && (
          <span class="muted">and {countText(leaders.length - MAX_LEADERS)} more</span>
        )}
      </p>
    </div>
  );
}
