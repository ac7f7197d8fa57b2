/**
 * This key-value store on Raft stands for your own reducer, and knows nothing of raft-sim. It has
 * string ids, counts ticks, and decides by itself when to compact its log.
 */

/** A command without a value is a read. */
export type Command = { id: string; key: string; value?: string };
export type Entry = { term: number; command: Command };
export type Snapshot = { index: number; term: number; data: Record<string, string> };

type Body =
  | { kind: 'poll'; lastIndex: number; lastTerm: number }
  | { kind: 'ballot'; granted: boolean }
  | { kind: 'append'; prevIndex: number; entries: Entry[]; commit: number }
  | { kind: 'install'; snapshot: Snapshot }
  | { kind: 'ack'; success: boolean; matchIndex: number };
export type Message = Body & { from: string; to: string; term: number };
export type Event =
  | Message
  | { kind: 'tick'; random: number }
  | { kind: 'submit'; command: Command };

/** The caller must store these members before it sends the outbox. */
export type Stored = { term: number; votedFor: string | null; snapshot: Snapshot; log: Entry[] };

export interface Node extends Stored {
  id: string;
  others: string[];
  role: 'follower' | 'candidate' | 'leader';
  leader: string | null;
  idleTicks: number;
  votes: string[];
  matchIndex: Record<string, number>;
  commitIndex: number;
  data: Snapshot['data'];
  /** The last event sent these messages and applied these entries. */
  outbox: Message[];
  applied: { index: number; entry: Entry }[];
}

const ELECTION_TICKS = 4;
const SNAPSHOT_EVERY = 5;

export function create(id: string, others: string[], stored: Stored): Node {
  const { index: commitIndex, data } = stored.snapshot;
  const empty = { leader: null, idleTicks: 0, votes: [], matchIndex: {}, outbox: [], applied: [] };
  return { id, others, role: 'follower', commitIndex, data, ...stored, ...empty };
}

export function reduce(before: Node, event: Event): Node {
  const node: Node = { ...before, outbox: [], applied: [] };
  if (event.kind === 'tick') tick(node, event.random);
  else if (event.kind === 'submit') submit(node, event.command);
  else receive(node, event);
  if (node.role === 'leader') advanceCommit(node);
  const { commitIndex: index, data, snapshot } = node;
  if (index >= snapshot.index + SNAPSHOT_EVERY) {
    compact(node, { index, term: termAt(node, index)!, data });
  }
  return node;
}

function tick(node: Node, random: number): void {
  if (node.role === 'leader') replicate(node);
  else if (++node.idleTicks >= ELECTION_TICKS * (1 + random)) campaign(node);
}

function submit(node: Node, command: Command): void {
  if (node.role !== 'leader') return;
  node.log = [...node.log, { term: node.term, command }];
  replicate(node);
}

function receive(node: Node, message: Message): void {
  const { from, term } = message;
  if (term > node.term)
    Object.assign(node, { role: 'follower', term, votedFor: null, leader: null });
  const isCurrent = term === node.term;
  if (message.kind === 'poll') {
    const last = lastIndexOf(node);
    const lead = message.lastTerm - termAt(node, last)! || message.lastIndex - last;
    const granted = isCurrent && lead >= 0 && (node.votedFor ?? from) === from;
    if (granted) Object.assign(node, { votedFor: from, idleTicks: 0 });
    send(node, from, { kind: 'ballot', granted });
  } else if (message.kind === 'ballot') {
    if (isCurrent && message.granted && node.role === 'candidate') countVote(node, from);
  } else if (message.kind === 'ack') {
    if (isCurrent && message.matchIndex > (node.matchIndex[from] ?? 0)) {
      node.matchIndex = { ...node.matchIndex, [from]: message.matchIndex };
    }
  } else if (isCurrent) {
    Object.assign(node, { role: 'follower', leader: from, idleTicks: 0 });
    const matchIndex =
      message.kind === 'install' ? install(node, message.snapshot) : append(node, message);
    send(node, from, { kind: 'ack', success: true, matchIndex });
  } else send(node, from, { kind: 'ack', success: false, matchIndex: 0 });
}

function campaign(node: Node): void {
  node.term += 1;
  Object.assign(node, {
    role: 'candidate',
    votedFor: node.id,
    leader: null,
    idleTicks: 0,
    votes: [],
  });
  const lastIndex = lastIndexOf(node);
  const lastTerm = termAt(node, lastIndex)!;
  for (const to of node.others) send(node, to, { kind: 'poll', lastIndex, lastTerm });
  countVote(node, node.id);
}

function countVote(node: Node, voter: string): void {
  node.votes = [...new Set([...node.votes, voter])];
  if (!isMajority(node, node.votes.length)) return;
  Object.assign(node, { role: 'leader', leader: node.id, matchIndex: {} });
  replicate(node);
}

/** Each follower gets all that it has not acknowledged in this term, so no request leaves a gap. */
function replicate(node: Node): void {
  const { snapshot, log, commitIndex: commit } = node;
  for (const to of node.others) {
    const prevIndex = node.matchIndex[to] ?? 0;
    if (prevIndex < snapshot.index) send(node, to, { kind: 'install', snapshot });
    else
      send(node, to, {
        kind: 'append',
        prevIndex,
        entries: log.slice(prevIndex - snapshot.index),
        commit,
      });
  }
}

function append(node: Node, request: Extract<Body, { kind: 'append' }>): number {
  let index = request.prevIndex;
  for (const entry of request.entries) {
    index += 1;
    if (index <= node.snapshot.index || termAt(node, index) === entry.term) continue;
    node.log = [...node.log.slice(0, index - node.snapshot.index - 1), entry];
  }
  commitUpTo(node, Math.min(request.commit, index));
  return index;
}

function install(node: Node, snapshot: Snapshot): number {
  if (snapshot.index > node.commitIndex) {
    compact(node, snapshot);
    node.commitIndex = snapshot.index;
    node.data = snapshot.data;
  }
  return snapshot.index;
}

function compact(node: Node, snapshot: Snapshot): void {
  const agrees = termAt(node, snapshot.index) === snapshot.term;
  node.log = agrees ? node.log.slice(snapshot.index - node.snapshot.index) : [];
  node.snapshot = snapshot;
}

function advanceCommit(node: Node): void {
  for (let index = lastIndexOf(node); index > node.commitIndex; index--) {
    const copies = 1 + Object.values(node.matchIndex).filter((match) => match >= index).length;
    if (isMajority(node, copies) && termAt(node, index) === node.term) commitUpTo(node, index);
  }
}

function commitUpTo(node: Node, last: number): void {
  while (node.commitIndex < last) {
    const entry = node.log[node.commitIndex - node.snapshot.index]!;
    const { key, value } = entry.command;
    if (value !== undefined) node.data = { ...node.data, [key]: value };
    node.applied.push({ index: ++node.commitIndex, entry });
  }
}

function send(node: Node, to: string, body: Body): void {
  node.outbox.push({ ...body, from: node.id, to, term: node.term });
}

const isMajority = ({ others }: Node, count: number): boolean => 2 * count > others.length + 1;
const lastIndexOf = ({ snapshot, log }: Node): number => snapshot.index + log.length;
const termAt = ({ snapshot, log }: Node, index: number): number | undefined =>
  index === snapshot.index ? snapshot.term : log[index - snapshot.index - 1]?.term;
