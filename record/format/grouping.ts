/**
 * Groups simultaneous events that are not worth a row each: link changes, and the wake-ups of lab
 * tests and servers that have no effect.
 */
import { EventKind } from '../../sim/node/events.ts';
import type { Link } from '../../sim/schedule/fault.ts';
import type { Note } from '../../sim/world/observer.ts';
import type { RunEvent } from '../recorder/run-event.ts';
import { describeLinks } from './notes.ts';

export interface JoinedEvents {
  /** The events that are merged into the row before them, ascending. */
  readonly joined: readonly number[];
  /** The text that replaces the description of the first event of a group. */
  readonly words: ReadonlyMap<number, string>;
}

export function joinEvents(events: readonly RunEvent[]): JoinedEvents {
  const words = new Map<number, string>();
  const joined: number[] = [];
  const grouper = new LinkChangeGrouper(({ number }, text) => words.set(number, text));
  events.forEach((event, i) => {
    const { number } = event;
    if (grouper.add(event.notes[0], event)) {
      if (!grouper.isFirst(number)) joined.push(number);
      return;
    }
    grouper.flush();
    const before = events[i - 1];
    const isSame = before?.timeUs === event.timeUs && isIdle(before);
    if (isSame && isIdle(event)) joined.push(number);
  });
  grouper.flush();
  return { joined, words };
}

/** Whether an event is a wake-up without any effect. */
function isIdle({ happened, sent, touches, notes }: RunEvent): boolean {
  const isPause = happened.kind === EventKind.Wake;
  return isPause && sent.length === 0 && touches.length === 0 && notes.length === 0;
}

/** An event's number and virtual time. */
export interface EventTime {
  readonly number: number;
  readonly timeUs: number;
}

interface LinkGroup extends EventTime {
  readonly kind: 'cut' | 'mend';
  readonly links: Link[];
}

/**
 * Merges simultaneous link changes into one line: `connects n1-n2 n1-n3`. A test connects servers
 * link by link, in both directions and from each server to itself, so seven servers would take 49
 * lines.
 */
export class LinkChangeGrouper {
  private open: LinkGroup | null = null;
  private readonly emit: (moment: EventTime, words: string) => void;

  /** `emit` receives each completed group, with the number and time of its first event. */
  constructor(emit: (moment: EventTime, words: string) => void) {
    this.emit = emit;
  }

  /** Adds `note` to the open group if it is a link change, and returns whether it is. */
  add(note: Note | undefined, { number, timeUs }: EventTime): boolean {
    if (note?.kind !== 'intervention') return false;
    const { action } = note;
    if (action.kind !== 'cut' && action.kind !== 'mend') return false;
    const { kind, from, to } = action;
    if (this.open?.kind !== kind || this.open.timeUs !== timeUs) this.flush();
    this.open ??= { kind, number, timeUs, links: [] };
    if (from !== to) this.open.links.push([from, to]);
    return true;
  }

  /** Whether event `number` started the open group. */
  isFirst(number: number): boolean {
    return this.open?.number === number;
  }

  /** Emits the open group. Must be called before any other output. */
  flush(): void {
    const { open } = this;
    this.open = null;
    if (open === null || open.links.length === 0) return;
    const verb = open.kind === 'cut' ? 'disconnects' : 'connects';
    const links = open.links.toSorted(([a, b], [c, d]) => a - c || b - d);
    this.emit(open, `${verb} ${describeLinks(links)}`);
  }
}
