/** `raft-sim init`: a project to write one's own Raft in. */
import { join } from 'node:path';
import { createInterface } from 'node:readline/promises';
import { Argument, type Command } from 'commander';
import { RaftSimError } from '../../../lib/errors.ts';
import { usage } from '../../options/parse.ts';
import { ExitCode } from '../../terminal/exit-codes.ts';
import { invocation, label, shellQuote } from '../../terminal/format.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { KINDS, writeSkeleton, type Kind } from './skeleton.ts';
import { filled } from '../../options/filled.ts';

const INIT_HELP = filled(`
  pure  a peer of pure functions, for every command. Leader election works, replication is yours to write. One mistake is
        planted, and the first 'fuzz' finds it.
  lab   the skeleton of MIT's 6.824 lab, name by name, for 'lab'.

Writes the peer, a first test, raft-sim.config.ts, tsconfig.json and a workflow for GitHub, and adds scripts to package.json.
No file is replaced: if one is in the way, nothing is written and the exit code is 2. Without a kind it asks, at a terminal.

Examples
  ${invocation()} init pure
  ${invocation()} init lab --directory my-lab`);

interface InitFlags {
  readonly directory: string;
}

/** Adds the command to `program`. */
export function addInitCommand(
  program: Command,
  terminal: Terminal,
  finish: (code: ExitCode) => void,
): void {
  program
    .command('init')
    .description('start a project with a Raft of your own')
    .addArgument(
      new Argument('[kind]', 'pure functions, or the skeleton of the 6.824 lab').choices(KINDS),
    )
    .option('--directory <directory>', 'where to write it', '.')
    .addHelpText('after', INIT_HELP)
    .action(async (kind: Kind | undefined, { directory }: InitFlags) => {
      init(terminal, kind ?? (await askForKind()), directory);
      finish(ExitCode.Pass);
    });
}

/** Throws RaftSimError E_USAGE if nobody is there to answer, or on another answer. */
async function askForKind(): Promise<Kind> {
  const expected = `one of ${KINDS.join(', ')}`;
  if (!process.stdin.isTTY) {
    throw new RaftSimError('E_USAGE', { source: 'init', found: 'no kind of project', expected });
  }
  const reader = createInterface({ input: process.stdin, output: process.stdout });
  const answer = await reader.question(
    'pure: a peer of pure functions, for every command\nlab:  the skeleton of the 6.824 lab\nWhich? ',
  );
  reader.close();
  const kind = KINDS.find((each) => each === answer.trim());
  if (kind === undefined) throw usage('init', answer, expected);
  return kind;
}

function init(terminal: Terminal, kind: Kind, directory: string): void {
  const { files, hasRaftSim } = writeSkeleton(kind, directory);
  for (const path of files) terminal.out(`${label('Wrote')}${path}`);
  const next = (command: string, why: string): void =>
    terminal.out(`${label('Next')}${terminal.style('cyan', command)}   ${why}`);
  const isHere = join(directory) === '.';
  const config = isHere ? '' : ` --config ${shellQuote(join(directory, 'raft-sim.config.ts'))}`;
  if (kind === 'pure') next(`${invocation()} fuzz${config}`, 'finds the planted mistake');
  else next(`${invocation()} lab 2A${config}`, 'fails until you have written leader election');
  if (!hasRaftSim)
    next('npm install TARBALL', 'raft-sim itself, as npm pack in its checkout writes it');
  next('npm install', 'the compiler, for npm run typecheck');
  next('npm test', 'the first test; needs Node 22.18+, which runs TypeScript');
}
