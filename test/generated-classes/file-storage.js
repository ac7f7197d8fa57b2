/** The methods of the runtime's storage, on a file to which every write appends one line. */
import fs from 'node:fs';

const FILE = 'raft.wal';

export function fileStorage() {
  const state = { term: 0, votedFor: null, snapshot: null };
  const log = [];
  const offsetOf = (index) => index - (state.snapshot?.index ?? 0) - 1;
  let written = Promise.resolve();

  function redo({ entries, offset, ...fields }) {
    if (entries !== undefined) log.splice(offset, Infinity, ...entries);
    if (fields.snapshot !== undefined) {
      const last = offsetOf(fields.snapshot.index);
      log.splice(0, log[last]?.term === fields.snapshot.term ? last + 1 : Infinity);
    }
    Object.assign(state, fields);
  }

  function save(record) {
    redo(record);
    return (written = written.then(() =>
      fs.promises.appendFile(FILE, `${JSON.stringify(record)}\n`),
    ));
  }

  const lines = fs.existsSync(FILE) ? fs.readFileSync(FILE, 'utf8').split('\n') : [];
  for (const line of lines.slice(0, -1)) redo(JSON.parse(line));
  return {
    ...state,
    entries: () => [...log],
    saveState: (term, votedFor) => save({ term, votedFor }),
    saveAll(term, votedFor, all) {
      const offset = 1 + all.findLastIndex((entry, at) => entry.term === log[at]?.term);
      return save({ term, votedFor, entries: all.slice(offset), offset });
    },
    append: (entries, first) =>
      save({ entries, offset: first === undefined ? log.length : offsetOf(first) }),
    truncate: (first) => save({ entries: [], offset: offsetOf(first) }),
    saveSnapshot: (snapshot) => save({ snapshot }),
  };
}
