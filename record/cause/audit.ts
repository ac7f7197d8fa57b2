/**
 * Finds the lines at which a lab solution departs from the paper. Each sentence states only what the acts show,
 * in the solution's own names. A design may have its reasons, so these are suspects and never causes.
 */
import type { PeerId } from '../../contract/peer.ts';
import type { ActEntry } from '../../contract/source.ts';
import { familyOf, peerOf, sectionsOf, valueIn, variablesOf } from './sections.ts';
import type { Deed } from '../source.ts';
import type { Section, State, Variables } from './sections.ts';
import { namesOf, takesOffice, type ServerStep, type Steps } from './steps.ts';

/** A line, and what its server did there. The words do not name that server. */
export type Remark = readonly [deed: Deed | undefined, words: string];

/** Returns the remarks in the order in which the run reveals them. */
export function audit(steps: Steps, deeds: readonly Deed[]): Remark[] {
  const auditor = new Auditor(steps, deeds);
  return auditor.sections.flatMap((section) => auditor.check(section));
}

/** The first entry of a log may stand for a snapshot, and then has no command of its own. */
function isSame(a: ActEntry | undefined, b: ActEntry): boolean {
  return a?.[1] === b[1] && (a[2] === b[2] || a[2] === '0' || b[2] === '0');
}

function entriesOf({ log }: State): ActEntry[] {
  return (log ?? [])
    .map((entry, at): ActEntry => (at === 0 ? [entry[0], entry[1], '0'] : entry))
    .filter(([index, term]) => index > 0 && term > 0);
}

function entryIn(state: State, index: number): ActEntry | undefined {
  return entriesOf(state).find(([own]) => own === index);
}

/** The index before the first command of a log. */
function baseOf({ log }: State): number {
  const [index = 0, , digest = '0'] = log?.[0] ?? [];
  return digest === '0' ? index : index - 1;
}

function nameOf([index, term]: ActEntry): string {
  return `entry ${index} of term ${term}`;
}

interface Leader {
  readonly node: PeerId;
  /** The event in which it took office. */
  readonly since: number;
  /** The entries that it has held in its term so far, by index. */
  readonly log: Map<number, ActEntry>;
}

/** Something that a restart lacks: a test for the lines that write it, its new value and its old one. */
type Loss = readonly [writes: (deed: Deed) => boolean, now: string, old: string];

class Auditor {
  readonly sections: readonly Section[];
  private readonly steps: Steps;
  private readonly fields: Variables;
  /** The term, the vote, and the fields that `Snapshot` sets. */
  private readonly durable: ReadonlySet<string>;
  private readonly leaders = new Map<number, Leader>();
  /** Each `server index term` that has been in a log so far. */
  private readonly held = new Set<string>();
  private committed = 0;

  constructor(steps: Steps, deeds: readonly Deed[]) {
    this.steps = steps;
    this.sections = sectionsOf(deeds);
    this.fields = variablesOf(steps, deeds);
    const trims = deeds.filter(({ stack }) => stack.at(-1)?.function?.endsWith('.Snapshot'));
    const { term, vote } = this.fields;
    this.durable = new Set([
      term,
      vote,
      ...trims.flatMap((it) => (it.value !== undefined && it.field) || []),
    ]);
    for (const { node, number, after } of steps.all.filter(takesOffice).toReversed())
      this.leaders.set(after.term, { node, since: number, log: new Map() });
  }

  check(section: Section): Remark[] {
    const { node, after, isStart } = section;
    // A wrong record of a follower precedes the commit that relies on it.
    const remarks = isStart
      ? this.restart(section)
      : [
          ...this.vote(section),
          ...this.log(section),
          ...this.progress(section),
          ...this.commit(section),
          ...this.save(section),
        ];
    const leader = this.leaders.get(valueIn(after, this.fields.term));
    for (const entry of after.log === section.before.log ? [] : entriesOf(after))
      this.held.add(`${node} ${entry[0]} ${entry[1]}`);
    if (leader?.node === node)
      for (const entry of entriesOf(after)) leader.log.getOrInsert(entry[0], entry);
    return remarks;
  }

  private vote({ node, event, before, after, deeds }: Section): Remark[] {
    const { term: name, vote } = this.fields;
    const [old, now, term] = [valueIn(before, vote), valueIn(after, vote), valueIn(after, name)];
    const [write, entering] = [vote, name].map((field) => deeds.find((it) => it.field === field));
    const { node: leader, since = Infinity } = this.leaders.get(term) ?? {};
    const hadVoted = this.steps.ids.includes(old + 1);
    if (term < valueIn(before, name)) return [[entering, `lowered its term to ${term}`]];
    if (name === '' || vote === '') return [];
    if (term > valueIn(before, name)) {
      const isOdd = leader === node ? now + 1 !== node : hadVoted && !write && old + 1 !== node;
      return isOdd ? [[entering, `entered term ${term} with ${vote} at ${now}`]] : [];
    }
    // Some designs record the elected leader as their vote.
    if (!hadVoted || now === old || (now + 1 === leader && event >= since)) return [];
    return [[write, `changed ${vote} from ${old} to ${now} within term ${term}`]];
  }

