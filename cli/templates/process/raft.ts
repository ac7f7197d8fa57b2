/** Runs a program as the peer. Its lines: node_modules/raft-sim/docs/reference/lines.md. */
import { processPeer } from 'raft-sim/host';

/** The fields of the program's messages that `claims` reads. */
interface Message {
  readonly type: string;
  readonly term: number;
  readonly granted?: boolean;
  readonly ok?: boolean;
  readonly index?: number;
}

export const raft = processPeer<Message>({
  command: ['python3', 'raft.py'],
  directory: new URL('.', import.meta.url),
  protocol: 2,
  // The program resets its state on every `init` line, so a process can serve many runs.
  startsOver: true,
  ignores: ['applied', 'snapshot'],
  // Remove this check if a voter has no timer by design, like a witness or a quiescent follower.
  rules: ['Voter Keeps Timer'],
  // Once the program handles them: inputs: ['read', 'transfer', 'reconfigure'],

  // What the messages mean. This enables the invariants about votes and acknowledgements.
  kinds: {
    request_vote: 'vote request',
    vote: 'vote reply',
    append: 'append',
    appended: 'append reply',
  },
  claims: ({ type, term, granted, ok, index = 0 }, from, to) => ({
    term,
    vote: type === 'request_vote' ? from : granted === true ? to : 0,
    match: ok === true ? index : 0,
  }),
});
