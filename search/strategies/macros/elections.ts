/** Macros that change the leader. */
import type { PeerId, PeerView } from '../../../contract/peer.ts';
import { hasVote } from '../../../sim/check/quorum.ts';
import { sameEntry } from '../../../sim/node/commands.ts';
import { crashAndRestart, burst, exchange, type Director } from './director.ts';
import { late } from './disorder.ts';
import type { Step } from './script.ts';

/** One term of leadership: an election, some proposals, and replication to any followers. */
export function reign(director: Director): Step[] {
  const { dice, moves } = director;
  const candidate = nextCandidate(director);
  const steps = elect(director, candidate, votersFor(director, candidate));
  steps.push(...burst(candidate, dice.below(3)));
  const followers = director.some(director.others(candidate), dice.below(moves.size));
  const answered = director.answers();
  for (let round = dice.below(5); round >= 0 && followers.length > 0; round--) {
    steps.push(...director.round(candidate, followers, answered));
    steps.push({ do: 'timeout', at: candidate });
  }
  return steps;
}

/** Chooses a candidate, usually one that can win. The preferred candidates take turns. */
function nextCandidate(director: Director): PeerId {
  const { dice, moves, cast } = director;
  let candidate = director.anyone();
  if (dice.below(10) < 7) {
    const waiting = cast.filter((id) => moves.node(id).view.role !== 'leader');
    candidate = dice.pick(waiting.length === 0 || director.oneIn(4) ? cast : waiting);
  }
  for (let tries = 0; tries < 4 && !canWin(director, candidate); tries++) {
    if (director.oneIn(8)) break;
    candidate = director.anyone();
  }
  return candidate;
}

function canWin(director: Director, candidate: PeerId): boolean {
  return (
    hasVote(director.moves.node(candidate)) &&
    votersFor(director, candidate).length >= director.needed(candidate)
  );
}

/** The voters whose logs are no more up-to-date than the candidate's (Raft §5.4.1). */
function votersFor(director: Director, candidate: PeerId): PeerId[] {
  const { moves } = director;
  const { view } = moves.node(candidate);
  return director.voters(candidate).filter((id) => !isNewer(moves.node(id).view, view));
}

function isNewer(a: PeerView, b: PeerView): boolean {
  const terms = a.log.lastTerm - b.log.lastTerm;
  return terms > 0 || (terms === 0 && a.log.lastIndex > b.log.lastIndex);
}

/** A candidate requests votes from as many of `voters` as it needs, and retries if it loses. */
export function elect(director: Director, candidate: PeerId, voters: readonly PeerId[]): Step[] {
  const needed = director.needed(candidate);
  const willing = voters.length < needed ? director.voters(candidate) : voters;
  const asked = director.some(willing, needed);
  const steps = campaign(director, candidate, asked);
  steps.push({ do: 'retryElection', at: candidate, voters: asked });
  return steps;
}

function campaign(director: Director, candidate: PeerId, voters: readonly PeerId[]): Step[] {
  return [
    ...director.restartDown([candidate, ...voters]),
    ...director.deposeLeaders([candidate]),
    ...(director.moves.world.peer.adapterTraits?.isBlocking === true
      ? voters.flatMap((at) => rival(director, at))
      : []),
    ...ballot(candidate, voters),
  ];
}

/** A voter may time out first, and so forget its leader. It may crash while it votes for itself. */
function rival({ dice }: Director, at: PeerId): Step[] {
  const timeout: Step = { do: 'timeout', at };
  const crashes = [timeout, ...crashAndRestart(at)];
  return dice.pick([[], [timeout, { do: 'settle', at }], crashes, crashes]);
}

/** One round of vote requests and their answers. */
export function ballot(candidate: PeerId, voters: readonly PeerId[]): Step[] {
  return [
    { do: 'raiseTerm', at: candidate, voters },
    { do: 'settle', at: candidate },
    ...exchange(candidate, voters),
    { do: 'settle', at: candidate },
  ];
}

/**
 * A server that lacks committed entries starts an election. A correct cluster rejects it; a faulty
 * one loses those entries permanently.
 */
export function unfit(director: Director): Step[] {
  const { moves, dice } = director;
  const lacking = votersLackingCommit(director);
  if (lacking.length === 0) return [];
  const candidate = dice.pick(lacking);
  const others = director.voters(candidate);
  const voters = [
    ...others.filter((id) => lacking.includes(id)),
    ...director.some(
      others.filter((id) => !lacking.includes(id)),
      moves.size,
    ),
  ];
  return campaign(director, candidate, voters.slice(0, director.needed(candidate)));
}

