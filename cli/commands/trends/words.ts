/** What trends are called, and what is said of them, on a terminal and on a page alike. */
import type { FailureTrend, Sighting } from '../../../campaign/history/failures.ts';
import type { Trend } from '../../../campaign/history/trends.ts';
import type { Version } from '../../../campaign/history/versions.ts';
import { printable } from '../../../lib/errors.ts';
import { grouped, plural } from '../../terminal/format.ts';

/** `raft, scenario chaos, 3 to 5 servers` */
export function subjectWords({ peer, asked }: Trend): string {
  const { scenario, peersMin: min, peersMax: max, rules } = asked;
  const servers = min === max ? plural(min, 'server') : `${min} to ${max} servers`;
  const choice = rules === '{}' ? '' : `, rules ${rules}`;
  return `${peer}, scenario ${scenario}, ${servers}${choice}`;
}

/** The commit if it is known, otherwise the digest of the sources. */
export function versionName({ commit, code, raftSim }: Version): string {
  if (commit !== null) return commit.replace(/^([0-9a-f]{8})[0-9a-f]*/, '$1');
  return printable(code === null ? `raft-sim ${raftSim}` : `code ${code.slice(0, 8)}`);
}

/** What its runs have shown: `no violation in 3,204,112 runs of 4f2a91c0`. */
export function foundWords(version: Version): string {
  const { runs, violations } = version;
  const name = versionName(version);
  if (violations === 0) return `no violation in ${plural(runs, 'run')} of ${name}`;
  return `${plural(violations, 'violation')} in ${plural(runs, 'run')} of ${name}`;
}

/** `fewer than 1 run in 1,000,000 fails`: a little more than is known, never less. */
export function boundWords({ bound }: Version): string {
  if (bound > 0.1) return `fewer than ${Math.ceil(bound * 100)} % of runs fail`;
  return `fewer than 1 run in ${plain(1 / bound)} fails`;
}

/** Two digits, rounded down: `960,000`. */
function plain(value: number): string {
  const unit = 10 ** Math.max(0, Math.floor(Math.log10(value)) - 1);
  return grouped(Math.floor(value / unit) * unit);
}

/** `2026-12-20 (4f2a91c0)` */
export function sightingWords({ atMs, version }: Sighting): string {
  return `${dateWords(atMs)} (${versionName(version)})`;
}

export function dateWords(atMs: number): string {
  return new Date(atMs).toISOString().slice(0, 10);
}

export interface State {
  readonly name: 'still there' | 'not seen since' | 'mended';
  /** Why that may be said. */
  readonly reason: string;
}

/** Whether a failure has gone, as far as that can be known. */
export function stateOf({ gone, took }: FailureTrend): State {
  const often = `met once in ${plural(took, 'run')}`;
  if (gone === null) return { name: 'still there', reason: often };
  const { since, runs, luck, isMended } = gone;
  const away = `${plural(runs, 'run')} without it since ${versionName(since)}`;
  if (isMended) return { name: 'mended', reason: `${away}; before, ${often}` };
  const chance = Math.min(99, Math.ceil(luck * 100));
  return {
    name: 'not seen since',
    reason: `${away}; before, ${often}: ${chance} % that this is luck`,
  };
}

/** `950`, `12.3 k`, `4.56 M`: three digits. */
export function compact(value: number): string {
  const units = ['', ' k', ' M', ' G', ' T'];
  let rest = value;
  let unit = 0;
  for (; rest >= 999.5 && unit < units.length - 1; unit++) rest /= 1_000;
  const digits = unit === 0 || rest >= 99.95 ? 0 : rest >= 9.995 ? 1 : 2;
  return `${rest.toFixed(digits)}${units[unit]}`;
}
