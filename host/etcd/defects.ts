/**
 * Recognises the known defects of etcd/raft in a failing run, by their mechanisms. One defect may
 * violate many checks, and two may violate the same, so the symptom cannot tell a known failure from
 * a new one. This changes no verdict. examples/etcd has a schedule for each.
 */
import type { Configuration, PeerId, PeerView } from '../../contract/index.ts';
import type { Side } from '../../record/cause/references.ts';
import { takesOffice, type Recogniser, type ServerStep } from '../../record/cause/steps.ts';
import { electorateOf, isQuorum, isSameConfiguration } from '../../sim/check/quorum.ts';
import { blame, effectsOf, Evidence, logged } from '../hashicorp/evidence.ts';
import type { EtcdMessage } from './messages.ts';
import { freshReads, linearizability } from '../../sim/check/invariants/clients.ts';
import { effectOrdering } from '../../sim/check/invariants/durability.ts';
import {
  configurationTruth,
  oneChangeAtATime,
  snapshotConfiguration,
} from '../../sim/check/invariants/membership.ts';
import { readQuorum } from '../../sim/check/invariants/reads.ts';
import { requestsWithoutFaults } from '../../sim/check/liveness/without-faults.ts';
import type { Property } from '../../sim/check/violation.ts';

type Found = Side | undefined;

/** Each defect with the first and the last minor version that has it. The first that applies is the cause. */
const DEFECTS: Readonly<Record<string, readonly [number, number, (run: Evidence) => Found]>> = {
  'vote-request-before-write': [6, Infinity, voteRequestBeforeWrite],
  'zero-message-size': [6, Infinity, zeroMessageSize],
  'pre-vote-in-term-zero': [4, Infinity, preVoteInTermZero],
  'campaign-during-snapshot': [4, 4, campaignDuringSnapshot],
  'auto-leave-by-removed-leader': [4, 5, autoLeaveByRemovedLeader],
  'auto-leave-twice': [4, 4, autoLeaveTwice],
  'snapshot-overtakes-change': [4, Infinity, snapshotOvertakesChange],
  'campaign-with-pending-change': [4, 4, campaignWithPendingChange],
  'lost-commit-index': [4, Infinity, lostCommitIndex],
  'removed-leader-stale-read': [4, Infinity, removedLeaderStaleRead],
  'sole-voter-stale-read': [6, Infinity, soleVoterStaleRead],
  'repeated-read-index': [4, 6, repeatedReadIndex],
  'read-lost-in-removal': [4, Infinity, readLostInRemoval],
  'dropped-change-stays-pending': [4, Infinity, droppedChangeStaysPending],
  'commit-index-ignored': [6, Infinity, commitIndexIgnored],
  'auto-leave-not-sent': [4, 5, autoLeaveNotSent],
  'auto-leave-over-quota': [4, 4, autoLeaveOverQuota],
  'outgoing-voter-ignores-snapshot': [4, 4, outgoingVoterIgnoresSnapshot],
  'silent-node-with-newer-term': [4, Infinity, silentNodeWithNewerTerm],
  'removed-node-disrupts': [4, Infinity, removedNodeDisrupts],
};

/** Returns the recogniser for version 3.`minor`, in which another version's defect is a regression. */
export function recogniserFor(minor: number, config: Evidence['config'] = {}): Recogniser {
  return (steps) => {
    const run = new Evidence(steps, config);
    for (const [name, [first, last, find]] of Object.entries(DEFECTS)) {
      const side = find(run);
      if (side === undefined || !run.mayHaveCaused(side)) continue;
      return {
        ...side,
        defect: name,
        rule: `etcd/raft: ${name}`,
        isRegression: minor < first || minor > last,
      };
    }
    return null;
  };
}

function received(step: ServerStep, type: string): EtcdMessage | undefined {
  const message = step.arrived?.message as EtcdMessage | undefined;
  return message?.type === type ? message : undefined;
}

function votes(id: PeerId, { configuration }: PeerView): boolean {
  return electorateOf(configuration!).includes(id);
}

function hasOneVoter({ configuration }: PeerView): boolean {
  return configuration!.voters.length === 1 && configuration!.outgoing.length === 0;
}

/** The step in which the check failed, if the library panicked in it for this reason. */
function panicked({ steps, violation }: Evidence, reason: RegExp): ServerStep | undefined {
  const isMatch = violation.code === 'threw' && reason.test(String(violation.facts['error']));
  return isMatch ? steps.at(steps.recording.violationAt) : undefined;
}

