/** @isolated because the runtime changes `Date.prototype`. */
import { expect, test } from '@jest/globals';
import { bundleGuest } from '../../host/bundle/bundle.ts';
import { write } from '../../host/realm/testing.ts';
import { scopedRealms } from './scoped-realm.ts';

test("a server's replacements of built-ins are in place only in its own steps", async () => {
  const entry = write({
    'sim/adapter.ts': `export default () => {
      console.log(''.localeCompare, Iterator.from(Float16Array.of(+new (new Date(0).constructor)())).next().value);
      return { show() {} };
    };`,
  });
  const { runtime, guest } = await bundleGuest(entry, {});
  const native = ''.localeCompare;
  const realms = scopedRealms(
    // oxlint-disable-next-line typescript/no-implied-eval -- a page evaluates the scripts in this way
    new Function('scope', `with (scope) { ${runtime.text}\n${guest.text}\n}`),
  );
  const printed = [];
  const servers = [1, 2].map((ms) =>
    realms.create({ print: (values) => printed.push(values), nowMs: () => ms, started() {} }),
  );
  for (const server of servers)
    server.ask({ kind: 'start', id: 1, peers: [1], disk: {}, startedMs: 0 });
  expect(printed.map(([method, ms]) => [method === native, ms])).toEqual([
    [false, 1],
    [false, 2],
  ]);
  expect(''.localeCompare).toBe(native);
});
