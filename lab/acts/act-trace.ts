/**
 * Prints a run of lab-style servers as text, one line per {@link LabEvent}. Such servers poll, so
 * most simulator events are wake-ups without effect. Only the effects are printed, under the number
 * of the event in which they happen. Rejected commands and unchanged stored state are omitted, and
 * a call is printed when it arrives or is lost.
 */
import { NONE, type PeerId } from '../../contract/peer.ts';
import { printable } from '../../lib/errors.ts';
import { describeServerChange } from '../../record/format/events.ts';
import { formatHead } from '../../record/format/format.ts';
import { LinkChangeGrouper } from '../../record/format/grouping.ts';
import { CRASHES, STARTS } from '../../record/format/notes.ts';
import type { Step } from '../../sim/node/step.ts';
import type { Note, Happening, Observer } from '../../sim/world/observer.ts';
import type { LabCommand, StartResult } from '../api/api.ts';
import { WireStruct } from '../api/guest.ts';
import type { LabEvent, Call, OpenCall } from './act.ts';
import { brief, plainIn } from './brief.ts';

/** Receives each line, with its event number and virtual time. */
export type ActSink = (position: number, line: string, timeUs: number) => void;

/** The characters of a printed line that a trace shows. */
const MAX_PRINTED = 400;

interface Clock {
  readonly nowUs: number;
  readonly position: number;
}

export class ActTrace implements Observer {
  private readonly sink: ActSink;
  private world: Clock = { nowUs: 0, position: 0 };
  private readonly calls = new Map<number, Call>();
  /** The state that each server stored last. */
  private readonly stored = new Map<PeerId, Uint8Array>();
  private readonly linkChanges = new LinkChangeGrouper(({ number, timeUs }, words) =>
    this.write({ position: number, nowUs: timeUs }, 'world', words),
  );
  /** The command of a running `start` call, and the lines held back until it returns. */
  private offer: { readonly command: LabCommand; readonly meanwhile: [string, string][] } | null =
    null;

  constructor(sink: ActSink) {
    this.sink = sink;
  }

  attach(world: Clock): void {
    this.world = world;
  }

  readonly onAct = (act: LabEvent): void => {
    if (act.kind === 'call') this.calls.set(act.call, act);
    else if (act.kind === 'resume') this.calls.delete(act.call);
    if (act.kind === 'offer') this.offer = { command: act.command, meanwhile: [] };
    else if (act.kind === 'answer') this.answered(act);
    else if (act.kind === 'lose') this.lost(act);
    else if (act.kind !== 'store' || this.isNew(act))
      this.say(describePlace(act), describeLabEvent(act));
  };

  /** Prints changes of leadership and term. */
  onStep({ node, input, before, after }: Step): void {
    if (input === null || (before.role === after.role && before.term === after.term)) return;
    // These peers report only whether they lead, so a candidate looks like a follower.
    const code =
      after.role === 'leader' ? 'leads' : before.role === 'leader' ? 'steps-down' : 'enters';
    const entersTerm = code === 'steps-down' && before.term !== after.term;
    this.say(
      `n${node.id}`,
      describeServerChange({ code, node: node.id, term: after.term, entersTerm }),
    );
  }

  onEvent(_happening: Happening): void {}

  onNote(note: Note): void {
    if (note.kind !== 'intervention') return;
    const { position: number, nowUs: timeUs } = this.world;
    if (this.linkChanges.add(note, { number, timeUs })) return;
    if (note.action.kind === 'note') this.say('world', note.action.text);
  }

  private answered({ server, result }: Extract<LabEvent, { kind: 'answer' }>): void {
    const { offer } = this;
    this.offer = null;
    if (offer === null) return;
    if (result.isLeader) this.say(`n${server}`, describeStartCall(offer.command, result));
    for (const [who, what] of offer.meanwhile) this.say(who, what);
  }

