/** Connects the reducer to the simulator. `boot` runs at every start of a server. */
import type { ClassRuntime, StoreGuest } from 'raft-sim/host';
import { create, reduce, type Entry, type Event } from './reducer.ts';

const nameOf = (id: number): string => `node-${id}`;

export default function boot(runtime: ClassRuntime<Entry>): StoreGuest {
  const disk = runtime.syncStorage;
  const waiting = new Map<string, { answer(): void; reject(error: Error): void }>();
  let node = create(nameOf(runtime.id), runtime.others.map(nameOf), {
    term: disk.term,
    votedFor: disk.votedFor === null ? null : nameOf(disk.votedFor),
    snapshot: disk.snapshot ?? { index: 0, term: 0, data: {} },
    log: disk.entries(),
  });

  function dispatch(event: Event): void {
    const before = node;
    node = reduce(before, event);
    if (node.snapshot.index > before.snapshot.index) {
      disk.saveState(node.term, node.votedFor);
      // The checks must also see an entry that this event both appended and compacted.
      for (const { index, entry } of node.applied) {
        if (disk.entry(index)?.term !== entry.term) disk.append([entry], index);
      }
      disk.saveSnapshot(node.snapshot);
    }
    disk.saveAll(node.term, node.votedFor, node.log);
    for (const message of node.outbox) runtime.send(message.to, message);
    for (const { index, entry } of node.applied) {
      runtime.applied(index, index === node.commitIndex ? node.data : undefined);
      waiting.get(entry.command.id)?.answer();
    }
    if (node.role !== 'leader') {
      // An error leaves the outcome open, because the next leader may still commit the entry.
      for (const client of waiting.values()) client.reject(new Error('lost the leadership'));
      waiting.clear();
    }
  }

  setInterval(() => dispatch({ kind: 'tick', random: Math.random() }), 50);
  return {
    receive: (_from, message) => dispatch(message),
    execute({ f, key, value }, id) {
      if (node.role !== 'leader') return runtime.refused;
      return new Promise((resolve, reject) => {
        waiting.set(id, { answer: () => resolve(f === 'read' ? node.data[key] : true), reject });
        dispatch({ kind: 'submit', command: { id, key, value } });
      });
    },
    show() {
      const { role, term, votedFor, leader, commitIndex, matchIndex, log, snapshot } = node;
      return { role, term, votedFor, leader, commitIndex, matchIndex, log, snapshot };
    },
  };
}
