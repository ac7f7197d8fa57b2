/**
 * A run of servers in the lab's own style as text, one line an act. Such servers poll, so most events are pauses that end,
 * and nothing comes of most of those: only what does come is told, with the position at which it happened. Left out are also
 * refused commands, state that is stored again unchanged, and calls on their way: they are told when they arrive or get lost.
 */
import type { PeerId } from '../../contract/peer.ts';
import { Cables } from '../../record/lines/cables.ts';
import { formatHead } from '../../record/format/format.ts';
import type { Step } from '../../sim/node/step.ts';
import type { Note } from '../../sim/world/note.ts';
import type { Happening, Observer } from '../../sim/world/observer.ts';
import type { LabCommand } from '../api/api.ts';
import type { Act, Call } from './act.ts';
import { actWords, lostWords, offerWords, placeOf } from './act-words.ts';

/** Receives each line, with the position and the time of what it tells. */
export type ActSink = (position: number, line: string, timeUs: number) => void;

interface Clock {
  readonly nowUs: number;
  readonly position: number;
}

export class ActTrace implements Observer {
  private readonly sink: ActSink;
  private world: Clock = { nowUs: 0, position: 0 };
  private readonly calls = new Map<number, Call>();
  /** By server: what it stored last. */
  private readonly stored = new Map<PeerId, Uint8Array>();
  private readonly cables = new Cables(({ number, timeUs }, words) =>
    this.write({ position: number, nowUs: timeUs }, 'world', words),
  );
  /** A command that a server is looking at, and what it does meanwhile. */
  private offer: { readonly command: LabCommand; readonly meanwhile: [string, string][] } | null =
    null;

  constructor(sink: ActSink) {
    this.sink = sink;
  }

  attach(world: Clock): void {
    this.world = world;
  }

  readonly onAct = (act: Act): void => {
    if (act.kind === 'call') this.calls.set(act.call, act);
    else if (act.kind === 'resume') this.calls.delete(act.call);
    if (act.kind === 'offer') this.offer = { command: act.command, meanwhile: [] };
    else if (act.kind === 'answer') this.answered(act);
    else if (act.kind === 'lose') this.lost(act);
    else if (act.kind !== 'store' || this.isNew(act)) this.say(placeOf(act), actWords(act));
  };

  /** Who leads, and who enters a new term. */
  onStep({ node, input, before, after }: Step): void {
    if (input === null || (before.role === after.role && before.term === after.term)) return;
    const leads = after.role === 'leader';
    const resigns = before.role === 'leader' && !leads ? 'no longer leads, ' : '';
    this.say(
      `n${node.id}`,
      leads ? `LEADS TERM ${after.term}` : `${resigns}is in term ${after.term}`,
    );
  }

  onEvent(_happening: Happening): void {}

  onNote(note: Note): void {
    if (note.kind !== 'intervention') return;
    const { position: number, nowUs: timeUs } = this.world;
    if (this.cables.take(note, { number, timeUs })) return;
    if (note.action.kind === 'note') this.say('world', note.action.text);
  }

  private answered({ server, result }: Extract<Act, { kind: 'answer' }>): void {
    const { offer } = this;
    this.offer = null;
    if (offer === null) return;
    if (result.isLeader) this.say(`n${server}`, offerWords(offer.command, result));
    for (const [who, what] of offer.meanwhile) this.say(who, what);
  }

  private lost({ server, call, part }: Extract<Act, { kind: 'lose' }>): void {
    const lost = this.calls.get(call);
    if (lost !== undefined) this.say(`n${server}`, lostWords(lost, part));
  }

  private isNew({ server, state, snapshot }: Extract<Act, { kind: 'store' }>): boolean {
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
    this.cables.flush();
    this.write(this.world, who, what);
  }

  private write({ position, nowUs }: Clock, who: string, what: string): void {
    this.sink(position, formatHead(position, nowUs, who, what).trimEnd(), nowUs);
  }
}
