/**
 * A realm made by Node. Its promises are settled whenever it returns, so that one step of an asynchronous guest is one call here
 * (`microtaskMode` of node:vm). What is in it cannot be copied.
 *
 * It is no sandbox: only code that the user has named runs in it.
 */
import { createContext, Script, type Context } from 'node:vm';
import { copyOf } from './copy.ts';
import { askInTurns, type GuestScript, type Realm, type Realms } from './realm.ts';
import type { Ask, Taken } from './texts.ts';

const ACT = new Script('raftSimAct()');
const TAKE = new Script('raftSimTake');

class NodeRealm implements Realm {
  private readonly context: Context;
  private readonly desk: { ask: Ask | null } = { ask: null };
  private readonly take: () => Taken;

  /** `word` supplies random numbers, 0 .. 2^32-1. */
  constructor(guest: Script, word: () => number) {
    this.context = createContext(
      { raftSimWord: word, raftSimDesk: this.desk },
      { microtaskMode: 'afterEvaluate' },
    );
    guest.runInContext(this.context);
    this.take = TAKE.runInContext(this.context) as () => Taken;
  }

  ask(ask: Ask): Taken {
    return askInTurns((next) => {
      this.desk.ask = next;
      // Promises are settled behind a script only, not behind a function that is called from here.
      ACT.runInContext(this.context);
      return copyOf(this.take()) as unknown as Taken;
    }, ask);
  }
}

/** Realms in which the script runs. */
export function nodeRealms({ text, path }: GuestScript): Realms {
  const guest = new Script(text, { filename: path });
  return { create: (word) => new NodeRealm(guest, word) };
}
