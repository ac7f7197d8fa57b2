/** An in-memory LevelDB whose writes complete when they are durable on the simulator's disk. */
import memdown from 'memdown';

const nothing = () => {};

export function levelOn({ disk, store }) {
  const level = memdown();
  const { _put: put, _del: del } = level;
  for (const [key, value] of Object.entries(disk)) {
    if (value !== null) put.call(level, Buffer.from(key), Buffer.from(value), {}, nothing);
  }
  level._put = (key, value, options, done) => {
    put.call(level, key, value, options, nothing);
    void store(String(key), String(value)).then(() => done());
  };
  level._del = (key, options, done) => {
    del.call(level, key, options, nothing);
    void store(String(key), null).then(() => done());
  };
  return level;
}

/** The commands that are marked as committed, from the first on. */
export function committedOn({ disk }) {
  const entries = Object.values(disk).flatMap((text) => (text === null ? [] : [JSON.parse(text)]));
  entries.sort((a, b) => a.index - b.index);
  const end = entries.findIndex(({ committed }) => !committed);
  return entries.slice(0, end < 0 ? undefined : end).map(({ command }) => command);
}
