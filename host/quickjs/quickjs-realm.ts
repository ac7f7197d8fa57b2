/** A realm in QuickJS: slower than Node's own, but its state can be copied, and a step without end ends. */
import { askInTurns, type GuestScript, type Realm, type Realms } from '../realm/realm.ts';
import type { Ask, Taken } from '../realm/texts.ts';
import type { Image } from './image.ts';
import { loadEngine, type Machine } from './machine.ts';
import { Machines, type Tenant } from './machines.ts';

class QuickJsRealm implements Realm, Tenant {
  machine: Machine | null = null;
  image: Image;
  readonly word: () => number;
  private readonly machines: Machines;

  /** `image`: a state to begin with; left out: that of a server that has not started. */
  constructor(machines: Machines, word: () => number, image: Image = machines.blank) {
    this.machines = machines;
    this.word = word;
    this.image = image;
  }

  ask(ask: Ask): Taken {
    const machine = this.machines.houseOf(this);
    if ('start' in ask) this.machines.load(machine);
    return askInTurns((next) => JSON.parse(machine.tell(JSON.stringify(next))) as Taken, ask);
  }

  /** A copy of its state, for a new realm. */
  save(): Image {
    return this.machines.save(this);
  }
}

/** Realms in which the script runs. Throws RaftSimError E_USAGE if quickjs-wasi is not installed. */
export async function quickJsRealms({ text, path }: GuestScript): Promise<Realms> {
  const machines = await Machines.create(await loadEngine(), text, path);
  return {
    create: (word) => new QuickJsRealm(machines, word),
    images: {
      save: (realm) => (realm as QuickJsRealm).save(),
      restore: (word, image) => new QuickJsRealm(machines, word, image as Image),
    },
  };
}
