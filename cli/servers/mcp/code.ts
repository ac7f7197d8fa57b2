/** The code that ran in an event, as text. */
import { readFileSync } from 'node:fs';
import { relative } from 'node:path';
import { refuse } from '../../../debugger/stepper/command.ts';
import type { Recording } from '../../../record/recording.ts';
import { partText } from '../../../sim/node/values.ts';
import { callsOf, handlerOf, NO_CODE } from '../code/calls.ts';
import type { Place } from '../code/scripts.ts';
import { traceCode } from '../code/trace.ts';

const placeText = ({ file, line }: Place): string => `${relative('.', file)}:${line}`;

/** The handler and the tree of calls. A call that repeats an earlier one, result included, is left out. */
export function callLines(recording: Recording, event: number): string[] {
  const trace = traceCode(recording, event);
  const handler = handlerOf(trace);
  if (handler === null) return [NO_CODE];
  const depths = new Map<string, number>();
  for (const call of callsOf(trace)) {
    const text = `${call.name} ${placeText(call)}${call.returned === undefined ? '' : ` -> ${call.returned}`}`;
    if (!depths.has(text)) depths.set(text, call.depth);
  }
  return [
    `handler: ${handler.name} ${placeText(handler)}`,
    ...[...depths].map(([text, depth]) => ' '.repeat(depth) + text),
    ...(trace.isCut ? ['[the step goes on, but was not followed further]'] : []),
  ];
}

/** The lines that ran in the functions of this name, each below the variables that have changed. Throws RaftSimError E_USAGE. */
export function functionLines(recording: Recording, event: number, name: string): string[] {
  const lines = traceCode(recording, event, { locals: true }).lines.filter(
    ({ call }) => call.name === name,
  );
  if (lines.length === 0) refuse('function', `'${name}'`, `one that runs in #${event}`);
  const known = new Map<string, string>();
  return lines.flatMap((line) => {
    const changed = Object.entries(line.locals).flatMap(([variable, value]) => {
      const text = partText(value, 160);
      if (value === undefined || known.get(variable) === text) return [];
      known.set(variable, text);
      return `    ${variable} = ${text}`;
    });
    const source = readFileSync(line.file, 'utf8').split('\n')[line.line - 1] ?? '';
    return [...changed, `${placeText(line)} ${source.trim()}`];
  });
}
