/** What the options of `raft-sim fuzz` ask for: a new campaign, or an interrupted one. */
import { resolve } from 'node:path';
import {
  fuzzPart,
  MOST_FAILURES,
  type CampaignRequest,
} from '../../../campaign/journal/fuzz-part.ts';
import {
  findJournal,
  openJournal,
  openResult,
  type ResumableCampaign,
} from '../../../campaign/journal/resume.ts';
import { MAX_SEED } from '../../../campaign/engine/seeds.ts';
import type { Scenario } from '../../../scenarios/recipes/scenario.ts';
import { watchedBy } from '../../../scenarios/recipes/watched.ts';
import type { Strategy } from '../../../search/strategies/strategy.ts';
import type { FuzzOptions } from './fuzz.ts';
import { usage, type PeerRange, type SeedRange } from '../../options/parse.ts';
import { choiceOf, type RuleFlags } from '../../options/rules.ts';
import type { ReporterChoice } from '../../reporters/reporters.ts';
import { mostFailures, resultsOf, type ShardFlags } from '../../options/shard.ts';
import { goOnSince, type Since } from '../../options/since.ts';
import { ruleOptions } from '../../terminal/commands.ts';
import { pagesOf } from '../../report/page-code.ts';

const DEFAULT_TIME_MS = 60_000;

export interface FuzzFlags extends RuleFlags, ShardFlags {
  readonly seeds?: SeedRange;
  readonly time?: number;
  readonly peers: PeerRange;
  readonly jobs: number;
  readonly scenario: Scenario;
  readonly strategy?: Strategy;
  readonly failures: string;
  readonly report?: string;
  readonly code?: boolean;
  readonly maxFailures: number;
  readonly regressions?: string;
  /** Where the results are behind whose seeds it goes on. */
  readonly since?: string;
  /** The file of the journal; true: the one in the directory of failures. */
  readonly resume?: string | true;
  readonly strict?: true;
  readonly verbose?: true;
  readonly reporter?: readonly ReporterChoice[];
}

/** `isGiven` tells whether a flag was on the command line. Throws RaftSimError, for a campaign that cannot be resumed. */
export function fuzzOptionsOf(
  flags: FuzzFlags,
  isGiven: (name: keyof FuzzFlags) => boolean,
): FuzzOptions {
  const { jobs, regressions } = flags;
  const report = pagesOf(flags);
  const { reporter: reporters } = flags;
  const asked = { jobs, report, regressions, reporters, verbose: flags.verbose === true };
  if (flags.resume === undefined) {
    const scenario = watchedBy(flags.scenario, choiceOf(flags));
    const { since: history, shard } = flags;
    const isHistory = history !== undefined && shard === undefined && flags.results === undefined;
    const kept = isHistory ? { results: history } : flags;
    const results = resultsOf(kept, isGiven('failures') ? flags.failures : undefined);
    const { request, since } = requestSince(flags, isGiven, scenario, results);
    if (results === null) {
      return {
        ...asked,
        scenario,
        request,
        failures: flags.failures,
        isResult: false,
        resumed: null,
        since,
      };
    }
    // What is behind the seeds of a history is new, by whatever name.
    const isNew = since?.isKeptThere === true;
    const resumed = isNew ? null : openResult(results, fuzzPart, scenario, request);
    return { ...asked, scenario, request, failures: results, isResult: true, resumed, since };
  }
  if (flags.since !== undefined) {
    throw usage('--since', flags.since, 'nothing: with --resume, the campaign has its seeds');
  }
  const path = flags.resume === true ? findJournal(flags.failures) : flags.resume;
  const resumed = openJournal(path);
  checkContradictions(flags, isGiven, resumed, path);
  const { scenario, directory, isResult } = resumed;
  const request = resumedRequest(flags, resumed);
  return { ...asked, scenario, request, failures: directory, isResult, resumed, since: null };
}

/** The request, behind the seeds of a history if there is to be one. */
function requestSince(
  flags: FuzzFlags,
  isGiven: (name: keyof FuzzFlags) => boolean,
  scenario: Scenario,
  results: string | null,
): { readonly request: CampaignRequest; readonly since: Since | null } {
  const request = requestOf(flags, isGiven);
  if (flags.since === undefined) return { request, since: null };
  const since = goOnSince(flags.since, { scenario, spec: request.spec, results });
  const { firstSeed } = since;
  return { request: { ...request, spec: { ...request.spec, firstSeed } }, since };
}

function requestOf(flags: FuzzFlags, isGiven: (name: keyof FuzzFlags) => boolean): CampaignRequest {
  const { scenario, seeds, time, peers, strict, shard, since } = flags;
  const isAsked = isGiven('maxFailures');
  return {
    spec: {
      scenario: scenario.name,
      peersMin: peers.min,
      peersMax: peers.max,
      firstSeed: seeds?.first ?? 1n,
      lastSeed: seeds?.last ?? MAX_SEED,
      rules: choiceOf(flags),
      shard,
    },
    timeMs: time ?? (seeds?.last === undefined ? DEFAULT_TIME_MS : null),
    // A history goes on with known failures.
    maxFailures: since === undefined || isAsked ? mostFailures(flags, isAsked) : MOST_FAILURES,
    strict: strict === true,
  };
}

/** As it was asked for, but for what may be asked anew: more time from now on, and a stricter judgement. */
function resumedRequest(
  { time, strict }: FuzzFlags,
  { request, state }: ResumableCampaign,
): CampaignRequest {
  const timeMs = time === undefined ? request.timeMs : state.elapsedMs + time;
  return { ...request, timeMs, strict: request.strict || strict === true };
}

function checkContradictions(
  flags: FuzzFlags,
  isGiven: (name: keyof FuzzFlags) => boolean,
  { request, directory }: ResumableCampaign,
  path: string,
): void {
  const { spec, maxFailures } = request;
  const check = (name: keyof FuzzFlags, option: string, found: string, expected: string): void => {
    if (!isGiven(name) || found === expected) return;
    const hint =
      'A campaign resumes with its own options; only --jobs, --time and --strict may differ.';
    throw usage(option, found, `"${expected}", as in ${path}, or nothing`, hint);
  };
  check('scenario', '--scenario', flags.scenario.name, spec.scenario);
  check('peers', '--peers', range(flags.peers.min, flags.peers.max), peersOf(spec));
  check('seeds', '--seeds', seedsOf(flags.seeds), range(spec.firstSeed, spec.lastSeed));
  const asked = ruleOptions(choiceOf(flags));
  const before = ruleOptions(spec.rules ?? {});
  check('endToEnd', '--end-to-end', asked, before);
  check('without', '--without', asked, before);
  check('with', '--with', asked, before);
  check('maxFailures', '--max-failures', String(flags.maxFailures), String(maxFailures));
  check('failures', '--failures', resolve(flags.failures), resolve(directory));
}

function peersOf({ peersMin, peersMax }: CampaignRequest['spec']): string {
  return range(peersMin, peersMax);
}

function seedsOf(seeds: SeedRange | undefined): string {
  return range(seeds?.first ?? 1n, seeds?.last ?? MAX_SEED);
}

/** `3`, `3..7`, `1..` for all seeds from 1 on. */
function range(first: bigint | number, last: bigint | number): string {
  if (first === last) return String(first);
  return last === MAX_SEED ? `${first}..` : `${first}..${last}`;
}
