/** Reads a trace of any size from disk, line by line. */
import { getHeapStatistics } from 'node:v8';
import { splitLines } from '../../lib/lines.ts';
import { isTrace, parseTrace } from '../../record/exports/trace/parse.ts';
import type { Trace } from '../../record/exports/trace/trace.ts';
import { requireHeap } from './heap.ts';
import { readChunks, readStart } from './read-text.ts';

/**
 * Returns null if the file is no trace. Throws RaftSimError: E_FILE, E_TOO_LARGE if its events do not fit
 * the heap, and the errors of `parseTrace`.
 */
export function readTrace(path: string): Trace | null {
  if (!isTrace(readStart(path, 'a schedule file'))) return null;
  return parseTrace(splitLines(withinHeap(readChunks(path, 'a trace'), path)), path);
}

/** The size of a trace says little about the memory that it takes, so this measures the heap. */
function* withinHeap(chunks: Iterable<string>, path: string): Generator<string, void> {
  const before = getHeapStatistics().used_heap_size;
  for (const chunk of chunks) {
    requireHeap(getHeapStatistics().used_heap_size - before, path, 'the first part of a trace');
    yield chunk;
  }
}
