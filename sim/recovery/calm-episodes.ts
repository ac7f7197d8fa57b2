/** Draws the episodes of a calm period: what clients and the operator do to an idle cluster. */
import { NONE, type PeerId, type Us } from '../../contract/peer.ts';
import { wasRemoved } from '../check/configurations.ts';
import { longestRoundUs } from '../check/liveness/liveness.ts';
import type { Occasion } from '../check/liveness/without-faults.ts';
import { isQuorum, membersOf } from '../check/quorum.ts';
import type { Node } from '../node/node.ts';
import type { Sequence } from '../random/choose.ts';
import type { World } from '../world/world.ts';
import { mayVote } from './recovery-requests.ts';

export type Action =
  /** With NONE, the request goes to whichever server leads at that moment. */
  | { readonly kind: 'proposal' | 'read'; readonly node: PeerId }
  | { readonly kind: 'transfer'; readonly to: PeerId }
  /** A leader may refuse an optional change. */
  | {
      readonly kind: 'change';
      readonly voters: readonly PeerId[];
      readonly learners: readonly PeerId[];
      readonly isOptional: boolean;
    }
  | { readonly kind: 'crash' | 'boot'; readonly node: PeerId }
  | { readonly kind: 'wait' };

/** An action, and the time between the previous one and it. */
export type Cue = readonly [afterUs: Us, action: Action];

export interface Plan {
  readonly occasion: Occasion;
  readonly cues: readonly Cue[];
  /** The server that is to take over. */
  readonly successor?: PeerId;
  /** The server that starts during the episode, and whether it may miss messages before that. */
  readonly newcomer?: PeerId;
  readonly isLate?: boolean;
}

type Role = 'voter' | 'learner' | 'outsider';

