/** Below list and diagram: the zoom, and what the selected range holds. */
import { useMemo } from 'preact/hooks';
import { tallyOf } from '../account/tally.ts';
import type { Scene } from '../diagram/scene.ts';
import { ROW } from '../model/rows.ts';
import type { Range } from '../model/view.ts';
import { countText, counted, durationText } from '../model/words.ts';
import type { Commands } from './parts/commands.ts';

interface Props {
  readonly scene: Scene;
  readonly range: Range | null;
  readonly commands: Commands;
}

export function ZoomBar({ scene, range, commands }: Props) {
  const words = useMemo(() => range && rangeText(scene, range), [scene.run, range]);
  const percent = (100 * scene.rows.pitch) / ROW;
  return (
    <div class="zoom-bar">
      {words === null ? (
        <p class="muted hint">Drag in the diagram to select a range. W and S zoom, A and D pan.</p>
      ) : (
        <p title={words}>{words}</p>
      )}
      <div class="switch" role="group" aria-label="Zoom">
        <button type="button" class="button" aria-label="Zoom out" onClick={commands['zoom-out']}>
          −
        </button>
        <button
          type="button"
          class="button percent"
          title="Back to 100 % (0)"
          onClick={commands['zoom-back']}
        >
          {percent < 1 ? percent.toPrecision(1) : Math.round(percent)} %
        </button>
        <button type="button" class="button" aria-label="Zoom in" onClick={commands['zoom-in']}>
          +
        </button>
      </div>
      <button type="button" class="button" onClick={commands['zoom-to-fit']}>
        {range === null ? 'Whole run' : 'Zoom to range'}
      </button>
      <button type="button" class="button" onClick={commands.help}>
        Legend
      </button>
    </div>
  );
}

function rangeText({ run, lanes }: Scene, range: Range): string {
  const { durationUs, sent, lost, leaders, crashes } = tallyOf(run, lanes, range);
  return [
    `#${range[0]} to #${range[1]}`,
    ...(durationUs === null ? [] : [durationText(durationUs)]),
    `${counted(sent, 'message')}, ${countText(lost)} undelivered`,
    counted(leaders.length, 'new leader'),
    counted(crashes, 'crash', 'crashes'),
  ].join(' · ');
}
