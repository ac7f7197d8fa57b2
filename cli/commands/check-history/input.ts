/** Reads a history from a file, a pipe or standard input, within the limits of the heap. */
import { createReadStream, statSync } from 'node:fs';
import { getHeapStatistics } from 'node:v8';
import { RaftSimError } from '../../../lib/errors.ts';
import { describeSystemError } from '../../../lib/node/system-errors.ts';
import { HEAP_HINT } from '../../../linearizability/read/calls.ts';
import {
  readHistoryFile,
  type HistoryFile,
  type ReadOptions,
} from '../../../linearizability/read/history-file.ts';
import { decodeText, readTextFile, unreadable } from '../../../project/files/read-text.ts';

/** The argument that stands for standard input. */
export const STDIN = '-';

const MAX_BYTES = 256 * 1024 * 1024;

const A_HISTORY = 'a history';

/** Shares of the heap. The text, at up to two bytes per character, counts towards the history. */
const HEAP_SHARE = { file: 0.2, history: 0.6, search: 0.2 };

function heapBytes(share: number): number {
  return Math.floor(getHeapStatistics().heap_size_limit * share);
}

/** The memory that a search may use, in bytes. */
export function searchBytes(): number {
  return Math.min(200_000_000, heapBytes(HEAP_SHARE.search));
}

/** Rejects with RaftSimError E_FILE, E_ENCODING, or an error of `readHistoryFile`. */
export async function loadHistory(path: string, options: ReadOptions): Promise<HistoryFile> {
  const name = path === STDIN ? 'standard input' : path;
  const text = await readText(path, name);
  const textBytes = text.length * (/[\u0100-\uffff]/.test(text) ? 2 : 1);
  const memoryBytes = heapBytes(HEAP_SHARE.history) - textBytes;
  return readHistoryFile(text, name, { ...options, memoryBytes });
}

async function readText(path: string, name: string): Promise<string> {
  const maxBytes = Math.min(MAX_BYTES, heapBytes(HEAP_SHARE.file));
  const checkSize = (bytes: number): void => {
    if (bytes <= maxBytes) return;
    throw new RaftSimError('E_TOO_LARGE', {
      source: name,
      found: `more than ${maxBytes >>> 20} MiB`,
      expected: `at most ${maxBytes >>> 20} MiB`,
      hint: maxBytes < MAX_BYTES ? HEAP_HINT : '',
    });
  };
  try {
    const status = path === STDIN ? null : statSync(path);
    // A shell passes `<(zcat history.edn.gz)` as the name of a pipe.
    if (status !== null && !status.isFIFO()) {
      checkSize(status.size);
      return readTextFile(path, A_HISTORY, maxBytes);
    }
    const chunks: Buffer[] = [];
    let size = 0;
    for await (const chunk of status === null ? process.stdin : createReadStream(path)) {
      chunks.push(chunk as Buffer);
      checkSize((size += (chunk as Buffer).length));
    }
    return decodeText(Buffer.concat(chunks), name);
  } catch (error) {
    if (error instanceof RaftSimError) throw error;
    throw unreadable(name, describeSystemError(error), A_HISTORY);
  }
}
