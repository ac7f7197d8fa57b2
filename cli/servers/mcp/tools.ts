/** The MCP tools. Most run stepper commands, so that people and agents see the same output. */
import { readFileSync } from 'node:fs';
import { relative } from 'node:path';
import { z } from 'zod';
import { describeChanges, watchLoadedCode } from '../code/changes.ts';
import { factsOf, vocabularyOf } from '../../../debugger/event-facts.ts';
import { Session } from '../../../debugger/session.ts';
import { BRANCHING } from '../../../debugger/stepper/branching.ts';
import { rejectArgument } from '../../../debugger/stepper/command.ts';
import { loadSetupOfRun } from '../../options/setup.ts';
import { conflictOf, withLocalRules } from '../../../record/cause/conflict.ts';
import {
  parsePredicate,
  PREDICATE_HELP,
  requirePlaces,
} from '../../../record/predicates/predicate.ts';
import type { Recording } from '../../../record/recording.ts';
import { blame } from '../../../search/blame/blame.ts';
import { partText } from '../../../sim/node/values.ts';
import { blameLines } from '../../commands/blame/blame.ts';
import { QuietStepper } from '../../commands/step/io.ts';
import { describeRunEvent, NamedRun, openNamedRun } from '../../options/open-run.ts';
import type { Place } from '../../../project/source/scripts.ts';
import { listCalls, findHandler, NO_CODE, traceCode } from '../../../project/source/trace.ts';

/** The state that the tools of one client share. */
export interface ToolState {
  stepper: QuietStepper | null;
  /** Returns the files of the code under test that have changed since it was loaded. */
  changedFiles: () => string[];
}

export interface Tool {
  readonly description: string;
  readonly input: z.ZodObject;
  /** Returns lines. Throws RaftSimError. */
  readonly run: (state: ToolState, args: unknown) => string[] | Promise<string[]>;
}

/** A tool that works on the open run. */
function tool<Shape extends z.ZodRawShape>(
  description: string,
  shape: Shape,
  run: (stepper: QuietStepper, args: z.infer<z.ZodObject<Shape>>) => string[],
): Tool {
  const input = z.strictObject(shape);
  return {
    description,
    input,
    run({ stepper, changedFiles }, args) {
      const files = changedFiles();
      return [
        ...(files.length === 0 ? [] : [describeChanges(files, 'Call open to load the new code.')]),
        ...run(
          stepper ?? rejectArgument('mcp', 'no run', 'a call of open first'),
          input.parse(args),
        ),
      ];
    },
  };
}

const NUMBER = z.int().nonnegative();
const EVENT = NUMBER.optional().describe('default: the next event');
const MATCHES_SHOWN = 20;

/** The branching commands, except those that list or write files. */
const WHAT_IFS = BRANCHING.filter(({ names }) => !['ls', 'save', 'export'].includes(names[0]!));

