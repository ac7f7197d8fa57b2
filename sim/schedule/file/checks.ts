/** Checks the constraints between fields of a schedule file, which its schema cannot express. */
import type { PeerRequest } from '../../../contract/index.ts';
import type { Decision } from '../decision.ts';
import { rulesProblem } from '../../check/invariants/rules.ts';
import { describeValue, RaftSimError } from '../../../lib/errors.ts';
import { bootstrapProblem, membersProblem } from '../bootstrap.ts';
import { lostProblem } from '../lost-for-good.ts';
import { formatPath } from './checked-json.ts';
import { fieldOf } from './errors.ts';
import type { RawScheduleFile } from './schema.ts';

type Config = RawScheduleFile['config'];
type RawFault = RawScheduleFile['faults'][number];

/** Throws RaftSimError E_SCHEMA at the first inconsistent field. `source` names the file. */
export function checkConsistency(file: RawScheduleFile, source: string): void {
  const check = checkIn(source);
  checkConfig(file.config, check);
  checkRules(file, source, check);
  file.faults.forEach((fault, i) => checkFault(fault, i, file.config.peers, check));
  if (file.decisions !== null) checkDecisions(file, file.decisions, check);
  if (file.expect !== null) checkExpectation(file.expect, file.config.peers, check);
}

type Check = (ok: boolean, path: readonly PropertyKey[], value: unknown, expected: string) => void;

function checkIn(source: string): Check {
  return (ok, path, value, expected) => {
    if (ok) return;
    const found = describeValue(value);
    throw new RaftSimError('E_SCHEMA', { source, path: formatPath(path), found, expected });
  };
}

/** Checks only the recorded outcome of a run with `peers` servers. */
export function checkOutcome(
  expect: NonNullable<RawScheduleFile['expect']>,
  peers: number,
  source: string,
): void {
  checkExpectation(expect, peers, checkIn(source));
}

/** The ranges of a configuration. Each has the fields `NAMEMinUs` and `NAMEMaxUs` in its part. */
const RANGES = [
  ['raft', 'electionTimeout'],
  ['network', 'latency'],
  ['disk', 'write'],
  ['service', 'apply'],
  ['clients', 'think'],
] as const;

function checkConfig(config: Config, check: Check): void {
  for (const [part, name] of RANGES) {
    const [low, high] = [`${name}MinUs`, `${name}MaxUs`];
    const [min, max] = [Number(fieldOf(config[part], low)), Number(fieldOf(config[part], high))];
    check(min <= max, ['config', part, high], max, `${min} or more, which is ${low}`);
  }
  const rates = config.clocks.ratePpm;
  check(
    rates.length <= config.peers,
    ['config', 'clocks', 'ratePpm'],
    rates,
    `at most ${config.peers} rates, one for each server`,
  );
  const first = bootstrapProblem(config);
  if (first !== null) {
    check(false, ['config', 'bootstrap', ...first.path], first.found, first.expected);
  }
  const lost = lostProblem(config);
  if (lost !== null) {
    const path = ['config', 'lostForGood', ...(lost.at < 0 ? [] : [lost.at])];
    const found = lost.at < 0 ? config.lostForGood : config.lostForGood?.[lost.at];
    check(false, path, found, lost.expected);
  }
  const names = new Set<string>();
  config.adversaries.forEach(({ name }, i) => {
    check(!names.has(name), ['config', 'adversaries', i, 'name'], name, 'each adversary once');
    names.add(name);
  });
}

/** Throws RaftSimError E_SCHEMA if a check is unknown or this format version cannot name checks. */
function checkRules(
  { formatVersion, config }: RawScheduleFile,
  source: string,
  check: Check,
): void {
  for (const list of ['without', 'with'] as const) {
    const expected = `nothing, as version ${formatVersion} does not name rules`;
    check(
      formatVersion > 2 || config[list] === undefined,
      ['config', list],
      config[list],
      expected,
    );
  }
  const problem = rulesProblem(config);
  if (problem === null) return;
  throw new RaftSimError('E_SCHEMA', { source, ...problem, path: `config.${problem.path}` });
}

