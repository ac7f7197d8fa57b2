/**
 * A correct storage on the callback API. The vote and the snapshot have a file each, and the log is in
 * binary segments of four entries, which are named after their first index.
 */
import fs from 'node:fs';
import { promisify } from 'node:util';
import { crc32 } from 'node:zlib';

const call = (name, ...args) => promisify(fs[name])(...args);
const PER_SEGMENT = 4;
const HEADER = 8;

async function synced(path, flags, change) {
  const fd = await call('open', path, flags);
  await change?.(fd);
  await call('fsync', fd);
  await call('close', fd);
}

const syncDirectory = () => synced('data', 'r');

async function replace(name, value) {
  await synced('data/new', 'w', (fd) => call('write', fd, JSON.stringify(value)));
  await call('rename', 'data/new', `data/${name}`);
  await syncDirectory();
}

function encode(entry) {
  const body = Buffer.from(JSON.stringify(entry));
  const header = Buffer.alloc(HEADER);
  header.writeUInt32BE(body.length, 0);
  header.writeUInt32BE(crc32(body), 4);
  return Buffer.concat([header, body]);
}

function decode(bytes) {
  const entries = [];
  for (let at = 0; at + HEADER < bytes.length;) {
    const body = bytes.subarray(at + HEADER, at + HEADER + bytes.readUInt32BE(at));
    if (body.length === 0 || crc32(body) !== bytes.readUInt32BE(at + 4)) break;
    entries.push(JSON.parse(body.toString()));
    at += HEADER + body.length;
  }
  return entries;
}

const pathOf = ({ first }) => `data/${first}.log`;
const endOf = ({ first, entries }) => first + entries.length;

export class Wal {
  segments = [];

  async load() {
    await call('mkdir', 'data', { recursive: true });
    await synced('.', 'r');
    await syncDirectory();
    const names = await call('readdir', 'data');
    const read = async (name) =>
      names.includes(name) ? JSON.parse(await call('readFile', `data/${name}`, 'utf8')) : null;
    const firsts = names.filter((name) => name.endsWith('.log')).map((name) => parseInt(name));
    for (const first of firsts.sort((a, b) => a - b)) {
      const segment = { first, entries: decode(await call('readFile', pathOf({ first }))) };
      this.segments.push(segment);
      await this.cut(segment, segment.entries.length);
    }
    const snapshot = await read('snapshot');
    if (snapshot !== null) await this.discard(snapshot);
    const log = this.segments.flatMap(({ first, entries }) =>
      entries.filter((_, i) => first + i > (snapshot?.index ?? 0)),
    );
    return { term: 0, votedFor: null, ...(await read('vote')), snapshot, log };
  }

  saveVote(term, votedFor) {
    return replace('vote', { term, votedFor });
  }

  async saveEntries(entries, first) {
    while (this.segments.at(-1)?.first >= first) await this.remove(this.segments.pop());
    let last = this.segments.at(-1);
    if (last !== undefined && endOf(last) > first) await this.cut(last, first - last.first);
    for (let at = 0; at < entries.length;) {
      const isNew = last === undefined || last.entries.length === PER_SEGMENT;
      if (isNew) this.segments.push((last = { first: first + at, entries: [] }));
      const part = entries.slice(at, at + PER_SEGMENT - last.entries.length);
      await synced(pathOf(last), 'a', (fd) => call('write', fd, Buffer.concat(part.map(encode))));
      if (isNew) await syncDirectory();
      last.entries.push(...part);
      at += part.length;
    }
  }

  async saveSnapshot(snapshot) {
    await replace('snapshot', snapshot);
    await this.discard(snapshot);
  }

  /** Deletes the segments that a snapshot covers or contradicts, in an order that a crash may cut. */
  async discard({ index, term }) {
    const { segments } = this;
    const holder = segments.find((each) => each.first <= index && index < endOf(each));
    const agrees =
      segments[0]?.first > index || holder?.entries[index - holder.first].term === term;
    if (!agrees) while (segments.length > 0) await this.remove(segments.pop());
    while (segments.length > 0 && endOf(segments[0]) <= index) await this.remove(segments.shift());
  }

  async cut(segment, count) {
    segment.entries.length = count;
    const size = Buffer.concat(segment.entries.map(encode)).length;
    await synced(pathOf(segment), 'r+', (fd) => call('ftruncate', fd, size));
  }

  async remove(segment) {
    await call('unlink', pathOf(segment));
    await syncDirectory();
  }
}