  private save({ event, saves }: Section): Remark[] {
    const index = this.steps.at(event)?.before.storedSnapshot;
    const [deed] = saves.find(([{ value }]) => value === 0) ?? [];
    return index && deed
      ? [[deed, `saved an empty snapshot in place of the one up to ${index}`]]
      : [];
  }

  private log({ node, event, before, after, deeds }: Section): Remark[] {
    const deed = deeds.findLast(({ entries }) => entries !== undefined);
    if (deed === undefined || before.log === null || after.log === null) return [];
    const term = valueIn(after, this.fields.term);
    const added = entriesOf(after).filter((entry) => !isSame(entryIn(before, entry[0]), entry));
    const leader = this.leaders.get(term);
    if (leader === undefined) {
      const entry = added.find(([, , digest]) => digest !== '0');
      const when = `in term ${term}, in which GetState showed no leader`;
      return entry && term > 0 ? [[deed, `stored ${nameOf(entry)} ${when}`]] : [];
    }
    const { log } = leader;
    const end = leader.node === node ? Infinity : Math.max(0, ...log.keys());
    const wrong = entriesOf(after).find((it) => it[0] > end || !isSame(log.get(it[0]) ?? it, it));
    const whose = `n${leader.node}, the ${event < leader.since ? 'later ' : ''}leader of term ${term}, had`;
    if (added.length > 0 && wrong !== undefined) {
      const other = wrong[0] > end ? 'none' : 'another';
      return [[deed, `changed its log and then held an ${nameOf(wrong)}, where ${whose} ${other}`]];
    }
    const snapshot = this.steps.at(event)?.after.storedSnapshot ?? 0;
    const last = Math.max(after.log.at(-1)?.[0] ?? Infinity, snapshot);
    const lost = entriesOf(before).find((it) => it[0] > last && isSame(log.get(it[0]), it));
    return lost ? [[deed, `dropped ${nameOf(lost)}, which ${whose} too`]] : [];
  }

  /** Whether a server has held an entry, or has been sent a snapshot with it. */
  private hasHeld(node: PeerId, [index, term]: ActEntry, event: number): boolean {
    const { steps } = this;
    const brings = ({ meaning, arrived }: ServerStep): boolean =>
      meaning === 'snapshot' && (steps.senderOf(arrived)?.after.storedSnapshot ?? index) >= index;
    return this.held.has(`${node} ${index} ${term}`) || steps.of(node, 0, event).some(brings);
  }

  private commit({ node, event, before, after, deeds }: Section): Remark[] {
    const field = this.fields.commit;
    const deed = deeds.findLast((each) => each.field === field);
    if (deed === undefined) return [];
    const [old, now] = [valueIn(before, field), valueIn(after, field)];
    const term = valueIn(after, this.fields.term);
    const did = (but: string): Remark[] => [[deed, `set ${field} from ${old} to ${now}${but}`]];
    const [entry, leader] = [entryIn(after, now), this.leaders.get(term)];
    if (now <= old) return now < old ? did('') : [];
    if (leader?.node !== node) {
      if (now > this.committed)
        return did(`, although no leader had set it above ${this.committed}`);
      const isOther = entry && !isSame(leader?.log.get(now) ?? entry, entry);
      return isOther ? did(`, although n${leader!.node} had another entry there`) : [];
    }
    this.committed = Math.max(this.committed, now);
    if (entry === undefined) return [];
    const { ids } = this.steps;
    const holders = ids.filter((id) => id === node || this.hasHeld(id, entry, event));
    if (2 * holders.length <= ids.length)
      return did(`, although only ${namesOf(holders)} had held ${nameOf(entry)}`);
    return entry[1] < term && holders.length < ids.length
      ? did(` as leader of term ${term}, although that entry is of term ${entry[1]}`)
      : [];
  }

