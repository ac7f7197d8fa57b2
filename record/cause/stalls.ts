/**
 * Explains a liveness failure. The violation says what is missing, and the state in which the run
 * ends says which exchange is stuck: an election, a replication stream or a request.
 */
import { NONE, type PeerId } from '../../contract/peer.ts';
import type { Violation } from '../../sim/check/violation.ts';
import { describeConfiguration } from '../../sim/node/clients.ts';
import { traceCalm } from './calm.ts';
import { carriesVote } from './deviations.ts';
import { traceDeposition, traceIsolatedLeader } from './leadership.ts';
import { traceLivelock, traceRepetition } from './repetition.ts';
import { traceHangingCall } from './replies.ts';
import { traceElections } from './stalled-elections.ts';
import { REPEATS, traceReplication } from './stalled-replication.ts';
import { finalLeader, traceRequests } from './stalled-requests.ts';
import {
  leadAt,
  namesOf,
  stepsDown,
  requestIn,
  type Lead,
  type Request,
  type ServerStep,
  type Steps,
} from './steps.ts';

/** The kind of request that each kind of violation is about, unless its facts name an operation. */
const REQUESTS: Readonly<Record<string, Request['type']>> = {
  'not-committed': 'propose',
  'not-read': 'read',
  'not-handed-over': 'transfer',
  'not-taken-over': 'transfer',
  'extra-election': 'transfer',
  'not-reconfigured': 'reconfigure',
};

/** The facts of the built-in liveness checks that say where to look. */
interface StallFacts {
  readonly leader?: PeerId;
  readonly term?: number;
  readonly server?: PeerId;
  readonly quorum?: readonly PeerId[];
  readonly behind?: readonly PeerId[];
  readonly operation?: 'read' | 'proposal';
}

/** Returns the leads for a liveness violation. */
export function traceStall(steps: Steps, violation: Violation): Lead[] {
  const inCalm = traceCalm(steps, violation);
  if (inCalm !== null) return inCalm;
  const { code, facts } = violation;
  const { leader = NONE, term = 0, server, quorum, behind, operation }: StallFacts = facts;
  const healed = Math.max(
    0,
    steps.recording.events.findIndex(({ name }) => name === 'heal'),
  );
  if (code === 'call-hangs') return traceHangingCall(steps, violation);
  if (code === 'follower-not-read') {
    const asked = steps.of(server!).findLast((step) => requestIn(step)?.type === 'read');
    const leads = leadAt(asked, 90, 'received-read', () => 'received a read, and did not serve it');
    return leads.map((each) => ({ ...each, focus: { actions: ['answer', 'handle'] } }));
  }
  if (code === 'livelock') return traceLivelock(steps, violation);
  if (code === 'not-stepped-down') return traceIsolatedLeader(steps, leader);
  if (code === 'deposed' || code === 'term-raised') {
    const end = steps
      .of(server ?? leader, healed)
      .find(
        ({ before, after }) =>
          before.term <= term &&
          (after.term > term ||
            (before.term === term && before.role === 'leader' && after.role !== 'leader')),
      );
    const last =
      end ?? steps.of(server ?? leader).findLast(({ before, after }) => after.term > before.term);
    return last === undefined ? [] : traceDeposition(steps, last, leader, term);
  }
  const type = operation === 'proposal' ? 'propose' : (operation ?? REQUESTS[code]);
  const requests = traceRequests(
    steps,
    (request, node) => request.type === type && node === (server ?? node),
  );
  const current = finalLeader(steps);
  const depositions = steps.all.filter((step) => step.number >= healed && stepsDown(step));
  const isUnstable = depositions.length >= REPEATS;
  const isLeaderless = current === undefined || code === 'no-leader';
  const electionsFrom = isUnstable ? healed : (depositions.at(-1)?.number ?? healed);
  const concerned = (code === 'behind-while-idle' ? behind : quorum) ?? steps.ids;
  return [
    ...requests,
    ...(current === undefined ? [] : traceReplication(steps, current, concerned)),
    ...(current === undefined ? [] : traceIsolatedLeader(steps, current)),
    ...(isLeaderless || isUnstable ? traceElections(steps, electionsFrom) : []),
    ...(isLeaderless && !steps.showsLog ? traceKeptVote(steps, healed) : []),
    ...(isUnstable ? traceRepeatedDeposition(steps, depositions) : []),
    ...traceRepetition(steps),
  ];
}

/** Lists the configuration that each running server uses in the end. Null if the members never change. */
export function describeConfigurations(steps: Steps): string | null {
  if (!steps.recording.peer.inputs.includes('reconfigure')) return null;
  const users = new Map<string, PeerId[]>();
  for (const id of steps.ids) {
    const view = steps.finalView(id);
    const used =
      view && (view.configuration ?? steps.configurationAt(id, steps.end, view.log.lastIndex));
    if (used === null) continue;
    const name = describeConfiguration(used);
    users.set(name, [...(users.get(name) ?? []), id]);
  }
  const parts = [...users].map(
    ([name, ids]) => `${namesOf(ids)} ${ids.length === 1 ? 'uses' : 'use'} ${name}`,
  );
  return parts.join('; ') || null;
}

/** A server that enters a term with its old vote, and never changes it, may block elections. */
function traceKeptVote(steps: Steps, healed: number): Lead[] {
  const isKept = ({ node, number, after }: ServerStep): boolean =>
    steps
      .of(node, number)
      .every((each) => each.after.term !== after.term || each.after.votedFor === after.votedFor);
  const step = steps.all.find(
    (each) => each.number >= healed && carriesVote(each) !== false && isKept(each),
  );
  return leadAt(step, 95, 'carried-vote', (each) => carriesVote(each) as string);
}

/** The first leaders after the faults may fall for good reasons, so take the most common way. */
function traceRepeatedDeposition(steps: Steps, depositions: readonly ServerStep[]): Lead[] {
  const [common = []] = largestGroups(
    depositions,
    ({ arrived, event }) => arrived?.kind ?? event.what,
  );
  const first = common[0]!;
  return traceDeposition(steps, first, first.node, first.before.term);
}

function largestGroups(
  all: readonly ServerStep[],
  keyOf: (step: ServerStep) => string,
): ServerStep[][] {
  const groups = new Map<string, ServerStep[]>();
  for (const step of all) {
    const group = groups.get(keyOf(step));
    if (group === undefined) groups.set(keyOf(step), [step]);
    else group.push(step);
  }
  return [...groups.values()].sort((a, b) => b.length - a.length);
}