function checkFault(fault: RawFault, i: number, peers: number, check: Check): void {
  const server = `an integer from 1 to ${peers}`;
  if (fault.kind === 'reconfigure') {
    const problem = bootstrapProblem({ peers, bootstrap: fault });
    if (problem === null) return;
    const { path, found, expected } = problem;
    check(false, ['faults', i, ...path], found, expected);
    return;
  }
  if (!('links' in fault)) {
    check(fault.node <= peers, ['faults', i, 'node'], fault.node, server);
    return;
  }
  const most = peers * (peers - 1);
  const { links } = fault;
  check(
    links.length <= most,
    ['faults', i, 'links'],
    links,
    `at most ${most} links among ${peers} servers`,
  );
  links.forEach(([from, to], j) => {
    check(from <= peers, ['faults', i, 'links', j, 0], from, server);
    check(to <= peers, ['faults', i, 'links', j, 1], to, server);
    check(
      from !== to,
      ['faults', i, 'links', j],
      `n${from} to n${to}`,
      'a link between two servers',
    );
  });
}

/** Decisions replace all generated events, so faults, adversaries and clients must be off. */
function checkDecisions(
  { formatVersion, config, faults }: RawScheduleFile,
  decisions: readonly Decision[],
  check: Check,
): void {
  const { peers, clients, adversaries } = config;
  const withDecisions = 'in a file with decisions';
  check(formatVersion > 1, ['decisions'], decisions, 'nothing, as version 1 has no decisions');
  check(faults.length === 0, ['faults'], faults, `an empty list ${withDecisions}`);
  check(adversaries.length === 0, ['config', 'adversaries'], adversaries, `none ${withDecisions}`);
  check(clients.count === 0, ['config', 'clients', 'count'], clients.count, `0 ${withDecisions}`);
  const server = `an integer from 1 to ${peers}`;
  decisions.forEach((decision, i) => {
    if (decision.do !== 'deliver') {
      const { node } = decision;
      check(node <= peers, ['decisions', i, 'node'], node, server);
      if (decision.do === 'ask') checkRequest(decision.request, i, peers, check);
      if (decision.do !== 'disconnect') return;
      const { other } = decision;
      check(other <= peers, ['decisions', i, 'other'], other, server);
      check(other !== node, ['decisions', i, 'other'], other, 'a server other than the first');
      return;
    }
    const { from, to } = decision;
    check(from <= peers, ['decisions', i, 'from'], from, server);
    check(to <= peers, ['decisions', i, 'to'], to, server);
    check(from !== to, ['decisions', i, 'to'], to, 'a server other than the sender');
  });
}

function checkRequest(request: PeerRequest, i: number, peers: number, check: Check): void {
  const at = ['decisions', i, 'request'] as const;
  if (request.type === 'transfer') {
    check(request.to <= peers, [...at, 'to'], request.to, `an integer from 1 to ${peers}`);
  } else if (request.type === 'reconfigure') {
    const problem = membersProblem(peers, request);
    if (problem !== null) check(false, [...at, ...problem.path], problem.found, problem.expected);
  }
}

function checkExpectation(
  expect: NonNullable<RawScheduleFile['expect']>,
  peers: number,
  check: Check,
): void {
  const violated = expect.verdict === 'violation';
  check(
    (expect.property !== null) === violated,
    ['expect', 'property'],
    expect.property,
    violated ? 'the name of the violated property' : 'null, as nothing was violated',
  );
  check(
    (expect.kind !== null) === violated,
    ['expect', 'kind'],
    expect.kind,
    violated ? 'the kind of the violated property' : 'null, as nothing was violated',
  );
  check(
    expect.peer === null || expect.peer <= peers,
    ['expect', 'peer'],
    expect.peer,
    `an integer from 1 to ${peers}`,
  );
  let last = 0;
  expect.checkpoints.forEach(([position], i) => {
    check(
      position > last && position <= expect.position,
      ['expect', 'checkpoints', i, 0],
      position,
      `a position after ${last}, up to ${expect.position}`,
    );
    last = position;
  });
}
