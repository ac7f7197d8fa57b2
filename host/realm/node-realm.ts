/**
 * Realms in node:vm contexts. With `microtaskMode`, promise jobs run before a script returns, so a
 * step of an asynchronous guest is one synchronous call. Their state cannot be copied.
 *
 * This is not a security sandbox. Only code that the user has named runs in it.
 */
import { createContext, Script, type Context } from 'node:vm';
import { held, HELD_GLOBAL } from '../../lib/held.ts';
import { copyJson } from './copy.ts';
import { GuestState } from './guest-state.ts';
import {
  askInTurns,
  type GuestScript,
  type Realm,
  type Realms,
  type GuestInput,
  type TurnResult,
} from './realm.ts';

const ACT = new Script('raftSimAct()');
const TAKE = new Script('raftSimTake');

class NodeRealm implements Realm {
  private readonly context: Context;
  private readonly inbox: { ask: GuestInput | null } = { ask: null };
  private readonly take: () => TurnResult;
  private state: GuestState | undefined;

  /** `word` supplies random numbers from 0 to 2^32 - 1. */
  constructor(guest: Script, word: () => number) {
    this.context = createContext(
      { raftSimWord: word, raftSimInbox: this.inbox, [HELD_GLOBAL]: held },
      { microtaskMode: 'afterEvaluate' },
    );
    guest.runInContext(this.context);
    this.take = TAKE.runInContext(this.context) as () => TurnResult;
  }

  ask(ask: GuestInput): TurnResult {
    return askInTurns((next) => {
      this.inbox.ask = next;
      // Promise jobs run only after a script, not after a direct function call.
      ACT.runInContext(this.context);
      return copyJson(this.take()) as unknown as TurnResult;
    }, ask);
  }

  copyState(): unknown {
    this.state ??= new GuestState(this.context['raftSimGuest'] as () => object | undefined);
    return this.state.copy();
  }
}

/** Creates the realm factory. */
export function nodeRealms({ text, path }: GuestScript): Realms {
  const guest = new Script(text, { filename: path });
  return { create: (word) => new NodeRealm(guest, word) };
}
