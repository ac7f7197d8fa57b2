/** Variations on the storages beside this file: first correct ones, and then one for each mistake. */
import fs from 'node:fs';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { createGzip, gunzipSync } from 'node:zlib';
import { AppendLog, Renamed, toLine } from './storages.js';

const EMPTY = '{"term":0,"votedFor":null,"snapshot":null,"log":[]}';
const textOf = ({ term, votedFor, snapshot, log }) =>
  JSON.stringify({ term, votedFor, snapshot, log });
const appending = (append) =>
  class extends AppendLog {
    async save(batch) {
      const { term, votedFor, first, entries } = batch;
      await (batch.hasSnapshot
        ? this.rewrite(batch)
        : append(this.file, toLine({ term, votedFor, first, entries })));
    }
  };

export class Compressed {
  load() {
    this.directory = fs.openSync('/', 'r');
    fs.fsyncSync(this.directory);
    return JSON.parse(fs.existsSync('/gz') ? gunzipSync(fs.readFileSync('/gz')) : EMPTY);
  }

  async save(batch) {
    await pipeline(
      Readable.from(textOf(batch)),
      createGzip(),
      fs.createWriteStream('/new', { flush: true }),
    );
    fs.renameSync('/new', '/gz');
    if (process.platform === 'linux') fs.fsyncSync(this.directory);
  }
}

export class Locked extends Renamed {
  load(path = '/pid') {
    const owner = Number(
      fs.readFileSync(path instanceof URL ? path.pathname : path, { flag: 'a+' }),
    );
    try {
      if (owner > 0 && process.kill(owner, 0)) throw new Error('locked');
    } catch (error) {
      if (error.code !== 'ESRCH') throw error;
    }
    fs.writeFileSync(path, String(process.pid));
    return super.load();
  }
}

export const EarlySync = appending((file, line) => {
  const syncing = file.sync();
  fs.writeSync(file.fd, line);
  return syncing;
});

export const IgnoredFlush = appending((_, line) =>
  fs.appendFileSync('/log', line, { encoding: 'utf8', flush: true }),
);

export const IgnoredPosition = appending((_, line) => {
  const fd = fs.openSync('/log', 'rs+');
  fs.writeSync(fd, line, fs.fstatSync(fd, { bigint: true }).size);
});

export const ReusedBuffer = appending(async (file, line) => {
  const buffer = Buffer.from(line);
  const writing = file.write(buffer);
  buffer.fill(' ');
  await writing;
  await file.sync();
});

export const SwallowedError = appending((file, line) =>
  file.write(line).then(
    () => file.sync(),
    () => {},
  ),
);

export const RetriedSync = appending(async (file, line) => {
  await file.write(line);
  await file.sync().catch(() => file.sync());
});

export class EmptyAfterError extends Renamed {
  load() {
    try {
      return super.load();
    } catch {
      return JSON.parse(EMPTY);
    }
  }
}

export class InPlace {
  load() {
    this.fd = fs.openSync('/state', fs.constants.O_RDWR | fs.constants.O_CREAT);
    fs.fsyncSync(this.fd);
    return JSON.parse(this.read(fs.readFileSync(this.fd, 'utf8')) || EMPTY);
  }

  read(text) {
    return text.split('\n')[0];
  }

  save(batch) {
    fs.writeSync(this.fd, `${textOf(batch)}\n`, 0);
    fs.fsyncSync(this.fd);
  }
}

/** One sync covers a new state and the header that points to it. */
export class EarlyHeader extends InPlace {
  read(text) {
    return super.read(text.slice(parseInt(text) || Infinity));
  }

  save(batch) {
    const at = Math.max(512, fs.fstatSync(this.fd).size);
    fs.writeSync(this.fd, `${textOf(batch)}\n`, at);
    fs.writeSync(this.fd, `${at} `, 0);
    fs.fsyncSync(this.fd);
  }
}
