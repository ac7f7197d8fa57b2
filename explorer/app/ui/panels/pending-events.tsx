/** The events that could come next, and what can be done with each. */
import { useState } from 'preact/hooks';
import type { Choices, Departure } from '../../../data/protocol.ts';
import { countText } from '../../model/words.ts';

interface Props {
  readonly pending: Choices['pending'];
  readonly position: number;
  readonly depart: (departure: Departure) => void;
}

/** Every message that was ever lost could still arrive: a long run has thousands. */
const AT_A_TIME = 30;

export function PendingEvents({ pending, position, depart }: Props) {
  const [most, setMost] = useState(AT_A_TIME);
  const [by, setBy] = useState(10);
  const offer = (title: string, departure: Departure) => (
    <button type="button" class="button" onClick={() => depart(departure)}>
      {title}
    </button>
  );
  return (
    <>
      <div class="controls apart">
        <h2>Could come next</h2>
        <label class="muted">
          delay by{' '}
          <input
            type="number"
            min={1}
            value={by}
            onChange={({ currentTarget }) =>
              setBy(Math.max(1, Math.floor(Number(currentTarget.value))))
            }
          />{' '}
          decisions
        </label>
      </div>
      <ul class="pending">
        {pending.slice(0, most).map(({ text, message, happensIn }, pick) => (
          <li key={pick}>
            <p>
              {text}{' '}
              <span class="muted">{happensIn < 0 ? 'never came' : `came as #${happensIn}`}</span>
            </p>
            <div class="switch" role="group" aria-label={text}>
              {happensIn !== position && offer('Now', { position, pick })}
              {message >= 0 && happensIn >= 0 && (
                <>
                  {offer('Drop', { position, turn: { kind: 'drop', message } })}
                  {offer('Duplicate', { position, turn: { kind: 'duplicate', message } })}
                  {offer('Delay', { position, turn: { kind: 'delay', message, by } })}
                </>
              )}
            </div>
          </li>
        ))}
      </ul>
      {pending.length > most && (
        <button type="button" class="button" onClick={() => setMost(2 * most)}>
          Show more of the other {countText(pending.length - most)}
        </button>
      )}
    </>
  );
}
