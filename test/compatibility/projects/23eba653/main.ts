import { run, type ReportNote } from 'raft-sim';
import type { HostOptions } from 'raft-sim/host';
import { check } from 'raft-sim/linearizability';
import buggy from './buggy.ts';
import peer from './peer.ts';

const print = (label: string, ...values: unknown[]) => console.log(label, JSON.stringify(values));

for (const each of [peer, buggy]) {
  const { verdict, hash, violation } = run(each, { seed: 'adaptive-4:3', servers: 3 });
  const notes: readonly ReportNote[] = violation?.notes ?? [];
  print('run', verdict, hash, violation?.code, notes.map(({ code }) => code));
}

class Cell {
  readonly #value: number;
  readonly stats = { reads: 0 };
  constructor(value: number) {
    this.#value = value;
  }
  get value(): number {
    this.stats.reads++;
    return this.#value;
  }
}
const model = { name: 'one', initial: 1, apply: (state: number): [number, Cell] => [state, new Cell(state)] };
for (const output of [new Cell(1), new Cell(2)]) {
  const { verdict } = check(model, [{ process: 'c1', input: 'read', output, began: 0, ended: 1 }]);
  print('getters', verdict, output.stats);
}

// Only the type of this is tested.
export const hosted: HostOptions = { entry: 'adapter.ts', showsLog: true };
