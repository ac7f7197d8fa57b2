import fs from 'fs-extra';
import { adapter, sync } from './whole-state.js';

export default adapter({
  prepare: () => fs.emptyDir('/work'),
  async read() {
    await fs.copy('/state', '/work/backup');
    return fs.readJson('/work/backup');
  },
  async write(state) {
    await fs.outputJson('/work/next', state);
    sync('/work/next');
    await fs.rename('/work/next', '/state');
  },
});
