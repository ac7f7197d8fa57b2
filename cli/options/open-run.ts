/** Records the run that a command, an editor or an agent names. */
import { Command } from 'commander';
import { z } from 'zod';
import { configUnderTest, subjectUnderTest } from '../../project/config/under-test.ts';
import { Recording } from '../../record/recording.ts';
import type { Expectation } from '../../sim/schedule/file/schedule-file.ts';
import { plural } from '../terminal/format.ts';
import { labRunOf } from './lab-run.ts';
import { usage } from './parse.ts';
import { runOf, withTarget, type TargetFlags } from './target.ts';

export interface OpenedRun {
  readonly recording: Recording;
  /** The outcome that its file recorded, if there is one. */
  readonly expect: Expectation | null;
}

/** The run of a seed, of a schedule file, or of the lab. Throws RaftSimError. */
export async function openRun(
  command: string,
  target: string,
  flags: TargetFlags,
): Promise<OpenedRun> {
  const labRun = await labRunOf(command, target, flags);
  if (labRun !== null) return { recording: labRun.recording, expect: labRun.file.expect };
  if (subjectUnderTest().peer === null) {
    throw usage(command, target, 'a file that the lab has written, as the peer is in its style');
  }
  const { scenario, schedule, expect } = runOf(command, target, flags);
  return { recording: new Recording(scenario.peer, schedule), expect };
}

/** Whoever looks for a failure should know if this is not the run in which it was seen. */
export function warningsOf({ recording: { result }, expect }: OpenedRun): string[] {
  const skipped = result.inapplicable.length;
  const warnings =
    skipped === 0 ? [] : [`${plural(skipped, 'decision')} no longer applied: see replay.`];
  if (expect === null || expect.hash === result.hash) return warnings;
  return [
    ...warnings,
    `This is not the run that the file recorded (${expect.property ?? expect.verdict}, hash ${expect.hash}): the peer, the checks or the simulator has changed since.`,
  ];
}

/** Throws RaftSimError E_USAGE if an option asks for the cause or the violation of a run that has none. */
export function requireViolation(
  { violation }: Recording,
  {
    atCause = false,
    atViolation = false,
  }: { readonly atCause?: boolean; readonly atViolation?: boolean },
): void {
  if (violation !== null || !(atCause || atViolation)) return;
  const option = atCause ? '--at-cause' : '--at-violation';
  throw usage(option, 'a run that violates no property', 'one that does');
}

/** A run as JSON names it. */
export const NamedRun = z.object({
  run: z
    .union([z.string().min(1), z.int().nonnegative()])
    .describe('a seed, or the path of a schedule file'),
  scenario: z.string().optional().describe('the scenario of a seed'),
  strategy: z.string().optional().describe('the strategy that draws the run of a seed'),
  peers: z.int().optional().describe('the number of servers of a seed'),
  endToEnd: z.boolean().optional().describe('check only the promises of Raft'),
  without: z.array(z.string()).optional().describe('rules to leave out'),
  with: z.array(z.string()).optional().describe('rules to check that are off by default'),
});

/** Like {@link openRun}; each field means what the option of its name means. */
export function openNamedRun(command: string, named: z.infer<typeof NamedRun>): Promise<OpenedRun> {
  const args = (['scenario', 'strategy', 'peers', 'without', 'with'] as const).flatMap((name) =>
    [named[name] ?? []].flat().map((value) => `--${name}=${value}`),
  );
  const parser = withTarget(new Command());
  parser.parseOptions(named.endToEnd === true ? [...args, '--end-to-end'] : args);
  const { without, with: asked } = configUnderTest();
  const rules = { ...(without && { without }), ...(asked && { with: asked }) };
  return openRun(command, String(named.run), { ...rules, ...parser.opts<TargetFlags>() });
}
