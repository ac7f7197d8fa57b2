/** A blame curve as text. */
import { wilson } from '../../../campaign/kinds/hunt/statistics.ts';
import type { Recording } from '../../../record/recording.ts';
import { sentenceOf } from '../../../record/format/events.ts';
import type { Blame } from '../../../search/blame/blame.ts';
import { label, plural } from '../../terminal/format.ts';

const BAR = 30;

const percent = (share: number): string => String(Math.round(100 * share));

/** The curve, with equal neighbours in one row, and the event to blame. Not yet safe to print. */
export function blameLines(recording: Recording, curve: Blame): string[] {
  const { property, futures, horizon, points, jump } = curve;
  const starts = [...points.keys()].filter((i) => points[i]!.failing !== points[i - 1]?.failing);
  const rows = starts.map((start, i) => {
    const { position, failing } = points[start]!;
    const last = points[(starts[i + 1] ?? points.length) - 1]!.position;
    const { low, high } = wilson(failing, futures);
    const bar = '#'.repeat(Math.round((BAR * failing) / futures));
    const cells = [
      (last === position ? `${position}` : `${position}..${last}`).padStart(14),
      `${percent(failing / futures)} %`.padStart(6),
      `${percent(low)}-${percent(high)}`.padStart(9),
      position - 1 === jump?.event ? `${bar} <- #${jump.event}` : bar,
    ];
    return cells.join('  ').trimEnd();
  });
  const then = recording.violation?.kind === 'liveness' ? ', then the faults stop' : '';
  return [
    `${property}: ${plural(futures, 'walk')} of ${plural(horizon, 'event')} from each of ${plural(points.length, 'position')}${then}`,
    '      position    fail  95 % band',
    ...rows,
    ...verdictOf(recording, curve),
  ];
}

function verdictOf(recording: Recording, { futures, jump }: Blame): string[] {
  if (jump === null) return [`${label('Blame')}no event: none makes the failure more likely`];
  const { event, before, after } = jump;
  const isClear = wilson(before, futures).high < wilson(after, futures).low;
  const doubt = isClear ? '' : '; that may be chance, so try more --futures';
  return [
    `${label('Blame')}${sentenceOf(recording, event)}`,
    `${label('Rise')}from ${percent(before / futures)} % to ${percent(after / futures)} %${doubt}`,
  ];
}
