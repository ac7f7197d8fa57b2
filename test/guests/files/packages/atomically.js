import { readFile, writeFile, writeFileSync } from 'atomically';
import { adapter } from './whole-state.js';

export default adapter({
  read: async () => JSON.parse(await readFile('/state', 'utf8')),
  write: (state) =>
    (state.term % 2 === 0 ? writeFile : writeFileSync)('/state', JSON.stringify(state)),
});