function voteRequestBeforeWrite(run: Evidence): Found {
  const { facts, peer } = run.violation;
  if (!run.violates(effectOrdering) || facts['message'] !== 'MsgVote') return undefined;
  if (run.option('asyncStorageWrites') !== true || run.option('holdVoteRequests')) return undefined;
  return blame(
    run.steps.of(peer).at(-1),
    ['role'],
    'asked for votes before its term and its vote were stored',
  );
}

function zeroMessageSize(run: Evidence): Found {
  // The adapter sets a size of 0 for one entry per message, unless the user's `config` has its own.
  const { maxEntriesPerMessage } = run.steps.recording.schedule.config.raft;
  const { MaxSizePerMsg: size = maxEntriesPerMessage - 1 } = run.config;
  const { MaxCommittedSizePerReady: limit = run.option('maxCommittedSizePerReady') } = run.config;
  if (size !== 0 || limit !== 0) return undefined;
  return blame(
    panicked(run, /applying entry size \(0-0\)/),
    ['handle'],
    'took a MaxSizePerMsg of 0 as its limit for applying entries',
  );
}

function preVoteInTermZero(run: Evidence): Found {
  const step = panicked(run, /term should be set when sending MsgPreVoteResp/);
  if (step?.before.term !== 0 || step.before.log.lastIndex === 0) return undefined;
  return blame(step, ['handle'], 'rejected a pre-vote in term 0, having stored only entries');
}

function campaignDuringSnapshot(run: Evidence): Found {
  return blame(
    panicked(run, /error getting unapplied entries .*compaction/),
    ['handle'],
    'campaigned before it had stored a snapshot',
  );
}

function autoLeaveByRemovedLeader(run: Evidence): Found {
  const step = panicked(run, /nil pointer/);
  if (!/\bprogress\.go:/.test(run.violation.place ?? '')) return undefined;
  if (run.option('autoLeave') !== true || step?.before.role !== 'leader') return undefined;
  if (votes(step.node, step.before)) return undefined;
  return blame(step, ['handle'], 'left a joint configuration in which it is no member');
}