export const TOOLS: Readonly<Record<string, Tool>> = {
  open: {
    description:
      'Opens a run. Reports the violation and the two conflicting events, and goes to the first step that went wrong.',
    input: NamedRun.strict(),
    async run(state, args) {
      const files = state.changedFiles();
      const named = NamedRun.parse(args);
      // If the new code does not load, the old run must not pass for it, and the next call tries again.
      if (files.length > 0) [state.stepper, state.changedFiles] = [null, () => files];
      await loadSetupOfRun(process.argv.slice(2), named);
      state.changedFiles = watchLoadedCode();
      const opened = await openNamedRun('open', named);
      const { recording } = opened;
      const stepper = new QuietStepper(new Session(recording.peer, recording.schedule, recording));
      state.stepper = stepper;
      stepper.session.seek(conflictOf(recording)?.cause ?? 0);
      const loaded = files.length === 0 ? [] : [`Loaded the changes to ${files.join(', ')}.`];
      return [...loaded, ...opened.notes, ...stepper.summary(), ...stepper.answer('next 0')];
    },
  },
  goto: tool(
    'Goes to just before an event, forwards or backwards, and shows that event.',
    { to: z.union([NUMBER, z.enum(['start', 'end', 'cause', 'violation'])]) },
    (stepper, { to }) => stepper.answer(to === 'cause' || to === 'violation' ? to : `goto ${to}`),
  ),
  events: tool(
    'Lists the events before and after the position.',
    { around: z.int().min(1).max(15).default(5) },
    (stepper, { around }) => stepper.answer(`list ${around}`),
  ),
  find: tool(
    `Lists the events that match a predicate, at most ${MATCHES_SHOWN}.${PREDICATE_HELP}`,
    { predicate: z.string(), from: NUMBER.default(0).describe('the first event to look at') },
    ({ session: { recording } }, { predicate: text, from }) => {
      const predicate = parsePredicate(text, vocabularyOf(recording), 'find');
      const found = recording.events
        .slice(from)
        .filter(({ number }) => predicate.matches(factsOf(recording, number)));
      if (found.length === 0) requirePlaces(predicate, 'find');
      return [
        `matches: ${found.length}`,
        ...found.slice(0, MATCHES_SHOWN).map(({ number }) => describeRunEvent(recording, number)),
      ];
    },
  ),
  servers: tool(
    'Shows all servers at the position, and the terms of their logs side by side.',
    {},
    (stepper) => [...stepper.answer('servers'), ...stepper.answer('log')],
  ),
  print: tool(
    'Shows a server or a field of it at the position, or a message with its delivery outcome.',
    { name: z.string().describe('n2, n2.log, n2.disk.votedFor, n2.state, m77') },
    (stepper, { name }) => stepper.answer(`${name.startsWith('m') ? 'message' : 'print'} ${name}`),
  ),
  why: tool(
    'Finds the event that last changed a field before the position, and the messages that led to it.',
    { field: z.string().describe('n2.commitIndex, n1.log.4') },
    (stepper, { field }) => stepper.answer(`why ${field}`),
  ),
  changes: tool(
    'Shows each field that an event changes, before and after.',
    { event: EVENT },
    (stepper, { event = stepper.session.position }) => stepper.answer(`diff ${event}`),
  ),
  code: tool(
    "Shows the peer's functions that run in an event, with file, line and result. For one function: its executed lines and variables.",
    { event: EVENT, function: z.string().optional() },
    ({ session: { recording, position } }, { event = position, function: name }) => {
      if (event >= recording.length)
        rejectArgument('code', String(event), `an event below ${recording.length}`);
      const lines =
        name === undefined ? callLines(recording, event) : functionLines(recording, event, name);
      return [describeRunEvent(recording, event), ...lines];
    },
  ),
  pending: tool('Lists everything that could happen next, numbered for what_if.', {}, (stepper) =>
    stepper.answer('ls all'),
  ),
  what_if: tool(
    `Branches off at the position, continues, and reports whether the violation still occurs. The other tools then look at the branch.\n${WHAT_IFS.map(({ names, usage, help }) => `${names[0]} ${usage}: ${help}`).join('\n')}`,
    { command: z.string().describe('drop m77; crash n2; br 0') },
    (stepper, { command }) => {
      const name = command.trim().split(/\s/)[0]!;
      if (!WHAT_IFS.some(({ names }) => names.includes(name))) {
        rejectArgument(
          'what_if',
          `'${name}'`,
          `one of ${WHAT_IFS.map(({ names }) => names[0]).join(', ')}`,
        );
      }
      return stepper.answer(command);
    },
  ),
  blame: tool(
    'Estimates how likely the failure was along the run, and names the event that raised it most. It takes seconds, or a minute if the peer is another program. It is the best start if a cluster does not recover.',
    {},
    ({ session }) => {
      const recording = withLocalRules(session.recording);
      return blameLines(recording, blame(recording));
    },
  ),
};

const placeText = ({ file, line }: Place): string => `${relative('.', file)}:${line}`;

/**
 * An event's handler and call tree. Calls that repeat an earlier one and its result are omitted.
 */
function callLines(recording: Recording, event: number): string[] {
  const trace = traceCode(recording, event);
  const handler = findHandler(trace);
  if (handler === null) return [NO_CODE];
  const depths = new Map<string, number>();
  for (const call of listCalls(trace)) {
    const text = `${call.name} ${placeText(call)}${call.returned === undefined ? '' : ` -> ${call.returned}`}`;
    if (!depths.has(text)) depths.set(text, call.depth);
  }
  return [
    `handler: ${handler.name} ${placeText(handler)}`,
    ...[...depths].map(([text, depth]) => ' '.repeat(depth) + text),
    ...(trace.isCut ? ['[the rest of the step was not traced]'] : []),
  ];
}

/**
 * The lines that ran in the functions of this name, each after the variables that changed. Throws
 * RaftSimError E_USAGE.
 */
function functionLines(recording: Recording, event: number, name: string): string[] {
  const lines = traceCode(recording, event, { locals: true }).lines.filter(
    ({ call }) => call.name === name,
  );
  if (lines.length === 0) rejectArgument('function', `'${name}'`, `one that runs in #${event}`);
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