  private lost({ server, call, part }: Extract<LabEvent, { kind: 'lose' }>): void {
    const lost = this.calls.get(call);
    if (lost !== undefined) this.say(`n${server}`, describeLostCall(lost, part));
  }

  private isNew({ server, state, snapshot }: Extract<LabEvent, { kind: 'store' }>): boolean {
    const before = this.stored.get(server);
    this.stored.set(server, state);
    if (snapshot !== null || before?.length !== state.length) return true;
    return state.some((byte, i) => byte !== before[i]);
  }

  private say(who: string, what: string | null): void {
    if (what === null) return;
    if (this.offer !== null) {
      this.offer.meanwhile.push([who, what]);
      return;
    }
    this.linkChanges.flush();
    this.write(this.world, who, what);
  }

  private write({ position, nowUs }: Clock, who: string, what: string): void {
    this.sink(position, formatHead(position, nowUs, who.padEnd(9), what).trimEnd(), nowUs);
  }
}

/** `n2 <- n1`, `n2 <- client` or `n2`. */
function describePlace(act: LabEvent): string {
  const self = `n${act.server}`;
  switch (act.kind) {
    case 'handle':
      return `${self} <- ${act.from === NONE ? 'client' : `n${act.from}`}`;
    case 'resume':
      return `${self} <- n${act.to}`;
    default:
      return self;
  }
}

/**
 * Describes an event: `applies 3: 102`, `stores 84 bytes: {...}`. Returns null for kinds that get
 * no line of their own.
 */
function describeLabEvent(act: LabEvent): string | null {
  switch (act.kind) {
    case 'start':
      return STARTS;
    case 'kill':
      return CRASHES;
    case 'handle':
      return `${act.method} ${brief(act.args)}`;
    case 'resume':
      return act.reply === null
        ? `${act.method} fails: the call returns ${act.args instanceof WireStruct ? 'false' : 'null'}`
        : `${act.method} returns ${brief(act.reply)}`;
    case 'store':
      return describeStore(act);
    case 'apply':
      return describeApply(act);
    case 'print':
      return `prints: ${printable(act.text, MAX_PRINTED)}`;
    case 'install':
      return `the service switches to the snapshot up to ${act.index}`;
    case 'capture':
      return `the service calls snapshot(${act.index}, ${act.bytes} bytes)`;
    default:
      return null;
  }
}

function describeLostCall({ to, method, args }: Call, part: 'call' | 'reply'): string {
  const what = `${method} ${brief(args)}`;
  return part === 'call' ? `its call to n${to} is lost: ${what}` : `its reply is lost: ${what}`;
}

function describeStartCall(command: unknown, { index, term }: StartResult): string {
  return `start(${brief(command)}) returns index ${index} in term ${term}`;
}

/** `n2 has not returned from requestVote for 4.700 s, called by n1`. */
export function describeOpenCall({ server, from, method, forMs }: OpenCall): string {
  const seconds = (forMs / 1000).toFixed(3);
  const outside = method === 'snapshot' ? 'its service' : 'a client';
  const caller = from === NONE ? outside : `n${from}`;
  return `n${server} has not returned from ${method} for ${seconds} s, called by ${caller}`;
}

function describeStore({ state, snapshot }: Extract<LabEvent, { kind: 'store' }>): string {
  const plain = plainIn(state);
  const content = plain === undefined ? '' : `: ${brief(plain)}`;
  const more = snapshot === null ? '' : ` and a snapshot of ${snapshot.length} bytes`;
  return `stores ${state.length} bytes${more}${content}`;
}

function describeApply({ message }: Extract<LabEvent, { kind: 'apply' }>): string {
  const { commandIndex, command, snapshotValid, snapshotIndex, snapshotTerm } = message;
  return snapshotValid
    ? `applies the snapshot up to ${snapshotIndex}/${snapshotTerm}`
    : `applies ${commandIndex}: ${brief(command)}`;
}