function autoLeaveTwice(run: Evidence): Found {
  const isPanic = panicked(run, /can't leave a non-joint config/) !== undefined;
  if (!isPanic && !run.violates(oneChangeAtATime)) return undefined;
  const leavesAgain = ({ node, number }: ServerStep, index: number, context: unknown): boolean =>
    ['', 'CAA='].includes((context as { protobuf?: string } | undefined)?.protobuf ?? 'none') &&
    run.steps.configurationAt(node, number + 1, index - 1)?.outgoing.length === 0;
  const step = run.steps.all.find((each) =>
    effectsOf(each, 'appendEntries').some(({ after, entries }) =>
      entries.some(
        (entry, at) => entry.kind === 'config' && leavesAgain(each, after + 1 + at, entry.context),
      ),
    ),
  );
  const isAutomatic = run.steps.all.some((each) => logged(each, /initiating automatic transition/));
  return blame(
    isAutomatic ? step : undefined,
    ['log'],
    'appended a second entry to leave one joint configuration',
  );
}

function snapshotOvertakesChange(run: Evidence): Found {
  const isWrong = run.violates(configurationTruth, snapshotConfiguration);
  const overtaken = /snapshot has overtaken/;
  const earlier = run.lastLife(run.violation.peer).findLast((each) => logged(each, overtaken));
  return blame(
    panicked(run, overtaken) ?? (isWrong ? earlier : undefined),
    ['handle'],
    'applied a change to the configuration of a later snapshot',
  );
}

/** The election at which the check failed, and the step in which that campaign began. */
function failedElection(run: Evidence): readonly [won: ServerStep, began: ServerStep] | [] {
  const won = run.steps.at(run.steps.recording.violationAt);
  if (won === undefined || !takesOffice(won)) return [];
  const began = run
    .past(won)
    .findLast(({ before }) => before.role === 'follower' && before.preCandidate !== true);
  return [won, began ?? won];
}

/** Whether the server of `step` used the configuration at `index` of its log before that step. */
function usedConfigurationAt(run: Evidence, step: ServerStep, index: number): boolean {
  const logs: Configuration | null = run.steps.configurationAt(step.node, step.number, index);
  return logs === null || isSameConfiguration(logs, step.before.configuration!);
}

function campaignWithPendingChange(run: Evidence): Found {
  const [won, began] = failedElection(run);
  if (won === undefined || began === undefined) return undefined;
  // A candidate learns of no commit, so what it applies was committed before it campaigned.
  const applies = run.steps
    .of(won.node, began.number, won.number - 1)
    .some((each) => logged(each, /^call ApplyConfChange/));
  if (!applies && usedConfigurationAt(run, won, won.before.commitIndex)) return undefined;
  return blame(began, ['role'], 'campaigned before it had applied a committed change');
}

function lostCommitIndex(run: Evidence): Found {
  const [won] = failedElection(run);
  if (won === undefined || run.option('writes') === 'term-first') return undefined;
  const { log, commitIndex } = won.before;
  let changes = 0;
  for (let index = commitIndex + 1; index <= log.lastIndex; index++) {
    if (log.entryAt(index)?.kind === 'config') changes++;
  }
  const hasLost = run.steps
    .of(won.node, 0, won.number - 1)
    .some(({ after }) => after.commitIndex > commitIndex);
  if (changes < 2 || !hasLost) return undefined;
  return blame(
    won,
    ['role'],
    `was elected ${changes} configuration changes behind its log, after a crash had lost its commit index`,
  );
}

/** The context of the read that a step passed to the library, if any. */
function readContext(step: ServerStep): string | undefined {
  return received(step, 'MsgReadIndex')?.context ?? logged(step, /^call ReadIndex\("(.*)"\)/)?.[1];
}

/** The steps in which leaders took the reads that the violation names. */
function readsAtLeaders(run: Evidence, ...checks: readonly Property[]): readonly ServerStep[] {
  if (!run.violates(...checks)) return [];
  const { request, operations = [] } = run.violation.facts as {
    request?: string;
    operations?: readonly { request: string }[];
  };
  const ids = [request, ...operations.map((each) => each.request)];
  return run.steps.all.filter(
    (step) => step.before.role === 'leader' && ids.includes(readContext(step)?.split('#')[0] ?? ''),
  );
}

const STALE_READ = [freshReads, readQuorum, linearizability];

function removedLeaderStaleRead(run: Evidence): Found {
  return blame(
    readsAtLeaders(run, ...STALE_READ).findLast(
      ({ node, before }) => hasOneVoter(before) && !votes(node, before),
    ),
    ['handle'],
    'allowed a read without a quorum because there is one voter, although that is another server',
  );
}

function soleVoterStaleRead(run: Evidence): Found {
  const step = readsAtLeaders(run, ...STALE_READ).findLast(
    ({ node, number, before }) =>
      hasOneVoter(before) &&
      run.steps.of(node, 0, number).some(({ after }) => after.commitIndex > before.commitIndex),
  );
  return blame(
    step,
    ['handle'],
    'allowed a read as the sole voter, at an index that a crash had lowered',
  );
}

function repeatedReadIndex(run: Evidence): Found {
  for (const stale of readsAtLeaders(run, ...STALE_READ)) {
    const term = run.past({ node: stale.node, number: Infinity });
    const reads = term.filter(
      (each) => each.before.term === stale.before.term && readContext(each),
    );
    // The old context is queued behind the stale read, and an old response to it arrives later.
    const again = reads.find(
      (each) =>
        each.number > stale.number &&
        term.some(
          (reply) =>
            reply.number > each.number &&
            received(reply, 'MsgHeartbeatResp')?.context === readContext(each) &&
            reply.arrived!.sentIn < each.number,
        ),
    );
    if (again === undefined) continue;
    return blame(
      again,
      ['handle'],
      'queued a read context again, which an old response then confirmed',
    );
  }
  return undefined;
}

function readLostInRemoval(run: Evidence): Found {
  const read = readsAtLeaders(run, requestsWithoutFaults).at(-1);
  if (run.violation.code !== 'lost' || read === undefined || hasOneVoter(read.before))
    return undefined;
  const heard = new Set([read.node]);
  const removal = run.steps.of(read.node, read.number).find((step) => {
    if (received(step, 'MsgHeartbeatResp') !== undefined) heard.add(step.arrived!.from);
    const [had, has] = [step.before, step.after].map(({ configuration }) =>
      isQuorum(configuration!, (id) => heard.has(id)),
    );
    return step.after.term === read.before.term && (hasOneVoter(step.after) || (has && !had));
  });
  return blame(
    removal,
    ['handle'],
    'removed a voter, and did not answer a read that no longer needed its reply',
  );
}

function droppedChangeStaysPending(run: Evidence): Found {
  if (!run.violates(requestsWithoutFaults) || run.violation.code !== 'refused') return undefined;
  const pending = /possible unapplied conf change at index ([0-9]+)/;
  const own = run.lastLife(run.violation.peer);
  const refusal = own.findLast((each) => logged(each, /^call ProposeConfChange/));
  const index = Number(refusal && logged(refusal, pending)?.[1]);
  if (refusal === undefined || !(index > refusal.before.log.lastIndex)) return undefined;
  return blame(
    own.findLast((each) => logged(each, /would exceed uncommitted entry size limit/)),
    ['handle'],
    'dropped a change that exceeded its quota, and still counted it as pending',
  );
}

function commitIndexIgnored(run: Evidence): Found {
  if (run.violation.code !== 'not-announced') return undefined;
  const step = run.steps
    .of(run.violation.facts['follower'] as PeerId)
    .findLast((each) => received(each, 'MsgApp'));
  if (step === undefined) return undefined;
  const { index = 0, commit = 0 } = received(step, 'MsgApp')!;
  const { commitIndex } = run.steps.finalView(step.node) ?? step.after;
  if (index >= commitIndex || commit <= commitIndex) return undefined;
  return blame(step, ['handle'], 'ignored the commit index of an append that began below its own');
}

function autoLeaveNotSent(run: Evidence): Found {
  if (run.violation.code !== 'not-replicated') return undefined;
  const step = run.steps
    .of(run.violation.peer)
    .findLast(({ before, after }) => after.log.lastIndex > before.log.lastIndex);
  return blame(
    step && logged(step, /initiating automatic transition/) && step,
    ['log'],
    'appended the entry that leaves a joint configuration, and did not send it',
  );
}

function autoLeaveOverQuota(run: Evidence): Found {
  const { leader, violation } = run;
  if (violation.kind !== 'liveness' || !leader?.view.configuration!.outgoing.length)
    return undefined;
  const step = run.lastLife(leader.node).findLast((each) => effectsOf(each, 'apply').length > 0);
  const lines = run.steps
    .of(leader.node, step?.number)
    .flatMap((each) => effectsOf(each, 'log').map(({ text }) => text));
  const isDropped = /call Advance\(\)\n.*would exceed uncommitted/.test(lines.join('\n'));
  return blame(
    isDropped ? step : undefined,
    ['handle'],
    'dropped the entry that leaves a joint configuration, because it exceeded the quota',
  );
}

function outgoingVoterIgnoresSnapshot(run: Evidence): Found {
  const ignored = /not in the ConfState \{\[.*?\] \[.*?\] \[(.*?)\]/;
  return blame(
    run
      .laggardLogs(ignored)
      .find((step) => logged(step, ignored)![1]!.split(' ').includes(String(step.node))),
    ['handle'],
    'ignores a snapshot in which it is only an outgoing voter',
  );
}

/** The steps of a stall in a cluster that has neither PreVote nor CheckQuorum. */
function unguardedStall(run: Evidence): readonly ServerStep[] {
  return run.option('preVote') || run.option('checkQuorum') ? [] : run.stall;
}

function silentNodeWithNewerTerm(run: Evidence): Found {
  const { node, view } = run.leader ?? {};
  const step = unguardedStall(run).find(
    (each) =>
      each.arrived?.from === node &&
      received(each, 'MsgHeartbeat')?.term === view?.term &&
      view !== undefined &&
      each.before.term > view.term &&
      !votes(each.node, each.before),
  );
  return blame(step, ['handle'], 'ignores the leader of an older term, and cannot campaign');
}

function removedNodeDisrupts(run: Evidence): Found {
  const deposals = unguardedStall(run).filter(
    (step) =>
      received(step, 'MsgVote') !== undefined &&
      step.after.term > step.before.term &&
      !votes(step.arrived!.from, step.before),
  );
  return blame(
    deposals.length > 1 ? deposals[0] : undefined,
    ['term'],
    ({ arrived }) =>
      `adopted the term of n${arrived!.from}, which does not know that it has lost its vote`,
  );
}
