/** The checks read a message through `claims` and `kinds`. If those are wrong, they accuse a correct Raft. */
import { NONE } from '../../contract/peer.ts';
import type { ReportNote } from '../../lib/notes.ts';
import { peerName } from '../check/explain.ts';
import { withNotes } from '../check/violation.ts';
import type { Envelope } from '../node/envelope.ts';
import { ANY_INCARNATION } from '../node/events.ts';
import type { World } from '../world/world.ts';
import { namesDeclarations } from './report-thrown.ts';
import { isFromLeader } from '../check/unheeded.ts';

/** `sent` has just violated a check. If its declared meaning does not fit the exchange, a note says so. */
export function nameWrongMeaning(world: World, sent: Envelope): void {
  if (namesDeclarations(world))
    world.checker.violation = withNotes(world.checker.violation!, findDoubt(world, sent));
}

function findDoubt(
  { peer, nodes, ledger }: World,
  { from, to, kind, term, vote, answers }: Envelope,
): ReportNote | undefined {
  const [name, meaning] = [peer.messageKinds[kind], peer.meanings[kind]];
  const { votedFor, role } = nodes[from]!.view;
  const candidate = meaning === 'vote reply' ? to : meaning === 'vote request' ? from : NONE;
  if (candidate !== NONE && vote !== NONE && vote !== candidate && votedFor === candidate)
    return {
      code: 'wrong-claims',
      text: `Check \`claims\` first: ${peerName(from)} has voted for ${peerName(candidate)}, but its ${name} claims \`vote: ${vote}\`.`,
    };
  const answersLeader = answers !== ANY_INCARNATION && ledger.leaders.get(term) === to;

  if (role === 'follower' && answersLeader && isFromLeader(meaning))
    return {
      code: 'wrong-kinds',
      text: `Check \`kinds\` first: ${peerName(from)} answered its leader with ${name}, which is declared as '${meaning}'.`,
    };
  return undefined;
}
