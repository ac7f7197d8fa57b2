/** Reports the stored results of campaigns that this engine cannot continue. */
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { MAX_SEED } from '../../../campaign/engine/seeds.ts';
import { failureFileName } from '../../../campaign/failures/failure.ts';
import { readLegacyCampaign, type LegacyCampaign } from '../../../campaign/kinds/fuzz/legacy.ts';
import { printable } from '../../../lib/errors.ts';
import { ENGINE_SEMANTICS } from '../../../sim/schedule/file/schedule-file.ts';
import { ExitCode } from '../../output/exit-codes.ts';
import { formatDuration, grouped, label, plural } from '../../output/format.ts';
import type { Terminal } from '../../output/terminal.ts';

interface StoredFlags {
  readonly verbose?: true;
  readonly report?: string;
  readonly reporter?: readonly unknown[];
}

/**
 * Prints each journal and changes no file. The exit code is never 0, because nothing was tested
 * with the current code. Throws what `readStoredCampaign` throws.
 */
export function reportStored(
  terminal: Terminal,
  paths: readonly string[],
  flags: StoredFlags,
): ExitCode {
  const campaigns = paths.map((path) => readLegacyCampaign(path));
  for (const campaign of campaigns) {
    printCampaign(terminal, campaign);
    if (flags.verbose === true) printCounters(terminal, campaign);
    terminal.out('');
  }
  if (flags.report !== undefined || flags.reporter !== undefined) {
    terminal.err('raft-sim: --report and --reporter are skipped: they need to repeat the runs.');
  }
  terminal.out(
    `The campaign cannot be continued: this version has engine semantics ${ENGINE_SEMANTICS}, so the same seeds`,
  );
  terminal.out(
    'give different runs. Nothing was run or changed. Start a new campaign, or finish this one',
  );
  terminal.out('with the version that started it.');
  if (campaigns.some(({ done }) => done.totals.violations + done.failures.length > 0)) {
    terminal.out(terminal.style('red', 'FAILED: the stored results contain a violation.'));
    return ExitCode.Violation;
  }
  terminal.out(terminal.style('yellow', 'INCOMPLETE: no violation in the stored results.'));
  return campaigns.some(({ done }) => done.totals.limits > 0) ? ExitCode.Limit : ExitCode.Untested;
}

function printCampaign(terminal: Terminal, campaign: LegacyCampaign): void {
  const { path, engine, peer, request, ended, done } = campaign;
  const { scenario, peersMin, peersMax, firstSeed, lastSeed, shard } = request;
  const { totals } = done;
  const row = (name: string, text: string): void =>
    terminal.out(label(name) + printable(text, 2_000));
  const servers =
    peersMin === peersMax ? plural(peersMin, 'server') : `${peersMin}..${peersMax} servers`;
  const seeds = `${firstSeed}..${lastSeed === MAX_SEED ? '' : lastSeed}`;
  const first = done.lastSeed - BigInt(totals.runs) + 1n;
  terminal.out(`Stored results of ${printable(path)}`);
  row('Engine', `${engine.name} ${engine.version}, engine semantics ${engine.semantics}`);
  row('Campaign', `scenario ${scenario}, peer ${peer.name}, ${servers}, seeds ${seeds}`);
  if (shard !== undefined) row('Shard', `${shard.index} of ${shard.count}`);
  row(
    'Done',
    `seeds ${first}..${done.lastSeed} in ${formatDuration(done.elapsedMs)}${ended ? '' : ', then interrupted'}`,
  );
  row(
    'Runs',
    `${plural(totals.runs, 'run')}, ${plural(totals.violations, 'violation')}, ${grouped(totals.limits)} cut short, ${grouped(totals.repeats)} repeated`,
  );
  row(
    'Simulated',
    `${formatDuration(totals.simulatedUs / 1_000)} of cluster time, ${plural(totals.events, 'event')}`,
  );
  row('Commands', `${grouped(totals.committed)} committed, ${grouped(totals.answered)} answered`);
  row(
    'Recovery',
    `${grouped(totals.recovered)} of ${grouped(totals.judged)} recovered, ${grouped(totals.legitimatelyStuck)} legitimately stuck`,
  );
  row('Hash', done.digest.slice(0, 16));
  for (const { seed, property, kind, hash } of done.failures) {
    const file = join(dirname(path), failureFileName(property, hash));
    row('Failure', `${property} (${kind}), seed ${seed}`);
    row('', existsSync(file) ? file : `${file} is missing`);
  }
  if (done.furtherFailures > 0) row('', `and ${plural(done.furtherFailures, 'more failing run')}`);
  for (const { seed, message } of done.limits) row('Limit', `seed ${seed}: ${message}`);
}

function printCounters(terminal: Terminal, { done }: LegacyCampaign): void {
  const { tally, evaluations } = done.totals;
  const faults = Object.entries(tally.faults);
  const tables: Record<string, [string, number][]> = {
    'Faults attempted': faults.map(([name, { attempted }]) => [name, attempted]),
    'Faults applied': faults.map(([name, { applied }]) => [name, applied]),
    Situations: Object.entries(tally.situations),
    'Coverage cells': tally.cells,
    'Invariant checks': Object.entries(evaluations),
  };
  for (const [title, rows] of Object.entries(tables)) {
    terminal.out(title);
    for (const [name, count] of rows)
      terminal.out(`${grouped(count).padStart(13)}  ${printable(name)}`);
  }
}
