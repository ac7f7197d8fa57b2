/** The lock of examples/lock as a pure service and as a class, with planted bugs. */
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

export type Host = 'pure' | 'class';
type Edit = readonly [old: string, replacement: string];

/** For each host, the function that a report must name, and the edits that plant the bug. */
export const BUGS: Record<string, Record<Host, readonly [named: string, ...Edit[]]>> = {
  'a grant before the lease ends': {
    pure: ['acquire', ['nowMs < lock.holder.untilMs', 'nowMs < lock.holder.untilMs - 100']],
    class: ['acquire', ['atMs < this.state.untilMs', 'atMs < this.state.untilMs - 100']],
  },
  // A pure replica learns of a restart only from its snapshot, so it rebuilds its counter there.
  'a token that repeats after a restart': {
    pure: [
      'capture',
      ['return { counter, holder }', 'return { counter: holder?.token ?? 0, holder }'],
    ],
    class: [
      'acquire',
      ['acquire({ atMs }', 'acquire({ atMs, id }'],
      ['++this.state.counter', 'id'],
    ],
  },
  "an expiry by each replica's own clock": {
    pure: ['acquire', ['nowMs < lock.holder.untilMs', 'Date.now() < lock.holder.untilMs']],
    class: ['acquire', ['atMs < this.state.untilMs', 'Date.now() < this.state.untilMs']],
  },
  'a release that ignores the token': {
    pure: ['release', ['lock.holder?.token !== token', 'lock.holder === null']],
    class: ['release', ['this.state.holder !== token', 'this.state.holder === null']],
  },
  'a snapshot that omits the counter': {
    pure: ['capture', ['return { counter, holder }', 'return { counter: 0, holder }']],
    class: ['save', ['return { ...this.state }', 'return { ...this.state, counter: 0 }']],
  },
};

const CLASS_PEER = `import { hostRaft } from 'raft-sim/host';
import { model } from '../../examples/lock/model.ts';

const entry = new URL('lock-adapter.ts', import.meta.url);
export default await hostRaft({ entry, service: model, acknowledges: 'committed' });
`;

/** Writes an edited copy of the lock to `folder`, and returns the path of its peer. */
export function writeLock(folder: string, host: Host, edits: readonly Edit[] = []): string {
  for (const each of ['examples/lock', 'examples/class', 'test/lock']) {
    cpSync(each, join(folder, each), { recursive: true });
  }
  writeFileSync(join(folder, 'package.json'), '{ "type": "module" }');
  writeFileSync(join(folder, 'test/lock/peer.ts'), CLASS_PEER);
  const file = join(folder, host === 'pure' ? 'examples/lock/lock.ts' : 'test/lock/lock-server.ts');
  for (const [old, replacement] of edits) {
    const text = readFileSync(file, 'utf8');
    if (!text.includes(old)) throw new Error(`${file} lacks ${old}`);
    writeFileSync(file, text.replace(old, replacement));
  }
  return join(file, '../peer.ts');
}
