/** Formats a counterexample in bounded space, for the terminal and the HTML page. */
import { printable } from '../../../lib/errors.ts';
import { describeOperation, type Operation } from '../../../linearizability/model/operation.ts';
import { abridge, briefValue } from '../../../linearizability/model/values.ts';
import type { Source } from '../../../linearizability/read/source.ts';
import { plural } from '../../output/format.ts';
import type { Finding } from './analysis.ts';

const MAX_NAME = 20;
const MAX_DESCRIPTION = 100;

export function titleOf({ key }: Finding): string {
  return `Not linearizable${key === undefined ? '' : ` for key ${briefValue(key)}`}`;
}

/**
 * Returns at most `count` operations in order of invocation: those that the reason names, and those
 * that ended last, since the last response is what made the history illegal.
 */
export function excerpt({ operations, reason }: Finding, count: number): readonly Operation[] {
  const chosen = new Set<Operation>();
  if ('read' in reason) chosen.add(reason.read);
  if ('since' in reason) chosen.add(reason.since);
  for (const each of operations.toSorted((a, b) => lastEvent(b) - lastEvent(a))) {
    if (chosen.size >= count) break;
    chosen.add(each);
  }
  return operations.filter((each) => chosen.has(each));
}

function lastEvent({ began, ended }: Operation): number {
  return ended === Infinity ? began : ended;
}

/** Returns a row for each of `shown`, such as `lines 3-8  client 0  write 1`, and one for the rest. */
export function listOperations(
  source: Source,
  { model, operations, offsets }: Finding,
  shown: readonly Operation[],
): readonly string[] {
  const isShown = new Set(shown);
  const omitted = operations.filter((each) => !isShown.has(each));
  const eventsOf = ({ began, ended }: Operation): number[] =>
    (ended === Infinity ? [began] : [began, ended]).map((event) => offsets[event]!);
  const positions = source.positions([...shown, ...omitted.slice(0, 1)].flatMap(eventsOf));
  const rows = shown.map((each) => {
    const lines = eventsOf(each).map((offset) => positions.get(offset)!);
    return {
      place: `${lines.length === 1 ? 'line' : 'lines'} ${lines.join('-')}`,
      client: printable(`client ${abridge(each.process, MAX_NAME)}`),
      call: abridge(printable(describeOperation(model, each)), MAX_DESCRIPTION),
    };
  });
  const placeWidth = Math.max(...rows.map(({ place }) => place.length));
  const clientWidth = Math.max(...rows.map(({ client }) => client.length));
  const listed = rows.map(
    ({ place, client, call }) =>
      `${place.padEnd(placeWidth)}  ${client.padEnd(clientWidth)}  ${call}`,
  );
  if (omitted.length === 0) return listed;
  const from = positions.get(offsets[omitted[0]!.began]!)!;
  return [`(${plural(omitted.length, 'more operation')}, from line ${from} on)`, ...listed];
}

/** Formats the reason as a sentence, without the final full stop. */
export function describeReason({ model, reason }: Finding): string {
  if (reason.code === 'no-order') return 'no order of these operations explains all answers';
  const value = briefValue(reason.read.output);
  const read = `client ${abridge(reason.read.process, MAX_NAME)} read ${value}`;
  if (reason.code === 'not-written') return `${read}, which no client had begun to write`;
  const since = describeOperation(model, reason.since);
  if (reason.code === 'append-lost') return `${read}, which lacks the earlier ${since}`;
  return `${read}, although ${since} had ended before, and no client wrote that value again`;
}
