import { run } from 'raft-sim';
import type { HostOptions, ProgramBoot, Shown } from 'raft-sim/host';
import type { ApplyMsg } from 'raft-sim/lab';
import { check } from 'raft-sim/linearizability';
import buggy from './buggy.ts';
import peer from './peer.ts';

const print = (label: string, ...values: unknown[]) => console.log(label, JSON.stringify(values));

const without = ['Refusal Truth', 'Stale Messages Ignored', 'Leader Truth', 'Only Voters Campaign', 'Voter Keeps Timer'];
for (const each of [peer, buggy]) {
  const { verdict, hash, partlyCompared } = run(each, { seed: 'adaptive-4:2', servers: 3, without });
  print('run', verdict, hash, partlyCompared);
}

class Cell {
  readonly #value: number;
  constructor(value: number) {
    this.#value = value;
  }
  get value(): number {
    return this.#value;
  }
}
const model = { name: 'one', initial: 1, apply: (state: number): [number, Cell] => [state, new Cell(state)] };
print('getters', check(model, [{ process: 'c1', input: 'read', output: new Cell(2), began: 0, ended: 1 }]).verdict);

// Only the types of these are tested.
export const hosted: HostOptions = { entry: 'adapter.ts', main: 'server.js', restarts: false };
export const shown: Shown = { role: 'follower', term: 0, leader: null, votedFor: null };
export const applied: ApplyMsg = { commandValid: true, command: 1, commandIndex: 1 };
export const boot: ProgramBoot = async ({ launch }) => {
  const { post } = await launch({ address: (server) => `http://localhost:${3000 + server}` });
  return { propose: (command) => post('/', command), show: () => shown };
};
