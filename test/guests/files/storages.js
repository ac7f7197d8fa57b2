/** Four correct storages. `save` takes a batch of changes, with the whole state that they lead to. */
import fs from 'node:fs';
import disk from 'node:fs/promises';
import { crc32 } from 'node:zlib';

const EMPTY = { term: 0, votedFor: null, snapshot: null };

export function toLine(record) {
  const text = JSON.stringify(record);
  return `\n${crc32(text)} ${text}\n`;
}

/** Reads a file that was renamed into place with one record. It has no torn end, so a bad sum is damage. */
function fromLine(line) {
  const record = JSON.parse(line.slice(line.indexOf(' ') + 1));
  if (toLine(record) !== line) throw new Error('a file is damaged');
  return record;
}

/**
 * Opens a file for appending, cuts off a torn end, and passes the other records to `take`. A record may
 * say in `synced` how much of the file was durable before it. By default, all was.
 */
async function openRecords(path, take) {
  const file = await disk.open(path, 'a+');
  let [size, isTorn] = [0, false];
  for (const { 1: line, index } of (await file.readFile('latin1')).matchAll(/([^\n]+)\n/g)) {
    const text = line.slice(line.indexOf(' ') + 1);
    const isWhole = `${crc32(text)} ${text}` === line;
    const { synced = Infinity, ...record } = isWhole ? JSON.parse(text) : {};
    if (isWhole && isTorn && synced > size) throw new Error(`${path} is damaged`);
    isTorn ||= !isWhole;
    if (isTorn) continue;
    take(record);
    size = index + line.length + 1;
  }
  await file.truncate(size);
  await file.sync(); // A killed process may have left these records unsynced.
  return file;
}

async function syncDirectory() {
  const directory = await disk.open('/', 'r');
  await directory.sync();
  await directory.close();
}

async function replace(path, text) {
  await disk.writeFile(`${path}.tmp`, text, { flush: true });
  await disk.rename(`${path}.tmp`, path);
  await syncDirectory();
}

function put(state, { first, entries }) {
  if (entries.length === 0) return;
  state.log.splice(first - (state.snapshot?.index ?? 0) - 1, Infinity, ...entries);
}

/** One file of records, which each snapshot replaces. */
export class AppendLog {
  async load() {
    const state = { ...EMPTY, log: [] };
    this.file = await openRecords('/log', ({ first, entries = [], ...rest }) =>
      put(Object.assign(state, rest), { first, entries }),
    );
    await syncDirectory();
    return state;
  }

  async save(batch) {
    const { term, votedFor, first, entries } = batch;
    if (batch.hasSnapshot) return this.rewrite(batch);
    await this.file.write(toLine({ term, votedFor, first, entries }));
    await this.file.datasync();
  }

  async rewrite({ term, votedFor, snapshot, log }) {
    await replace('/log', toLine({ term, votedFor, snapshot, log }));
    await this.file.close();
    this.file = await disk.open('/log', 'a');
  }
}

/** The same file with a write for each entry, and one sync for all that have gathered. */
export class GroupCommit extends AppendLog {
  async save(batch) {
    const { term, votedFor, first, entries } = batch;
    if (batch.hasSnapshot) return this.rewrite(batch);
    const { size: synced } = fs.fstatSync(this.file.fd);
    const records = entries.map((entry, i) => ({ first: first + i, entries: [entry] }));
    for (const each of [{ term, votedFor }, ...records])
      fs.writeSync(this.file.fd, toLine({ synced, ...each }));
    await this.file.sync();
  }
}

/** The whole state in one file, written synchronously to a temporary file that is then renamed. */
export class Renamed {
  load() {
    this.directory = fs.openSync('/', 'r');
    fs.fsyncSync(this.directory);
    if (!fs.existsSync('/state')) return { ...EMPTY, log: [] };
    return fromLine(fs.readFileSync('/state', 'utf8'));
  }

  save({ term, votedFor, snapshot, log }) {
    const text = toLine({ term, votedFor, snapshot, log });
    fs.writeFileSync('/state.tmp', text, { flush: true });
    fs.renameSync('/state.tmp', '/state');
    fs.fsyncSync(this.directory);
  }
}

const read = (path) =>
  disk
    .readFile(path, 'utf8')
    .then(fromLine, (error) => (error.code === 'ENOENT' ? null : Promise.reject(error)));

/** Files for the vote and the snapshot, and short segments that are named after their snapshot. */
export class Segments {
  async load() {
    const [vote, snapshot] = await Promise.all([read('/vote'), read('/snapshot')]);
    const state = { ...EMPTY, ...vote, snapshot, log: [] };
    this.base = snapshot?.index ?? 0;
    const names = (await disk.readdir('/')).filter((name) => name.endsWith('.segment'));
    for (this.count = 0; names.includes(this.nameOf(this.count)); this.count++) {
      await (await openRecords(this.nameOf(this.count), (each) => put(state, each))).close();
    }
    await this.removeOthers();
    await syncDirectory();
    return state;
  }

  nameOf(number) {
    return `${this.base}-${number}.segment`;
  }

  async removeOthers() {
    const isOther = (name) => name.endsWith('.segment') && !name.startsWith(`${this.base}-`);
    await Promise.all((await disk.readdir('/')).filter(isOther).map((name) => disk.unlink(name)));
  }

  async save({ hasVote, hasSnapshot, term, votedFor, snapshot, first, entries, log }) {
    if (hasVote) await replace('/vote', toLine({ term, votedFor }));
    if (!hasSnapshot) return entries.length > 0 && this.add({ first, entries });
    await this.file?.close();
    Object.assign(this, { base: snapshot.index, count: 0, file: undefined });
    await this.add({ first: snapshot.index + 1, entries: log });
    await replace('/snapshot', toLine(snapshot));
    await this.removeOthers();
  }

  async add(record) {
    if (this.file === undefined || this.records === 3) {
      await this.file?.close();
      this.file = await disk.open(this.nameOf(this.count++), 'w');
      this.records = 0;
      await syncDirectory();
    }
    this.records++;
    await this.file.write(toLine(record));
    await this.file.sync();
  }
}
