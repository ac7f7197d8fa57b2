/**
 * What users bring along: a peer, a configuration file. They are loaded before the command line is parsed, which may name what
 * they add. The command line goes before the file.
 */
import { existsSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { Option, type Command } from 'commander';
import { isLabRunFile } from '../../campaign/kinds/lab/open.ts';
import { DEFAULT_PATIENCE_MS, setPatience } from '../../campaign/watchdog/vigil.ts';
import { RaftSimError } from '../../lib/errors.ts';
import { exportNamed } from '../../project/config/load-peer.ts';
import { translate } from '../../project/config/translate.ts';
import {
  configUnderTest,
  currentSetup,
  nameUnderTest,
  subjectUnderTest,
  useSetup,
} from '../../project/config/under-test.ts';
import { commandLine } from '../output/command-lines.ts';
import { parseDuration, usageError } from './parse.ts';

const PEER = '--peer';
const CONFIG = '--config';
const PATIENCE = '--patience';
const CONFIG_FILES = ['ts', 'mts', 'js', 'mjs'].map((ending) => `raft-sim.config.${ending}`);

/** Commands that run nothing, or only planted bugs. */
const WITHOUT_PEER = ['list', 'bugs', 'trends'];

/** Commands that also take servers in the lab's own style. Results say which command has left them; servers hear later what to open. */
const LAB = ['lab', 'merge', 'dap', 'mcp'];

/** The command that writes a peer and a configuration file, and so needs none. */
const INIT = 'init';

/** Options that the configuration file has as well, those of paths first. */
const PATHS = ['failures', 'regressions'] as const;
const RULES = ['without', 'with'] as const;
const REPORTER = 'reporter';

/** Loads what the command in `args` needs before it starts. An editor says later where its project is. Throws RaftSimError. */
export async function useSetupOf(args: readonly string[]): Promise<void> {
  if (args[0] !== INIT && args[0] !== 'dap') await loadSetup(args);
}

/** Loads what `args` name, and the nearest configuration file. Throws RaftSimError. */
export async function loadSetup(args: readonly string[]): Promise<void> {
  const named = valueOf(args, CONFIG);
  const config = named ?? nearestConfig(process.cwd());
  const peer = valueOf(args, PEER);
  await useSetup({
    config: config === null ? null : await translate(config),
    isConfigNamed: named !== null,
    peer: peer === null ? null : await exportNamed(peer),
  });
}

/** How long code under test may keep this thread before we give it up; 0: for ever. Needed before any of it is loaded. */
export function patienceMsOf(args: readonly string[]): number {
  const text = valueOf(args, PATIENCE);
  return text === null ? DEFAULT_PATIENCE_MS : parseDuration(text);
}

/** The value of an option that has yet to be parsed; the last one counts. */
function valueOf(args: readonly string[], option: string): string | null {
  const end = args.indexOf('--');
  const before = end < 0 ? args : args.slice(0, end);
  const at = before.findLastIndex((arg) => arg === option || arg.startsWith(`${option}=`));
  if (at < 0) return null;
  return before[at] === option ? (before[at + 1] ?? null) : before[at]!.slice(option.length + 1);
}

/** The configuration file in `directory` or the nearest folder above it, as a path from here; null: there is none. */
function nearestConfig(directory: string): string | null {
  const found = CONFIG_FILES.map((name) => join(directory, name)).find((path) => existsSync(path));
  if (found !== undefined) return relative(process.cwd(), found);
  const above = dirname(directory);
  return above === directory ? null : nearestConfig(above);
}

/** Gives all commands the options about it. */
export function addSetupOptions(program: Command): void {
  for (const command of program.commands) {
    if (command.name() === INIT) continue;
    command.addOption(
      new Option(
        `${CONFIG} <file>`,
        'the configuration file (default: the nearest raft-sim.config.ts)',
      ),
    );
    command.addOption(
      new Option(
        `${PATIENCE} <duration>`,
        'timeout for one step of the code under test (default 30s; 0s: none)',
      ).argParser(parseDuration),
    );
    if (WITHOUT_PEER.includes(command.name())) continue;
    command.addOption(
      new Option(
        `${PEER} <file>`,
        'the module that exports the peer to test; FILE#NAME for a named export',
      ),
    );
  }
  program.hook('preAction', (_, command) => prepare(command));
}

/** Fills in what only the configuration file says. Throws RaftSimError E_USAGE if the command cannot run what is under test. */
function prepare(command: Command): void {
  const name = command.name();
  if (name === INIT) return;
  setPatience((command.getOptionValue('patience') as number | undefined) ?? DEFAULT_PATIENCE_MS);
  const text = nameUnderTest() ?? 'the peer in the configuration file';
  const needsPure = !LAB.includes(name) && !WITHOUT_PEER.includes(name);
  // Files of the lab's own runs say themselves who opens them.
  if (subjectUnderTest().peer === null && needsPure && !isLabRunFile(command.args.at(-1) ?? '')) {
    throw usageError(`'${name}' needs a pure peer, but ${text} is a lab-style server`, {
      source: PEER,
      found: text,
      expected: `a pure peer (contract/peer.ts) for ${name}`,
      hint: `Lab-style servers run in the lab: ${commandLine('lab')}`,
    });
  }
  const config = configUnderTest();
  const folder = dirname(currentSetup().config?.path ?? '.');
  const isOpen = (option: string): boolean =>
    command.options.some((each) => each.attributeName() === option) &&
    command.getOptionValueSource(option) !== 'cli';
  for (const option of RULES) {
    if (config[option] !== undefined && isOpen(option))
      command.setOptionValue(option, config[option]);
  }
  if (config.reporters !== undefined && isOpen(REPORTER)) {
    command.setOptionValue(REPORTER, config.reporters);
  }
  for (const option of PATHS) {
    const path = config[option];
    if (path === undefined || !isOpen(option)) continue;
    command.setOptionValue(option, relative(process.cwd(), resolve(folder, path)) || '.');
  }
}

/** raft-sim reads no variables of its own; one that looks like its own is a mistake that must not pass in silence. */

const PREFIX = 'RAFT_SIM_';

/** Throws RaftSimError E_USAGE if a variable begins with `RAFT_SIM_`. */
export function checkEnvironment(environment: Readonly<Record<string, string | undefined>>): void {
  const name = Object.keys(environment)
    .sort((a, b) => (a < b ? -1 : 1))
    .find((each) => each.startsWith(PREFIX));
  if (name === undefined) return;
  throw new RaftSimError('E_USAGE', {
    message: `the variable ${name} is set, but raft-sim reads no ${PREFIX} variables`,
    source: 'environment',
    found: `the variable ${name}`,
    expected: `no variable that begins with ${PREFIX}`,
    hint: 'Unset it, and use an option instead; see --help.',
  });
}