  /** Checks what a leader records about its followers: when it writes that, and when it takes office. */
  private progress({ node, event, after, deeds }: Section): Remark[] {
    const step = this.steps.at(event);
    const term = valueIn(after, this.fields.term);
    if (this.leaders.get(term)?.node !== node || after.log === null) return [];
    const isRise = step !== undefined && takesOffice(step);
    const rise = deeds.findLast((it) => isRise && (it.action === 'role' || peerOf(it) > 0));
    const last = after.log.at(-1)?.[0] ?? Infinity;
    return [...after.writes.values()].flatMap((write): Remark[] => {
      const { field, value = 0 } = write;
      const [peer, isMatch] = [peerOf(write), familyOf(write) === this.fields.match];
      const deed = deeds.includes(write) ? write : rise;
      if (!deed || peer === node || !(isMatch || familyOf(write) === this.fields.next)) return [];
      const verb = deed === write ? `set ${field} to` : `began to lead with ${field} still at`;
      const did = (but: string): Remark[] => [[deed, `${verb} ${value}${but}`]];
      const entry = entryIn(after, value);
      if (value > last + Number(!isMatch)) return did(`, although its log ended at ${last}`);
      if (isMatch && entry && !this.hasHeld(peer, entry, event))
        return did(`, although n${peer} had never held ${nameOf(entry)}`);
      return isMatch && deed !== write && value > 0 ? did('') : [];
    });
  }

  /** Lists how `now` differs from `old` in what must survive a crash. */
  private losses(old: State, now: State, snapshot: number): Loss[] {
    const ofLog = entriesOf(old).flatMap((entry): Loss[] => {
      const own = entryIn(now, entry[0]);
      const isKept = own ? isSame(own, entry) : entry[0] <= snapshot || now.log === null;
      const words = own ? nameOf(own) : `no entry ${entry[0]}`;
      return isKept ? [] : [[(it) => it.entries !== undefined, words, nameOf(entry)]];
    });
    const ofFields = [...this.durable].flatMap((name): Loss[] => {
      const [was, is] = [valueIn(old, name), valueIn(now, name)];
      return was === is
        ? []
        : [[(it) => it.field === name, `${name} at ${is}`, `${name} at ${was}`]];
    });
    return [...ofLog.slice(0, 1), ...ofFields];
  }

  /** Compares what a start has restored with the saves that may have survived, and with the state before the crash. */
  private restart({ node, event, before, after, deeds }: Section): Remark[] {
    const { steps } = this;
    const past = this.sections.filter((it) => it.node === node && it.event < event);
    const life = past.slice(past.findLastIndex(({ isStart }) => isStart));
    if (life.length === 0) return [];
    // A message leaves only when the saves of its step are durable. Any later save may have been lost.
    const sent = steps.of(node, 0, event).findLast((it) => steps.sentBy(it.number).length > 0);
    const saves = [
      [life[0]!.deeds[0]!, life[0]!.after] as const,
      ...life.flatMap((it) => it.saves),
    ];
    const first = saves.findLastIndex(([it]) => it.event <= (sent?.number ?? -1));
    const snapshot = steps.recording.touchAt(node, event + 1).view.storedSnapshot ?? 0;
    const [save, [loss]] = saves
      .slice(Math.max(0, first))
      .map(([deed, state]) => [deed, this.losses(state, after, snapshot)] as const)
      .reduce((best, each) => (each[1].length <= best[1].length ? each : best));
    const [base, oldBase] = [baseOf(after), baseOf(before)];
    if (loss === undefined && (base > snapshot || (base < snapshot && oldBase === snapshot))) {
      const cut = Math.max(base, snapshot);
      const trim = past.findLast((it) => baseOf(it.after) === cut && baseOf(it.before) < cut);
      const deed = trim?.saves[0]?.[0] ?? trim?.deeds.findLast(({ entries }) => entries);
      const outcome = `restarted in #${event} with a log after ${base} and a service at ${snapshot}`;
      return [[deed, `trimmed its log up to ${cut}, but ${outcome}`]];
    }
    const [writes, now, old] = loss ?? this.losses(before, after, snapshot)[0] ?? [];
    if (writes === undefined) return [];
    const change = life
      .flatMap((it) => it.deeds)
      .findLast((it) => writes(it) || it.action === 'write');
    if (loss === undefined) {
      const words = `saved nothing after this change: it crashed with ${old}, and restarted in #${event} with ${now}`;
      return change?.action === 'write' ? [] : [[change, words]];
    }
    // The writes before that of the term only set defaults.
    const loaded = deeds.slice(
      Math.max(
        0,
        deeds.findLastIndex((it) => it.field === this.fields.term),
      ),
    );
    return [
      [
        loaded.findLast(writes) ?? loaded[0],
        `restarted with ${now}, but had ${old} in #${save.event}`,
      ],
      [save.action === 'write' ? save : undefined, `saved its state, and had ${old} then`],
    ];
  }
}
