/** A start waits until the lock of the previous process is stale. */
import fs from 'node:fs';
import { lock } from 'proper-lockfile';
import { adapter } from './whole-state.js';

export default adapter({
  prepare: () =>
    lock('/tmp', { stale: 2_000, retries: { retries: 100, factor: 1, minTimeout: 200 } }),
  read: () => JSON.parse(fs.readFileSync('/state', 'utf8')),
  write(state) {
    fs.writeFileSync('/next', JSON.stringify(state), { flush: true });
    fs.renameSync('/next', '/state');
  },
});
