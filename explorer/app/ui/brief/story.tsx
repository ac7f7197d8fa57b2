/** How it came to the conflict. The story follows the selected event. */
import { useLayoutEffect, useMemo, useRef } from 'preact/hooks';
import { outlineOf } from '../../account/landmarks.ts';
import type { Scene } from '../../diagram/scene.ts';
import { counted } from '../../model/words.ts';
import { Pin } from '../parts/parts.tsx';

interface Props {
  readonly scene: Scene;
  readonly at: number;
  readonly go: (at: number) => void;
}

export function Story({ scene: { run, landmarks, pins }, at, go }: Props) {
  const isWhole = run.story.length > 0;
  const lines = useMemo(() => (isWhole ? run.story : outlineOf(run, landmarks)), [run]);
  const current = lines.findLastIndex(({ event }) => event >= 0 && event < at);
  const list = useRef<HTMLOListElement>(null);
  useLayoutEffect(() => {
    const pane = list.current;
    const row = pane?.children[current];
    if (!pane || !(row instanceof HTMLElement)) return;
    // What came before a step explains it, so the step goes to the foot. `scrollIntoView` would move the whole page too.
    const least = row.offsetTop + row.offsetHeight - pane.clientHeight;
    const whole =
      [...pane.querySelectorAll('li')].find(({ offsetTop }) => offsetTop >= least) ?? row;
    pane.scrollTop = Math.min(row.offsetTop, Math.max(whole.offsetTop, pane.scrollTop));
  }, [lines, current]);
  if (lines.length === 0) return null;
  return (
    <div class="story">
      <h3>
        Story{' '}
        <span class="muted">
          {isWhole
            ? counted(lines.filter(({ step }) => step !== '').length, 'step')
            : 'turning points only'}
        </span>
      </h3>
      <ol ref={list} class="telling" tabIndex={0} aria-label="Story of the violation">
        {lines.map(({ event, step, node, text, state }, i) => (
          <li key={i}>
            {event < 0 ? (
              <p class="muted">
                {step} {text}
              </p>
            ) : (
              <button type="button" aria-current={i === current} onClick={() => go(event + 1)}>
                <span class="number">
                  <Pin sign={pins.get(event)} />
                  {step === '' ? `#${event}` : `step ${step}`}
                </span>
                <span class="told">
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
