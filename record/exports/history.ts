/**
 * The history of the clients in the words of Jepsen (`invoke`, `ok`, `fail`, `info`), one JSON text a line: keys and values
 * are those of its EDN histories, and times are nanoseconds there too.
 */
import { NONE } from '../../contract/peer.ts';
import { jsonText } from '../../lib/errors.ts';
import { Calls } from './calls.ts';
import {
  windowOf,
  type AnyRecording,
  type ExportFormat,
  type ExportOptions,
} from './format/options.ts';
import { operationsOf, type Operation } from './operations.ts';

export const history: ExportFormat = {
  name: 'history',
  description: "the clients' operations as in Jepsen: invoke, ok, fail, info; one JSON text a line",
  extension: 'jsonl',
  print: printHistory,
};

interface Entry {
  readonly at: number;
  readonly operation: Operation;
  readonly type: 'invoke' | Operation['end'];
}

/** Operations that begin in the window. Throws RaftSimError E_USAGE on a window that is none. */
export function printHistory(recording: AnyRecording, options: ExportOptions = {}): string {
  const { from, end } = windowOf(recording, options);
  const { events, result } = recording;
  const entries = operationsOf(recording)
    .filter((operation) => operation.from >= from && operation.from < end)
    .flatMap((operation): Entry[] => [
      { at: operation.from, operation, type: 'invoke' },
      { at: operation.to, operation, type: operation.end },
    ])
    // Stable: what is refused at once ends behind its beginning.
    .sort((a, b) => a.at - b.at);
  const calls = new Calls(recording);
  const successors = new Map<number, number>();
  let newest = Math.max(0, ...entries.map(({ operation }) => operation.process));
  const lines = entries.map(({ at, operation, type: step }, index) => {
    const { text, server, index: place } = operation;
    const process = successors.get(operation.process) ?? operation.process;
    const { type, ...call } = calls.tell(operation, step);
    // Whoever is left in doubt asks for nothing more, as in Jepsen's histories: somebody new goes on.
    if (type === 'info' && step === 'ok') successors.set(operation.process, ++newest);
    return jsonText({
      index,
      type,
      process,
      ...call,
      command: text,
      time: (events[at]?.timeUs ?? result.simulatedUs) * 1_000,
      event: at,
      ...(step !== 'invoke' && server !== NONE ? { node: `n${server}` } : {}),
      ...(type === 'ok' ? { log: place } : {}),
    });
  });
  return lines.map((line) => `${line}\n`).join('');
}