/** The voters that lack the newest committed entry. */
function votersLackingCommit({ moves }: Director): PeerId[] {
  const { ledger } = moves.world;
  const index = ledger.committedIndex;
  const committed = ledger.committedAt(index);
  const lacking: PeerId[] = [];
  for (let id = 1; id <= moves.size; id++) {
    const node = moves.node(id);
    if (!hasVote(node)) continue;
    const { disk, up, memory } = node;
    const log = up ? memory : disk.log;
    if (log.snapshotIndex >= index) continue;
    const held = log.entryAt(index);
    const isOther = held !== undefined && committed != null && !sameEntry(held, committed);
    if (held === undefined || isOther) lacking.push(id);
  }
  return lacking;
}

/** Two candidates of one term ask the same voters, some of whom may crash in between. */
export function duel(director: Director): Step[] {
  const { moves } = director;
  const servers = director
    .some(director.others(0), moves.size)
    .filter((id) => hasVote(moves.node(id)));
  const [a, b, ...voters] = servers;
  if (a === undefined || b === undefined) return [];
  const isAnnounced = director.oneIn(4);
  const steps = [...director.restartDown(servers), ...director.deposeLeaders([a, b])];
  const gap = moves.node(a).view.term - moves.node(b).view.term;
  for (let i = Math.min(3, Math.max(0, -gap)); i >= 0; i--) steps.push({ do: 'timeout', at: a });
  for (let i = Math.min(3, Math.max(0, gap)); i >= 0; i--) steps.push({ do: 'timeout', at: b });
  // Put the candidates two terms ahead, so that a voter can campaign in the term in between.
  if (isAnnounced) steps.push({ do: 'timeout', at: a }, { do: 'timeout', at: b });
  steps.push({ do: 'settle', at: a }, { do: 'settle', at: b });
  const crashes = isAnnounced || director.oneIn(3);
  for (const voter of voters) {
    const [first, second] = director.oneIn(2) ? [a, b] : [b, a];
    if (isAnnounced) steps.push(...learnTerm(first, voter));
    steps.push({ do: 'deliverNewest', from: first, to: voter });
    if (!crashes || director.oneIn(2)) steps.push({ do: 'settle', at: voter });
    if (director.answers()) steps.push({ do: 'deliverNewest', from: voter, to: first });
    if (crashes) steps.push(...crashAndRestart(voter));
    if (director.oneIn(3)) steps.push({ do: 'again', at: first });
    if (director.oneIn(3)) {
      // If that vote made it the leader, it now has messages for its voters.
      steps.push({ do: 'settle', at: first });
      steps.push({ do: 'deliverNewest', from: first, to: voter }, { do: 'settle', at: voter });
    }
    steps.push({ do: 'deliverNewest', from: second, to: voter }, { do: 'settle', at: voter });
    if (director.answers()) steps.push({ do: 'deliverNewest', from: voter, to: second });
  }
  return director.oneIn(2) ? steps : [...steps, ...late(director, a), ...late(director, b)];
}

/**
 * Makes a server learn the term of `candidate` without voting in it: its own vote request from an
 * older term is rejected.
 */
function learnTerm(candidate: PeerId, at: PeerId): Step[] {
  return [
    { do: 'timeout', at },
    { do: 'settle', at },
    ...exchange(at, [candidate]),
    { do: 'settle', at },
  ];
}

/** A former leader leads again, and the old messages of its earlier terms arrive. */
export function comeback(director: Director): Step[] {
  const { dice } = director;
  const candidate = serverWithMostStaleMessages(director);
  if (candidate === 0) return [];
  const steps = elect(director, candidate, votersFor(director, candidate));
  steps.push(...burst(candidate, 1 + dice.below(3)));
  const followers = director.some(director.voters(candidate), director.needed(candidate) - 1);
  for (let round = 0; round < 3; round++) {
    steps.push(...director.round(candidate, followers, true), { do: 'timeout', at: candidate });
  }
  return [...steps, ...late(director, candidate), ...late(director, candidate)];
}

/** Returns the server with the most pending messages from past terms, or 0 if there are none. */
function serverWithMostStaleMessages({ moves }: Director): PeerId {
  const { newestLeaderTerm } = moves.world.ledger;
  let best = 0;
  let most = 0;
  for (let to = 1; to <= moves.size; to++) {
    let count = 0;
    for (let from = 1; from <= moves.size; from++) {
      for (const event of moves.onLink(from, to)) {
        if (moves.termOf(event) < newestLeaderTerm) count++;
      }
    }
    if (count > most) [best, most] = [to, count];
  }
  return best;
}