/** Draws an episode for an idle cluster that `leader` leads, and whose members are all up. */
export function drawEpisode(world: World, leader: Node, draw: Sequence): Plan {
  const { config, nodes, peer, ledger } = world;
  const { heartbeatUs, electionTimeoutMinUs, electionTimeoutMaxUs } = config.raft;
  const { configuration, design } = leader;
  const { voters, learners } = configuration;
  const roundUs = longestRoundUs(config);
  const members = membersOf(configuration);
  const followers = members.filter((id) => id !== leader.id);
  const reads = peer.surelyHandles.includes('read');

  /** Up to `most` requests, at the leader or at one of `servers`, spread over about `spanUs`. */
  function requests(most: number, spanUs: Us, servers: readonly PeerId[], mayRead = reads): Cue[] {
    const count = draw.int(most >> 1, most);
    const readPpm = mayRead ? draw.pick([0, 500_000, 1_000_000]) : 0;
    return Array.from({ length: count }, () => {
      const node = servers.length > 0 && draw.chance(250_000) ? draw.pick(servers) : NONE;
      const kind = draw.chance(readPpm) ? 'read' : 'proposal';
      return [draw.int(0, Math.floor((2 * spanUs) / count)), { kind, node }];
    });
  }

  /** Puts `action` first or second among requests, or leaves it alone. */
  function amid(action: Action, around: readonly Cue[]): Cue[] {
    return draw.chance(500_000) ? around.toSpliced(draw.int(0, 1), 0, [0, action]) : [[0, action]];
  }

  function single(): Plan {
    const kind = reads && draw.chance(500_000) ? 'read' : 'proposal';
    return { occasion: 'request', cues: [[0, { kind, node: draw.pick(members) }]] };
  }

  function transfer(): Plan | null {
    if (!peer.surelyHandles.includes('transfer')) return null;
    const able = voters.filter((id) => id !== leader.id);
    if (able.length > 0 && draw.chance(850_000)) {
      const to = draw.pick(able);
      const cues = amid({ kind: 'transfer', to }, requests(8, 2 * roundUs, members));
      return { occasion: 'transfer', cues, successor: to };
    }
    const to = draw.pick([leader.id, ...learners]);
    const proposal: Cue = [0, { kind: 'proposal', node: NONE }];
    return { occasion: 'void-transfer', cues: [[0, { kind: 'transfer', to }], proposal] };
  }

  function restart(): Plan | null {
    const spare = followers.filter((id) =>
      isQuorum(configuration, (other) => other !== id, design.quorums?.progress),
    );
    if (spare.length === 0) return null;
    const node = draw.pick(spare);
    const missed = requests(draw.pick([2, 8, 24]), 4 * roundUs, [], false);
    const boot: Cue = [draw.int(0, heartbeatUs), { kind: 'boot', node }];
    const cues: Cue[] = [[0, { kind: 'crash', node }], ...missed, boot];
    return { occasion: 'restart', cues, newcomer: node, isLate: true };
  }

  /** A server that believes that it votes, or that has a later term, may rightly cause an election. */
  function mayJoin(node: Node): boolean {
    if (design['unique-ids'] && wasRemoved(ledger, leader.bootstrap, node.id)) return false;
    return node.view.term <= leader.view.term && !mayVote(node);
  }

  function change(): Plan | null {
    if (!peer.surelyHandles.includes('reconfigure')) return null;
    const outside = nodes.filter((node) => node.id !== NONE && !members.includes(node.id));
    const joiners = outside.filter(mayJoin).map(({ id }) => id);
    const newcomer = joiners.length > 0 && draw.chance(600_000) ? draw.pick(joiners) : NONE;
    const moved = draw
      .shuffle(followers)
      .slice(0, (newcomer ? 0 : 1) + Number(draw.chance(250_000)));
    const roles = new Map<PeerId, Role>();
    if (newcomer !== NONE) roles.set(newcomer, draw.chance(750_000) ? 'voter' : 'learner');
    for (const id of moved) {
      const other = voters.includes(id) ? 'learner' : 'voter';
      roles.set(id, draw.chance(design['unique-ids'] ? 250_000 : 500_000) ? 'outsider' : other);
    }
    if (roles.size === 0) return null;
    const withRole = (role: Role, present: readonly PeerId[]): PeerId[] =>
      nodes
        .map(({ id }) => id)
        .filter((id) => (roles.get(id) ?? (present.includes(id) && role)) === role);
    const action: Action = {
      kind: 'change',
      voters: withRole('voter', voters),
      learners: withRole('learner', learners),
      isOptional:
        withRole('voter', voters).length < (peer.minVoters ?? 1) ||
        roles.size > 1 ||
        [...roles.values()].includes('learner'),
    };
    const staying = members.filter((id) => !roles.has(id));
    // Operators often announce a server first and then start it.
    const isLate = newcomer !== NONE && draw.chance(500_000);
    const cues = amid(action, requests(6, 2 * roundUs, staying, reads && !isLate));
    if (newcomer === NONE) return { occasion: 'change', cues };
    const boot: Action = { kind: 'boot', node: newcomer };
    // The next heartbeat must still reach it within an election timeout of the change.
    const latestUs = electionTimeoutMinUs - heartbeatUs - 6 * roundUs;
    if (isLate) cues.push([draw.int(latestUs >> 2, latestUs), boot]);
    else cues.unshift([0, boot]);
    return { occasion: 'add', cues, newcomer, isLate };
  }

  const idle = (): Plan => {
    const wait: Cue = [heartbeatUs, { kind: 'wait' }];
    const length = Math.ceil((2 * electionTimeoutMaxUs) / heartbeatUs);
    return { occasion: 'idle', cues: Array.from({ length }, () => wait) };
  };
  const burst = (): Plan => {
    const cues = requests(draw.pick([4, 16]), draw.pick([0, roundUs, 4 * roundUs]), members);
    return { occasion: 'burst', cues };
  };
  const kinds = [
    idle,
    single,
    single,
    burst,
    burst,
    restart,
    restart,
    transfer,
    transfer,
    transfer,
  ];
  return draw.pick([...kinds, change, change, change, change, change])() ?? single();
}
