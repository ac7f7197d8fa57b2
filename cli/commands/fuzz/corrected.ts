/** Warns that stored results hold corrected false alarms, and runs their seeds again. */
import { repeatSetAside } from '../../../campaign/kinds/fuzz/corrected.ts';
import type { FuzzState } from '../../../campaign/kinds/fuzz/fuzz.ts';
import type { ResumableCampaign } from '../../../campaign/kinds/fuzz/journal.ts';
import { plural } from '../../output/format.ts';
import type { Terminal } from '../../output/terminal.ts';

type Stored = Pick<ResumableCampaign, 'scenario' | 'request' | 'state' | 'directory'>;

/** `repeated` names the work that is done again. */
export function printCorrected(
  terminal: Terminal,
  checks: readonly string[],
  repeated: string,
): void {
  terminal.err(
    `raft-sim: warning: a false alarm of ${checks.join(' and ')} was corrected after these results were stored. Repeating ${repeated}, so that the present outcome counts.`,
  );
}

/** Throws as `repeatSetAside` does. */
export function correctedState(terminal: Terminal, stored: Stored): Promise<FuzzState> {
  const { scenario, request, state, directory } = stored;
  const { setAside } = state;
  if (setAside !== undefined)
    printCorrected(terminal, setAside.checks, plural(setAside.seeds.length, 'failing run'));
  return repeatSetAside(scenario, request.spec, state, directory);
}

export async function correctResumed(
  terminal: Terminal,
  resumed: ResumableCampaign | null,
): Promise<ResumableCampaign | null> {
  return resumed && { ...resumed, state: await correctedState(terminal, resumed) };
}
