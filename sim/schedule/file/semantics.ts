/**
 * Incremented when the trace hashes of most schedules change. Hashes are comparable only between runs
 * with the same semantics, and even then a later release may check more, or end a run otherwise.
 *
 * - 2: clocks have no drift in the heal phase.
 * - 3: a recovered cluster gets further requests.
 * - 4: clients in a planned walk retry several commands at a time.
 */
export const ENGINE_SEMANTICS = 4;
