/** When clients were answered. Runs on decisions have no clients that would say so, so it is read off the servers. */
import type { PeerId } from '../../contract/peer.ts';
import { describeCommand } from '../../sim/node/clients.ts';
import type { Recording } from '../recording.ts';

export interface Answer {
  readonly event: number;
  readonly node: PeerId;
  /** The name of the command or read: `c3.9`. */
  readonly request: string;
  /** The answer shows the log up to here. */
  readonly index: number;
}

/** All answers in their order. A server answers a command when it applies the entry that it accepted for it. */
export function* answersIn(recording: Recording): Generator<Answer> {
  let open: (Omit<Answer, 'event'> & { readonly term: number })[] = [];
  for (const { number: event, node, name, asides, effects } of recording.events) {
    for (const aside of asides) {
      if (aside.kind === 'read') {
        yield { event, node: aside.node, request: aside.id, index: aside.index };
      } else if (aside.kind === 'crash') {
        open = open.filter((each) => each.node !== aside.crash.node);
      }
    }
    for (const effect of effects) {
      if (effect.type !== 'proposalAccepted') continue;
      const { index, term } = effect;
      const command = recording.viewAt(node, event + 1)?.log.entryAt(index)?.command;
      open.push({ node, request: describeCommand(command), index, term });
    }
    if (name !== 'applied') continue;
    const { lastApplied, log } = recording.touchAt(node, event + 1).view;
    const applied = open.filter((each) => each.node === node && each.index <= lastApplied);
    open = open.filter((each) => !applied.includes(each));
    for (const { term, ...answer } of applied) {
      if (log.entryAt(answer.index)?.term === term) yield { event, ...answer };
    }
  }
}
