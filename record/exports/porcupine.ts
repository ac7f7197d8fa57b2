/**
 * Exports the client history as the data of the visualiser of Porcupine, a linearizability checker.
 * Completed operations take effect in log order, so there is a single partial linearization and no
 * search.
 */
import { jsonText, printable } from '../../lib/errors.ts';
import { NONE } from '../../contract/peer.ts';
import { downtimesOf, faultsOf, spansOf } from '../fault-intervals.ts';
import { describeStretch } from '../format/notes.ts';
import {
  windowOf,
  type AnyRecording,
  type ExportFormat,
  type ExportOptions,
} from './format/options.ts';
import { inLogOrder, operationsOf, type Operation } from './operations.ts';
import { serverIds } from '../../sim/schedule/bootstrap.ts';

/** The distance between ranks. The visualiser shifts what it draws by up to 16 units. */
const STEP = 100;
const MAX_TEXT = 200;

const TEXT_COLOUR = '#000000';
const COLOURS = { leader: '#cfe8cf', down: '#d8d8d8', fault: '#f3dfb8', violation: '#f3b8b8' };

export const porcupine: ExportFormat = {
  name: 'porcupine',
  description: "the clients' operations in log order, for Porcupine's visualiser",
  extension: 'json',
  print: printPorcupine,
};

interface Annotation {
  readonly tag: string;
  /** Event numbers. */
  readonly from: number;
  readonly to: number;
  readonly text: string;
  readonly details: string;
  readonly colour: string;
}

/**
 * Exports the operations that begin in the window. Throws RaftSimError E_USAGE if the window is
 * invalid.
 */
export function printPorcupine(recording: AnyRecording, options: ExportOptions = {}): string {
  const { from, end } = windowOf(recording, options);
  const { events, result } = recording;
  const operations = operationsOf(recording).filter((each) => each.from >= from && each.from < end);
  const notes = annotationsOf(recording).filter((each) => each.to >= from && each.from < end);
  const places = [
    ...operations.flatMap((each) => [each.from, ...(isOpen(each) ? [] : [each.to])]),
    ...notes.flatMap((each) => [each.from, each.to]),
  ];
  const sorted = [...new Set(places)].sort((a, b) => a - b);
  const ranks = new Map(sorted.map((at, rank) => [at, rank * STEP]));
  const never = sorted.length * STEP;
  const time = (at: number): string => String(events[at]?.timeUs ?? result.simulatedUs);
  const order = inLogOrder(operations.map((operation, Index) => ({ ...operation, Index })));
  const data = {
    Partitions: [
      {
        History: operations.map((each) => ({
          ClientId: each.process,
          Start: ranks.get(each.from)!,
          OriginalStart: time(each.from),
          End: isOpen(each) ? never : ranks.get(each.to)!,
          OriginalEnd: isOpen(each) ? '(no response)' : time(each.to),
          Description: printable(descriptionOf(each), MAX_TEXT),
          Metadata: `events ${each.from} to ${isOpen(each) ? 'none' : each.to}`,
        })),
        PartialLinearizations:
          order.length === 0
            ? []
            : [
                order.map(({ index, text, Index }) => ({
                  Index,
                  StateDescription: printable(`${index} ${text}`, MAX_TEXT),
                })),
              ],
        Largest: Object.fromEntries(order.map(({ Index }) => [String(Index), 0])),
      },
    ],
    Annotations: notes.map((each) => ({
      ClientId: 0,
      Tag: each.tag,
      Start: ranks.get(each.from)!,
      End: ranks.get(each.to)!,
      Description: printable(each.text, MAX_TEXT),
      Details: printable(each.details, MAX_TEXT),
      Annotation: true,
      TextColor: TEXT_COLOUR,
      BackgroundColor: each.colour,
    })),
  };
  return `${jsonText(data)}\n`;
}

function isOpen({ end }: Operation): boolean {
  return end === 'info';
}

function between(from: number, to: number): string {
  return `events ${from} to ${to}`;
}

function descriptionOf({ end, does, text, server, index, call }: Operation): string {
  if (end === 'fail') return `${does} ${text} -> refused`;
  if (end === 'info') return `${does} ${text} -> (no response)`;
  if (call !== undefined) {
    return `${text} ${jsonText(call.input)} -> ${jsonText(call.output)} from n${server}`;
  }
  const outcome = does === 'read' ? `state at ${index} of` : `applied at ${index} by`;
  return `${does} ${text} -> ${outcome} n${server}`;
}

/** Returns one lane per server, with its leaderships and downtimes, and one for network faults. */
function annotationsOf(recording: AnyRecording): Annotation[] {
  const { length, violation, violationAt } = recording;
  const annotations: Annotation[] = [
    ...serverIds(recording.size).flatMap((node) => leadershipsOf(recording, node)),
    ...downtimesOf(recording).map(({ from, to, node }) => ({
      tag: `n${node}`,
      from,
      to,
      text: 'down',
      details: `n${node} is down, ${between(from, to)}`,
      colour: COLOURS.down,
    })),
    ...faultsOf(recording).map(({ from, to, node, fault }) => ({
      tag: node === NONE ? 'network' : `n${node}`,
      from,
      to,
      text: describeStretch({ node, fault }),
      details: between(from, to),
      colour: COLOURS.fault,
    })),
  ];
  if (violation !== null) {
    annotations.push({
      tag: 'checks',
      from: violationAt,
      to: length,
      text: violation.property,
      details: violation.message,
      colour: COLOURS.violation,
    });
  }
  return annotations;
}

function leadershipsOf(recording: AnyRecording, node: number): Annotation[] {
  const terms = recording.historyOf(node).map((number) => {
    const view = recording.viewAt(node, number + 1);
    return [number, view?.role === 'leader' ? view.term : null] as const;
  });
  return spansOf(terms, recording.length).map(({ from, to, value }) => ({
    tag: `n${node}`,
    from,
    to,
    text: `leader of T${value}`,
    details: between(from, to),
    colour: COLOURS.leader,
  }));
}
