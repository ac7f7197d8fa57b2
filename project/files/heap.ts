/** Rejects work that would not fit the JavaScript heap, where V8 would abort the process. */
import { getHeapStatistics } from 'node:v8';
import { RaftSimError } from '../../lib/errors.ts';

const MIB = 1024 * 1024;
/** The young generation, and the program itself. */
const RESERVED_BYTES = 96 * MIB;

/**
 * Throws RaftSimError E_TOO_LARGE unless an estimated `bytes` fit a heap of `heapBytes`. `found`
 * says what in `source` needs them.
 */
export function requireHeap(
  bytes: number,
  source: string,
  found: string,
  heapBytes = getHeapStatistics().heap_size_limit,
): void {
  if (bytes <= Math.max(heapBytes - RESERVED_BYTES, heapBytes / 4)) return;
  const needed = Math.ceil((bytes + RESERVED_BYTES) / MIB);
  throw new RaftSimError('E_TOO_LARGE', {
    source,
    found: `${found}, which would take about ${needed} MiB`,
    expected: `no more than the heap limit of ${Math.floor(heapBytes / MIB)} MiB`,
    hint: `Raise the limit with NODE_OPTIONS=--max-old-space-size=${2 * needed}.`,
  });
}
