/** Macros that delay, repeat or lose messages. */
import type { PeerId } from '../../../contract/peer.ts';
import type { Director } from './director.ts';
import type { Step } from './script.ts';
import { countOn } from './protocol-messages.ts';

/** Old messages reach a server, some of them for the second time. */
export function late({ dice }: Director, at: PeerId, againOneIn = 4): Step[] {
  const steps: Step[] = [];
  for (let i = dice.below(4); i >= 0; i--) {
    const again = dice.below(againOneIn) === 0;
    steps.push({ do: again ? 'again' : 'late', at }, { do: 'settle', at });
  }
  return steps;
}

/** Picks a server to receive old messages: a leader, a candidate, or any server. */
export function listener({ dice, moves }: Director): PeerId {
  const wanted = dice.pick(['leader', 'candidate', 'anyone'] as const);
  const first = dice.below(moves.size);
  for (let i = 0; i < moves.size; i++) {
    const id = 1 + ((first + i) % moves.size);
    const { up, view } = moves.node(id);
    if (up && (wanted === 'anyone' || view.role === wanted)) return id;
  }
  return 1 + first;
}

/** A server crashes, perhaps during a write, and usually restarts. */
export function bounce(director: Director): Step[] {
  const at = director.anyone();
  const steps: Step[] = [];
  if (director.oneIn(2)) steps.push({ do: director.oneIn(2) ? 'again' : 'late', at });
  steps.push({ do: 'crash', at });
  if (!director.oneIn(4)) steps.push({ do: 'restart', at });
  return steps;
}

/** Delivers up to four pending messages per link, and lets every server finish its work. */
export function calm({ moves }: Director): Step[] {
  const steps: Step[] = [];
  for (let from = 1; from <= moves.size; from++) {
    for (let to = 1; to <= moves.size; to++) {
      const count = Math.min(4, countOn(moves, from, to));
      if (count > 0) steps.push({ do: 'drain', from, to, count });
    }
  }
  for (let at = 1; at <= moves.size; at++) steps.push({ do: 'settle', at });
  return steps;
}
