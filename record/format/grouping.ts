/**
 * Events that a list tells in one row with the one before, as there is no more to say of them: cables that are plugged in at one
 * moment, and pauses of tests and of classes that end at one moment with nothing coming of it.
 */
import { EventKind } from '../../sim/node/events.ts';
import type { Link } from '../../sim/schedule/fault.ts';
import type { Note } from '../../sim/world/note.ts';
import type { RunEvent } from '../recorder/run-event.ts';
import { describeLinks } from './notes.ts';

export interface JoinedEvents {
  /** Ascending. */
  readonly joined: readonly number[];
  /** What is to be said of an event in the place of its own words, as others join it. */
  readonly words: ReadonlyMap<number, string>;
}

export function joinEvents(events: readonly RunEvent[]): JoinedEvents {
  const words = new Map<number, string>();
  const joined: number[] = [];
  const cables = new Cables(({ number }, text) => words.set(number, text));
  events.forEach((event, i) => {
    const { number } = event;
    if (cables.take(event.notes[0], event)) {
      if (!cables.isFirst(number)) joined.push(number);
      return;
    }
    cables.flush();
    const before = events[i - 1];
    const isSame = before?.timeUs === event.timeUs && isIdle(before);
    if (isSame && isIdle(event)) joined.push(number);
  });
  cables.flush();
  return { joined, words };
}

/** A pause ended, and nothing came of it. */
function isIdle({ happened, sent, touches, notes }: RunEvent): boolean {
  const isPause = happened.kind === EventKind.Wake;
  return isPause && sent.length === 0 && touches.length === 0 && notes.length === 0;
}

/**
 * Cables between servers, told in one line where several were plugged in or pulled at one moment: `connects n1-n2 n1-n3`. A
 * test that connects seven servers does that cable by cable, in both directions, and from each server to itself as well.
 */

/** When something happened: the number of the event, and its virtual time. */
export interface Moment {
  readonly number: number;
  readonly timeUs: number;
}

interface Plugged extends Moment {
  readonly kind: 'cut' | 'mend';
  readonly links: Link[];
}

export class Cables {
  private open: Plugged | null = null;
  private readonly tell: (moment: Moment, words: string) => void;

  /** `tell` hears of cables when all of one moment are known, with the number of the first event. */
  constructor(tell: (moment: Moment, words: string) => void) {
    this.tell = tell;
  }

  /** Whether `note` is about a cable, which is told later then. */
  take(note: Note | undefined, { number, timeUs }: Moment): boolean {
    if (note?.kind !== 'intervention') return false;
    const { action } = note;
    if (action.kind !== 'cut' && action.kind !== 'mend') return false;
    const { kind, from, to } = action;
    if (this.open?.kind !== kind || this.open.timeUs !== timeUs) this.flush();
    this.open ??= { kind, number, timeUs, links: [] };
    if (from !== to) this.open.links.push([from, to]);
    return true;
  }

  /** Whether event `number` began what is not told yet. */
  isFirst(number: number): boolean {
    return this.open?.number === number;
  }

  /** Tells what has not been told yet. To be called before anything else is told. */
  flush(): void {
    const { open } = this;
    this.open = null;
    if (open === null || open.links.length === 0) return;
    const verb = open.kind === 'cut' ? 'disconnects' : 'connects';
    const links = open.links.toSorted(([a, b], [c, d]) => a - c || b - d);
    this.tell(open, `${verb} ${describeLinks(links)}`);
  }
}
