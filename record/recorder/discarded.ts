/** Describes why a message that arrived was not delivered to its server. */
import type { Discarded } from '../../sim/world/note.ts';

const DISCARDED: Readonly<Record<Discarded, string>> = {
  'node-is-down': 'discarded: the node is down',
  'answers-earlier-incarnation': 'discarded: it answers an earlier incarnation',
};

/** `discarded: the node is down`. */
export function describeDiscarded(why: Discarded): string {
  return DISCARDED[why];
}
