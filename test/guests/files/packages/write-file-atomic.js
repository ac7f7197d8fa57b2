import fs from 'node:fs';
import writeFile from 'write-file-atomic-7';
import { adapter } from './whole-state.js';

export default adapter({
  read: () => JSON.parse(fs.readFileSync('/state', 'utf8')),
  write: (state) =>
    (state.term % 2 === 0 ? writeFile : writeFile.sync)('/state', JSON.stringify(state)),
});
