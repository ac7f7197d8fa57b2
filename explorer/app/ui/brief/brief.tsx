/** The card at the top: what broke, or what a passing run went through, or how a branch differs from its parent. */
import { useEffect, useState } from 'preact/hooks';
import type { Branches } from '../../live/use-branches.ts';
import { causePosition, violationPosition } from '../../model/view.ts';
import type { Commands } from '../parts/commands.ts';
import { Verdict } from '../parts/parts.tsx';
import { Switch } from '../parts/switch.tsx';
import { BranchBar } from './branch-bar.tsx';
import { Comparison, outcomeText } from './comparison.tsx';
import { ConflictCard } from './conflict-card.tsx';
import { Story } from './story.tsx';
import { Summary, checksText } from './summary.tsx';

interface Props {
  readonly branches: Branches;
  readonly at: number;
  readonly open: boolean;
  readonly go: (at: number) => void;
  readonly commands: Commands;
}

export function Brief({ branches, at, open, go, commands }: Props) {
  const { line, lines, problem, show } = branches;
  const { scene, origin } = line;
  const { run } = scene;
  const { violation, conflict } = run;
  const [face, setFace] = useState<'beside' | 'own'>('beside');
  // On a small screen the button that made a branch is far below what came of it.
  useEffect(() => {
    if (lines.length > 1 || problem !== '') scrollTo(0, 0);
  }, [line, problem]);
  const isBeside = origin !== null && face === 'beside';
  const place = (title: string, event: number, position: number | null, onClick: () => void) => (
    <button type="button" class="button" aria-pressed={at === position} onClick={onClick}>
      {title} <span class="muted">{event < run.length ? `#${event}` : 'at the end'}</span>
    </button>
  );
  return (
    <section class="brief" aria-label="Outcome">
      {lines.length > 1 && <BranchBar branches={branches} />}
      {problem !== '' && (
        <p class="problem" role="alert">
          {problem}
        </p>
      )}
      <div class="headline">
        <h2>
          <Verdict run={run} />
        </h2>
        <p class="muted">
          {isBeside
            ? outcomeText(run, origin)
            : violation === null
              ? checksText(run)
              : `${violation.statement} [${violation.source}]`}
        </p>
        <div class="actions">
          {origin !== null && (
            <Switch
              label="Card"
              titles={{ beside: 'Compare', own: conflict === null ? 'Summary' : 'Conflict' }}
              value={face}
              onChange={setFace}
            />
          )}
          {conflict !== null && (
            <div class="switch" role="group" aria-label="Go to">
              {place('Cause', conflict.cause, causePosition(run), commands.cause)}
              {place('Detection', conflict.detection, violationPosition(run), commands.violation)}
            </div>
          )}
          <button
            type="button"
            class="button"
            aria-expanded={open}
            title="The card (y)"
            onClick={commands.story}
          >
            {open ? 'Hide' : 'Show'}
          </button>
        </div>
      </div>
      {open && isBeside && (
        <Comparison key={line.name} line={line} origin={origin} at={at} show={show} />
      )}
      {open && !isBeside && conflict === null && <Summary scene={scene} go={go} />}
      {open && !isBeside && conflict !== null && (
        <>
          <ConflictCard scene={scene} conflict={conflict} go={go} />
          <Story scene={scene} at={at} go={go} />
        </>
      )}
    </section>
  );
}
