/** What a run went through in which nothing broke: a pass says little unless something happened. */
import { useMemo } from 'preact/hooks';
import type { RunData } from '../../../data/run-data.ts';
import { tallyOf } from '../../account/tally.ts';
import type { Scene } from '../../diagram/scene.ts';
import { countText, counted, durationText } from '../../model/words.ts';
import { Term } from '../parts/parts.tsx';

const MOST_LEADERS = 12;

/** How closely the run was watched. */
export function checksText({ invariants, length }: RunData): string {
  const checks = invariants.reduce((sum, { evaluations }) => sum + evaluations, 0);
  return `${counted(invariants.length, 'rule')} watched ${counted(length, 'event')}, and ${counted(checks, 'check')} found nothing.`;
}

export function Summary({
  scene: { run, lanes },
  go,
}: {
  readonly scene: Scene;
  readonly go: (at: number) => void;
}) {
  const { leaders, figures } = useMemo(() => {
    const tally = tallyOf(run, lanes, [0, run.length - 1]);
    const commits = Array.from(
      { length: run.servers },
      (_, i) => run.serverAt(i + 1, run.length).commitIndex,
    );
    return {
      leaders: tally.leaders,
      figures: {
        ...(tally.durationUs === null ? {} : { 'Cluster time': durationText(run.times.at(-1)!) }),
        'Final commit index': countText(Math.max(...commits)),
        'Elections won': countText(tally.leaders.length),
        Faults: countText(run.stretches.filter(({ kind }) => kind === 'fault').length),
        Crashes: countText(tally.crashes),
        'Never delivered': `${countText(tally.lost)} of ${countText(tally.sent)}`,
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
        <span class="muted">{leaders.length === 0 ? 'Nobody was elected.' : 'Leaders'}</span>
        {leaders.slice(0, MOST_LEADERS).map(({ event, node, term }) => (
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
        {leaders.length > MOST_LEADERS && (
          <span class="muted">and {countText(leaders.length - MOST_LEADERS)} more</span>
        )}
      </p>
    </div>
  );
}
