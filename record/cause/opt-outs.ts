/**
 * Hosted code meets two faults that its author may rule out: power losses and silent servers. This repeats
 * a failing run without each, and names the way out only if the failure is then gone.
 */
import type { Peer } from '../../contract/peer.ts';
import type { ReportNote } from '../../lib/notes.ts';
import { signatureOf } from '../../sim/check/signature.ts';
import type { Violation } from '../../sim/check/violation.ts';
import { losesPower } from '../../sim/engine/settings.ts';
import { runToEnd } from '../../sim/run.ts';
import type { Decision } from '../../sim/schedule/decision.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import { conversionsOf } from '../../sim/to-decisions.ts';

const POWER_LOSS = {
  code: 'needs-power-loss',
  fault: 'a power loss, which drops or tears what was not synced',
  condition: 'your servers need only survive kills',
  option: "files: 'kill'",
};

const SILENCE = {
  code: 'needs-silence',
  fault: 'a server that is down and answers nothing, like a frozen machine',
  condition: 'yours always refuse connections instead',
  option: 'silentServers: false',
};

/** Returns a note for each of the two faults without which `schedule` would not end in `violation`. */
export function findOptOuts(peer: Peer, schedule: Schedule, violation: Violation): ReportNote[] {
  const { files, http } = peer.adapterTraits ?? {};
  if (files === undefined) return [];
  const { config, decisions } = schedule;
  const isSilent = http !== undefined && config.silentServers === true;
  const mayLosePower = decisions?.some(isPowerLoss) ?? losesPower(files, config);
  if (!isSilent && !mayLosePower) return [];
  const failsAlike = (run: Schedule): boolean => {
    const found = runToEnd(peer, run).violation;
    if (violation.kind === 'liveness') return found?.kind === 'liveness';
    return found !== null && signatureOf(found) === signatureOf(violation);
  };
  // Any change gives a timed run or a walk another course, on which an unrelated bug would vanish too.
  const candidates = decisions === undefined ? conversionsOf(peer, schedule).candidates : [];
  const run = candidates.find(failsAlike) ?? schedule;
  const notes: ReportNote[] = [];
  if ((run.decisions?.some(isPowerLoss) ?? mayLosePower) && !failsAlike(withKills(run)))
    notes.push(noteOn(POWER_LOSS, files.losesPower));
  if (isSilent && !failsAlike({ ...run, config: { ...run.config, silentServers: undefined } }))
    notes.push(noteOn(SILENCE, http.silentServers === true));
  return notes;
}

function isPowerLoss(decision: Decision): boolean {
  return decision.do === 'crash' && decision.power !== undefined;
}

function withKills(run: Schedule): Schedule {
  const decisions = run.decisions?.map((each) =>
    each.do === 'crash' ? { ...each, power: undefined } : each,
  );
  return { ...run, decisions, config: { ...run.config, fileCrashes: 'kill' } };
}

/** Unless the fault `isAllowed` by the peer, the run was stored before its user opted out. */
function noteOn(
  { code, fault, condition, option }: typeof SILENCE,
  isAllowed: boolean,
): ReportNote {
  const remedy = isAllowed
    ? `If ${condition}, pass \`${option}\` to hostRaft.`
    : `\`${option}\` rules that out, but a stored run keeps its faults, so delete its file.`;
  return { code, text: `This failure needs ${fault}. ${remedy}` };
}
