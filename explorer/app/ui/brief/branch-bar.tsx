/** The run and its branches, each with its verdict. */
import { titleOf } from '../../live/lines.ts';
import type { Branches } from '../../live/use-branches.ts';

const SIGNS = { pass: '✓', violation: '✖', limit: '?' };

export function BranchBar({
  branches: { lines, line, show, save },
}: {
  readonly branches: Branches;
}) {
  return (
    <nav class="branches" aria-label="Branches">
      {lines.map((each) => {
        const { verdict } = each.scene.run;
        const { origin } = each;
        return (
          <button
            key={each.name}
            type="button"
            class="button"
            aria-pressed={each === line}
            title={origin?.text}
            onClick={() => each !== line && show(each)}
          >
            <span
              class={verdict === 'violation' ? 'broken' : 'good'}
              role="img"
              aria-label={verdict}
            >
              {SIGNS[verdict]}
            </span>{' '}
            <b>{titleOf(each)}</b>
            {origin !== null && origin.parent.number > 0 && ` of ${origin.parent.number}`}{' '}
            <span class="muted">{origin?.text}</span>
          </button>
        );
      })}
      {line.origin !== null && (
        <button type="button" class="button save" onClick={save}>
          Save as schedule file
        </button>
      )}
    </nav>
  );
}
