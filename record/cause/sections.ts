/**
 * Rebuilds, from the acts that a lab solution's host reports, what each goroutine did to its server. Goroutines
 * switch only between critical sections, so a server's fields are consistent whenever another one begins to write.
 */
import type { PeerId, PeerView } from '../../contract/peer.ts';
import type { ActEntry } from '../../contract/source.ts';
import type { Deed } from '../source.ts';
import type { Steps } from './steps.ts';

/** A server between two acts. */
export interface State {
  /** The last write of each field. */
  readonly writes: ReadonlyMap<string, Deed>;
  /** It is null if the log cannot be read. */
  readonly log: readonly ActEntry[] | null;
}

/** The consecutive writes and saves of one goroutine in one event, or all those of a start. */
export interface Section {
  readonly node: PeerId;
  readonly event: number;
  readonly isStart: boolean;
  readonly deeds: Deed[];
  /** Its saves, each with the state at that moment. */
  readonly saves: (readonly [Deed, State])[];
  /** For a start, this is the state before the crash. */
  readonly before: State;
  after: State;
}

const EMPTY: State = { writes: new Map(), log: null };

export function sectionsOf(deeds: readonly Deed[]): Section[] {
  const sections: Section[] = [];
  const latest = new Map<PeerId, Section>();
  const isReadable = deeds.every(({ entries }) => entries !== null);
  for (const deed of deeds) {
    const { node, event, isStart, goroutine, field, entries } = deed;
    if (field === undefined && entries === undefined && deed.action !== 'write') continue;
    let section = latest.get(node);
    if (section?.event !== event || (!isStart && section.deeds[0]!.goroutine !== goroutine)) {
      const before = section?.after ?? EMPTY;
      section = {
        node,
        event,
        isStart,
        deeds: [],
        saves: [],
        before,
        after: isStart ? EMPTY : before,
      };
      latest.set(node, section);
      sections.push(section);
    }
    section.deeds.push(deed);
    if (deed.action === 'write') section.saves.push([deed, section.after]);
    if (entries !== undefined && isReadable) section.after = { ...section.after, log: entries };
    if (field !== undefined)
      section.after = { ...section.after, writes: new Map(section.after.writes).set(field, deed) };
  }
  return sections;
}

/** A field that was never written has Go's zero value. */
export function valueIn({ writes }: State, field: string): number {
  return writes.get(field)?.value ?? 0;
}

/** The number of the server that a field such as `next[2]` is about, or NaN. */
export function peerOf({ field = '' }: Deed): PeerId {
  return Number(/\[(\d+)\]/.exec(field)?.[1]) + 1;
}

/** The field that a deed has written, with `[]` in place of a server's number. */
export function familyOf({ field = '' }: Deed): string {
  return field.replace(/\[\d+\]/, '[]');
}

/** The families of the fields that hold Raft's variables. One that is not found is empty. */
export type Variables = Readonly<Record<'term' | 'vote' | 'commit' | 'match' | 'next', string>>;

/** Finds the fields whose values follow what the views show. In a short run many do, so a usual name comes first. */
export function variablesOf(steps: Steps, deeds: readonly Deed[]): Variables {
  const senders = new Set(deeds.map((it) => it.action === 'apply' && `${it.node} ${it.goroutine}`));
  // An applier's own index follows the commit index.
  let left = deeds.filter(
    (it) =>
      it.value !== undefined && steps.at(it.event) && !senders.has(`${it.node} ${it.goroutine}`),
  );
  // A right value below `least` is no evidence, because other fields have it too.
  const find = (name: RegExp, isList: boolean, expected: Expectation, least = -1): string => {
    const scores = new Map([['', 0]]);
    for (const deed of left.filter((it) => it.field?.includes('[') === isList)) {
      const family = familyOf(deed);
      const score = scores.get(family) ?? (name.test(family) ? deeds.length : 0);
      const isRight = deed.value === expected(steps.at(deed.event)!.after, deed);
      scores.set(family, score + (isRight ? (deed.value < least ? 0 : 2) : -1));
    }
    const [best] = [...scores].reduce((a, b) => (b[1] > a[1] ? b : a));
    left = left.filter((it) => familyOf(it) !== best);
    return best;
  };
  const viewOfPeer = (it: Deed): PeerView => steps.recording.touchAt(peerOf(it), it.event).view;
  return {
    term: find(/\b(?:cur\w*)?term$/i, false, ({ term }) => term),
    vote: find(/vote?d?_?for$/i, false, ({ votedFor }) => votedFor - 1),
    commit: find(/commit[^.]*$/i, false, ({ lastApplied }) => lastApplied, 1),
    next: find(/next/i, true, ({ log }) => log.lastIndex + 1),
    match: find(/match/i, true, (_, deed) => viewOfPeer(deed).log.lastIndex),
  };
}

type Expectation = (after: PeerView, deed: Deed) => number;
