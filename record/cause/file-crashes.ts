/** Finds what the crashes of a failing run did to the files of a class, and which of them matters. */
import type { PeerId, SourceLocation } from '../../contract/peer.ts';
import { recoveryTruth } from '../../sim/check/invariants/recovery.ts';
import { signatureOf } from '../../sim/check/signature.ts';
import { runSchedule } from '../../sim/run.ts';
import type { Decision } from '../../sim/schedule/decision.ts';
import { toDecisions } from '../../sim/to-decisions.ts';
import type { Recording } from '../recording.ts';
import type { Misstep } from './deviations.ts';
import type { Side } from './references.ts';

/** The last file calls of one server, as plain data. */
export interface FileCrashes {
  /** `power loss` if the run no longer fails in the same way when all its crashes are kills. */
  readonly needs: 'kill' | 'power loss';
  readonly node: PeerId;
  /** Oldest first. */
  readonly crashes: readonly {
    readonly event: number;
    readonly kind: 'kill' | 'power loss';
    /** The calls before it. `fate` says what the crash did to one, such as `lost`. */
    readonly calls: readonly {
      readonly text: string;
      readonly fate?: string;
      readonly place?: SourceLocation;
    }[];
  }[];
}

export interface FileFindings {
  readonly files: FileCrashes;
  /** The call to look at, if the files explain the violation. */
  readonly culprit?: { readonly side: Side; readonly stacks: SourceLocation[][] };
}

interface Crash {
  readonly event: number;
  readonly node: PeerId;
  readonly isPower: boolean;
}

const MAX_CRASHES = 3;
const MAX_CALLS = 5;
/** Each takes a run. */
const MAX_EXPERIMENTS = 8;

/** Returns null unless the peer has files and a crash has to do with the violation. */
export function findFileCrashes(
  recording: Recording,
  misstep: Misstep | null,
): FileFindings | null {
  const { peer, events, canResume } = recording;
  const violation = recording.violation!;
  if (peer.adapterTraits?.files === undefined || !canResume) return null;
  const all = events.flatMap(({ number: event, crashes }) =>
    crashes.map(({ node, survival }) => ({ event, node, isPower: survival.power !== undefined })),
  );
  const isAtStart =
    violation.property === recoveryTruth.name || violation.facts['during'] === 'init';
  const suspects = all.filter(({ node }) => !isAtStart || node === violation.peer);
  const needed = findPowerLoss(recording, all, suspects);
  const last = needed ?? suspects.findLast(({ node }) => node === violation.peer);
  if (last === undefined) return null;
  const { node } = last;
  const own = all.filter((each) => each.node === node);
  // A crash before the first change of the files leaves no record.
  const records = recording.worldAt(own.at(-1)!.event + 1).nodes[node]!.disk.files?.crashes() ?? [];
  const crashes = records.map((calls, at) => ({ ...own.at(at - records.length)!, calls }));
  const crucial = crashes.find(({ event }) => event === last.event);
  const harmful = crashes.filter(({ calls }) => calls.some(({ harm }) => harm > 0));
  if (crucial === undefined || (!isAtStart && harmful.length === 0)) return null;
  const listed = [...new Set([crucial, crashes.at(-1)!, ...harmful.toReversed()])]
    .slice(0, MAX_CRASHES)
    .sort((a, b) => a.event - b.event);
  const worst = crucial.calls.reduce(
    (one, other) => (other.harm > (one?.harm ?? 0) ? other : one),
    crucial.calls.find(({ harm }) => harm > 0),
  );
  const files: FileCrashes = {
    needs: needed === undefined ? 'kill' : 'power loss',
    node,
    crashes: listed.map(({ event, isPower, calls }) => ({
      event,
      kind: isPower ? 'power loss' : 'kill',
      calls: calls
        .filter((call, at) => call === worst || at >= calls.length - MAX_CALLS)
        .map(({ text, fate, stacks }) => {
          const place = stacks()[0]?.[0];
          return { text, ...(fate && { fate }), ...(place && { place }) };
        }),
    })),
  };
  // Without its log, a server that has lost entries is noticed only by their absence.
  const mayBeLoss = needed !== undefined || peer.storage === 'hidden';
  const explains =
    isAtStart || misstep?.rule === recoveryTruth.name || (misstep === null && mayBeLoss);
  if (worst === undefined || !explains) return { files };
  const text = `n${node} ${crucial.isPower ? 'lost power' : 'was killed'}, and "${worst.text}" was ${worst.fate}`;
  const side: Side = { event: crucial.event, node, kind: 'lost-file-call', text };
  return { files, culprit: { side, stacks: worst.stacks() } };
}

/** Returns the latest of `suspects` that must be a power loss, unless kills are enough. */
function findPowerLoss(
  { peer, schedule, violation }: Recording,
  all: readonly Crash[],
  suspects: readonly Crash[],
): Crash | undefined {
  const losses = suspects.filter(({ isPower }) => isPower).slice(-MAX_EXPERIMENTS);
  if (losses.length === 0) return undefined;
  const base = schedule.decisions === undefined ? toDecisions(peer, schedule).schedule : schedule;
  // A decision that does not apply has no event, so the crashes are matched by their outcomes.
  const failsWithKills = (isMeant: (decision: Decision, nth: number) => boolean): boolean => {
    let nth = 0;
    const decisions = base.decisions!.map((each) =>
      each.do === 'crash' && each.power !== undefined && isMeant(each, nth++)
        ? { ...each, power: undefined }
        : each,
    );
    const found = runSchedule(peer, { ...base, decisions }).violation;
    return found !== null && signatureOf(found) === signatureOf(violation!);
  };
  if (failsWithKills(() => true)) return undefined;
  const order = all.filter(({ isPower }) => isPower);
  const isNeeded = (crash: Crash): boolean =>
    losses.length === 1 || !failsWithKills((_, nth) => order[nth] === crash);
  return losses.findLast(isNeeded) ?? losses.at(-1);
}

/** Returns the lines of a report that list the calls. */
export function printFileCalls({ crashes }: FileCrashes): string[] {
  return crashes.flatMap(({ event, kind, calls }) => [
    ...calls.map(({ text, fate, place }) => {
      const at =
        place === undefined ? '' : `, at ${place.file.replace(/^.*[/\\]/, '')}:${place.line}`;
      return fate === undefined ? `  ${text}${at}` : `> ${text}${at}: ${fate}`;
    }),
    `  -- #${event}: ${kind}`,
  ]);
}
