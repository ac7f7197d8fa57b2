/** Finds the causes and effects of an event. */
import type { RunData } from '../../data/run-data.ts';
import { lastBelow, nextAbove } from './search.ts';
import { serverName } from './text.ts';

export interface Cause {
  readonly event: number;
  /** Why it is in the list. */
  readonly why: string;
}

/** Returns the send of the message that `event` delivers, and the previous event at its server. */
export function directCauses(run: RunData, event: number): Cause[] {
  const { node, message } = run.event(event);
  const causes: Cause[] = [];
  const sentIn = run.messages[message]?.sentIn ?? -1;
  if (sentIn >= 0) causes.push({ event: sentIn, why: 'sent the message' });
  const before = node > 0 ? lastBelow(run.histories[node]!, event) : -1;
  if (before >= 0 && before !== sentIn)
    causes.push({ event: before, why: `previous event at ${serverName(run, node)}` });
  return causes;
}

/** Returns the next event at the same server, and the arrivals of the messages sent in `event`. */
export function directEffects(run: RunData, event: number): Cause[] {
  const { node, firstSent, endSent } = run.event(event);
  const effects: Cause[] = [];
  const after = node > 0 ? nextAbove(run.histories[node]!, event) : -1;
  if (after >= 0) effects.push({ event: after, why: `next event at ${serverName(run, node)}` });
  for (let number = firstSent; number < endSent; number++) {
    const { arrivals, to } = run.messages[number]!;
    for (const arrival of arrivals)
      effects.push({ event: arrival, why: `arrives at ${serverName(run, to)}` });
  }
  return effects.sort((a, b) => a.event - b.event);
}

interface Cone {
  /** The number of events in the causal past and future, excluding the event itself. */
  readonly past: number;
  readonly future: number;
  /** For each other server, its last event in the past and its first in the future, or -1. */
  readonly borders: readonly {
    readonly node: number;
    readonly last: number;
    readonly first: number;
  }[];
}

/** Scans all events, which takes 1 to 2 ms per 100,000. */
export function causalCone(run: RunData, event: number): Cone {
  const { nodes } = run;
  let past = 0;
  let future = 0;
  const last = new Int32Array(run.servers + 1).fill(-1);
  const first = new Int32Array(run.servers + 1).fill(-1);
  for (let early = 0; early < event; early++) {
    if (!run.isBefore(early, event)) continue;
    past++;
    last[nodes[early]!] = early;
  }
  for (let late = event + 1; late < run.length; late++) {
    if (!run.isBefore(event, late)) continue;
    future++;
    const node = nodes[late]!;
    if (first[node] === -1) first[node] = late;
  }
  const own = nodes[event]!;
  const borders = Array.from({ length: run.servers }, (_, i) => i + 1)
    .filter((node) => node !== own)
    .map((node) => ({ node, last: last[node]!, first: first[node]! }));
  return { past, future, borders };
}

const MAX_PAST_EVENTS = 12;

/** Returns the latest of the ascending `events` in the causal past of `event`, newest first. */
export function latestInPast(run: RunData, events: readonly number[], event: number): number[] {
  const found: number[] = [];
  for (let i = events.length - 1; i >= 0 && found.length < MAX_PAST_EVENTS; i--) {
    const early = events[i]!;
    if (early < event && run.isBefore(early, event)) found.push(early);
  }
  return found;
}
