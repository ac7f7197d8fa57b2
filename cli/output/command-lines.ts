/** The command lines that lead to a run elsewhere. In the page `{at}` stands for the position looked at. */
import { currentSetup, nameUnderTest } from '../../project/config/under-test.ts';
import type { RunData } from '../../explorer/data/run-data.ts';
import type { RuleChoice, SimulationConfig } from '../../sim/schedule/config.ts';
import { invocation, shellQuote } from './format.ts';

/** A line that runs this program, with the user's own peer and configuration file if this one was given them. */
export function commandLine(words: string): string {
  const { config, isConfigNamed } = currentSetup();
  const peer = nameUnderTest();
  const options = [
    ...(config !== null && isConfigNamed ? [` --config ${shellQuote(config.path)}`] : []),
    ...(peer === null ? [] : [` --peer ${shellQuote(peer)}`]),
  ];
  return `${invocation()} ${words}${options.join('')}`;
}

/** A run as the command line names it: `42 --scenario chaos --peers 5`, or the path of a file. */
export function seedTarget(seed: bigint, scenario: string, config: SimulationConfig): string {
  return `${seed} --scenario ${scenario} --peers ${config.peers}${ruleOptions(config)}`;
}

/** Which rules watch, as options, each with a space before it. */
export function ruleOptions({ checks, without = [], with: asked = [] }: RuleChoice): string {
  return [
    ...(checks === undefined ? [] : ['--end-to-end']),
    ...without.map((name) => `--without ${shellQuote(name)}`),
    ...asked.map((name) => `--with ${shellQuote(name)}`),
  ]
    .map((option) => ` ${option}`)
    .join('');
}

export function fileTarget(path: string): string {
  return shellQuote(path);
}

/** For the page of a run: `target` as above. `lenient`: decisions that cannot be carried out are passed over. */
export function commandsOfRun(target: string, lenient = false): RunData['commands'] {
  const replay = `replay ${target}${lenient ? ' --lenient' : ''}`;
  return [
    { label: 'Step', text: commandLine(`step ${target} --at {at}`) },
    { label: 'Inspect', text: commandLine(`${replay} --inspect-at {at}`) },
    { label: 'Replay', text: commandLine(replay) },
  ];
}
