/**
 * The table of all stepper commands, and their help: a one-screen overview, and details on request.
 */
import { COLUMNS, wrap, wrapRow } from '../../lib/wrap.ts';
import { PREDICATE_HELP } from '../../record/predicates/predicate.ts';
import { BRANCHING } from './branching.ts';
import { findCommand, type StepperCommand } from './command.ts';
import { MOVING } from './moving.ts';
import { INSPECTING } from './inspecting.ts';

const NO_BREAK = '\u{a0}';

const HELP: StepperCommand = {
  names: ['h', 'help'],
  usage: '[COMMAND|all|predicates]',
  help: 'an overview; more on one command or all; how to write predicates',
  run: ({ io }, [topic]) => {
    const width = Math.min(io.width, COLUMNS);
    const print = (lines: readonly string[]): void => lines.forEach((line) => io.out(line));
    if (topic === undefined) print(overview(width));
    else if (topic === 'predicates') print(PREDICATE_HELP.trim().split('\n'));
    else if (topic !== 'all') print(describeCommandHelp(findCommand(ALL_COMMANDS, topic), width));
    else {
      for (const [title, commands] of GROUPS) {
        io.out(title, 'bold');
        for (const command of commands) print(describeCommandHelp(command, width));
      }
    }
  },
};

const QUIT: StepperCommand = {
  names: ['q', 'quit', 'exit'],
  usage: '',
  help: 'leave the stepper',
  run: (stepping) => {
    stepping.ended = true;
  },
};

const GROUPS: readonly (readonly [string, readonly StepperCommand[]])[] = [
  ['Move', MOVING],
  ['Inspect', INSPECTING],
  ['What if', BRANCHING],
  ['Other', [HELP, QUIT]],
];

export const ALL_COMMANDS: readonly StepperCommand[] = GROUPS.flatMap(([, commands]) => commands);

/** Formats a command's names, arguments and description. */
function describeCommandHelp({ names, usage, help }: StepperCommand, width: number): string[] {
  const head = `  ${names.join(', ')} ${usage}`.padEnd(34);
  return wrapRow(`${head} `, help, width);
}

/** Lists all commands, followed by a legend for their output. */
function overview(width: number): string[] {
  const groups = GROUPS.flatMap(([title, commands]) => {
    const all = commands.map(({ names, usage }) => `${names.join(', ')} ${usage}`.trimEnd());
    // Keep each command on one line with its arguments.
    const text = all.map((each) => each.replaceAll(' ', NO_BREAK)).join('; ');
    return wrapRow(title.padEnd(9), text, width).map((line) => line.replaceAll(NO_BREAK, ' '));
  });
  const notes = [
    "'help why' explains that command, 'help all' every one. An empty line repeats the last move.",
    'Servers are n1, n2, ...; messages m0, m1, ...; events #0, #1, ...',
    'L5, C5 and F5 are a leader, a candidate and a follower in term 5.',
  ];
  return [...groups, ...notes.flatMap((note) => wrap(note, width))];
}
