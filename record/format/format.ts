/** Formatting primitives: times, entries, states, messages, lists and plurals. */
import {
  NONE,
  type LogEntry,
  type PeerId,
  type PeerView,
  type Us,
  type LogView,
} from '../../contract/peer.ts';
import type { SendOutcome } from '../../sim/network/network.ts';
import { describeEntry } from '../../sim/node/clients.ts';
import { shownTerm } from '../../sim/node/shown-term.ts';
import { groupsOf } from '../../lib/arrays.ts';

const FATES: Readonly<Record<SendOutcome, string>> = {
  sent: '',
  lost: ' [LOST]',
  cut: ' [CUT]',
  clogged: ' [CLOGGED]',
  duplicated: ' [TWICE]',
  'held-back': ' [HELD BACK]',
};

/** A message that was sent, or that waits for a write. */
export interface TracedSend {
  readonly to: PeerId;
  /** Its description, with its delivery outcome or the write that it waits for. */
  readonly text: string;
}

/** `12.153200s`: seconds with all six digits, so that times compare as text. */
export function formatMicros(timeUs: Us): string {
  const seconds = Math.floor(timeUs / 1_000_000);
  return `${seconds}.${String(timeUs % 1_000_000).padStart(6, '0')}s`;
}

/** A line of a trace: `#812     12.153200s  F3    n2 receives ...`. */
export function formatHead(number: number, timeUs: Us, mark: string, text: string): string {
  return `${`#${number}`.padEnd(8)}${formatMicros(timeUs).padStart(12)}  ${mark.padEnd(4)}  ${text}`;
}

/** `L5`, `C5` or `F5` for a leader, candidate or follower in term 5, and `down` for null. */
export function formatRoleMark(view: PeerView | null): string {
  return view === null ? 'down' : `${view.role[0]!.toUpperCase()}${view.term}`;
}

/** Formats a remark on an adjacent event line. */
export function formatAside(text: string): string {
  return `${' '.repeat(22)}!! ${text}`;
}

/** `election timer`, or `timer 2` for one that has only a number. */
export function timerName(name: string): string {
  return /^[0-9]+$/.test(name) ? `timer ${name}` : `${name} timer`;
}

/** `follower t3 vote n1 commit 4 last 6/3`, and `disk 5/3` if the disk lags behind. */
export function formatState(
  view: PeerView,
  stored: { readonly lastIndex: number; readonly lastTerm: number },
): string {
  const { role, term, votedFor, commitIndex, log } = view;
  // A view without terms shows only the applied part of its log, which may be none of it.
  if (log.lastTerm === 0 && (log.lastIndex > 0 || view.finding !== undefined)) {
    return `${role} t${term} ${formatVotedFor(votedFor)} applied ${commitIndex}`;
  }
  const last = `${log.lastIndex}/${log.lastTerm}`;
  const disk = `${stored.lastIndex}/${stored.lastTerm}`;
  // Such an adapter cannot read the log on the disk.
  const lag = disk === last || view.finding !== undefined ? '' : ` disk ${disk}`;
  return `${role} t${term} ${formatVotedFor(votedFor)} commit ${commitIndex} last ${last}${lag}`;
}

export function formatFate(fate: SendOutcome): string {
  return FATES[fate];
}

/** Formats messages, grouping equal ones: `-> n2,n3 RequestVote t4 last 5/2`. */
export function formatSends(sends: readonly TracedSend[]): string[] {
  return groupsOf(sends, ({ text }) => text).map(
    (group) => `-> ${group.map(({ to }) => `n${to}`).join(',')} ${group[0]!.text}`,
  );
}

/** An event shows the commands of at most this many entries. */
const MAX_COMMANDS = 3;

/** `entry 6 of term 3 (c1.7)` or `entries 6-20 of terms 2,3`. The `remarks` follow the commands. */
export function formatEntries(
  first: number,
  entries: readonly LogEntry[],
  remarks: readonly string[] = [],
): string {
  const { length } = entries;
  const terms = [...new Set(entries.map(({ term }) => term))].filter((term) => term > 0);
  // A server uses a configuration as soon as it appends it, so the reader always needs to see it.
  const shown = entries.filter(({ kind }) => length <= MAX_COMMANDS || kind === 'config');
  const details = [...shown.map(describeEntry), ...remarks];
  return [
    length === 0
      ? 'no entries'
      : `${length === 1 ? 'entry' : 'entries'} ${formatRange(first, first + length - 1)}`,
    terms.length === 0 ? '' : ` of ${terms.length === 1 ? 'term' : 'terms'} ${terms.join(',')}`,
    details.length === 0 ? '' : ` (${details.join(', ')})`,
  ].join('');
}

export function formatRange(first: number, last: number): string {
  return first >= last ? String(first) : `${first}-${last}`;
}

/** `blob log (12)`, with its size; `12 to blob log` if they are appended. */
export function formatBlob({
  key,
  size,
  appends,
}: {
  readonly key: string;
  readonly size: number;
  readonly appends: boolean;
}): string {
  return appends ? `${size} to blob ${key}` : `blob ${key} (${size})`;
}

/** `vote n1`, `no vote`. */
export function formatVotedFor(votedFor: PeerId): string {
  return votedFor === NONE ? 'no vote' : `vote n${votedFor}`;
}

const MAX_RUNS = 8;

/**
 * Formats a log as the terms of its entries: `1,1,2`. A long run of one term is `1*5`, a snapshot
 * up to index 7 is `[7]`, an unknown term is `?`, and an empty log is `-`. If there are many runs,
 * the earlier ones become `..`.
 */
export function compactLog(log: Omit<LogView, 'lastTerm' | 'snapshotTerm'>): string {
  const { snapshotIndex, lastIndex } = log;
  const runs: { readonly term: number | '?'; readonly length: number }[] = [];
  for (let index = snapshotIndex + 1; index <= lastIndex; index++) {
    const entry = log.entryAt(index);
    const term = (entry && shownTerm(entry)) || '?';
    const last = runs.at(-1);
    if (last?.term === term) runs[runs.length - 1] = { term, length: last.length + 1 };
    else runs.push({ term, length: 1 });
  }
  const words = runs.map(({ term, length }) =>
    length > 3 ? `${term}*${length}` : Array(length).fill(term).join(','),
  );
  const parts = words.length > MAX_RUNS ? ['..', ...words.slice(-MAX_RUNS)] : words;
  if (snapshotIndex > 0) parts.unshift(`[${snapshotIndex}]`);
  return parts.length === 0 ? '-' : parts.join(',');
}

/** `1 write`, `1,200 writes`. Pass `many` for an irregular plural. */
export function plural(count: number | bigint, one: string, many = `${one}s`): string {
  const digits = String(count);
  return `${digits.replaceAll(/\B(?=(\d{3})+$)/g, ',')} ${digits === '1' ? one : many}`;
}

/** `n1`, `n1 and n2`, `n1, n2 and n3`. */
export function formatList(words: readonly string[]): string {
  if (words.length < 2) return words.join('');
  return `${words.slice(0, -1).join(', ')} and ${words.at(-1)!}`;
}
