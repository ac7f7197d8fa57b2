/**
 * What a peer must not do, whatever its protocol. The parts of the world that carry out its effects detect it.
 *
 * A breach of Peer Contract ends every run, because the simulation cannot continue: a state is missing, a write or timer
 * cannot be carried out, a message has no name.
 *
 * Effect Consistency covers effects that contradict each other but can still be carried out. The world then continues as
 * after one of its own faults: an unanswered proposal counts as dropped, a message to nobody is lost, and entries that the
 * peer no longer shows stay on its disk. So it is a rule like any other, and can be left out.
 */
import { NONE, type PeerId } from '../../contract/peer.ts';
import { breach, type FindingOf } from './finding.ts';
import { peerName } from './explain.ts';
import { violationOf, type Property, type Violation } from './violation.ts';

// Words are those of what the server did, without their subject. What may be anything, as a peer without types gives it, is
// kept as text.

const BREACHES = {
  /** `during`: the input; `error`: its name and message. */
  threw: breach<{ error: string; during: string }>({
    words: ({ error, during }) => `threw ${error} (${during})`,
  }),
  /** `path`: the place in what it returned; `during`: the input. */
  'returned-misshapen': breach<{ path: string; found: string; expected: string; during: string }>({
    words: ({ path, found, expected, during }) =>
      `returned something misshapen (${during}) at ${path}: found ${found}, expected ${expected}`,
  }),
  'returned-unknown-effect': breach<{ effect: string }>({
    words: ({ effect }) => `returned an unknown effect: ${effect}`,
  }),
  'shows-unknown-role': breach<{ role: string }>({
    words: ({ role }) => `shows the role ${role}, not follower, candidate or leader`,
  }),
  'set-impossible-timer': breach<{ timer: string; within: string }>({
    words: ({ timer, within }) => `asked for timer '${timer}' within ${within} us`,
  }),
  'set-too-many-timers': breach<{ most: number }>({
    words: ({ most }) => `has set more than ${most} different timers`,
  }),
  'sent-unknown-kind': breach<{ message: string }>({
    words: ({ message }) =>
      `sent a message of a kind that its \`kinds\` do not name, or of ever new kinds: ${message}`,
  }),
  'claimed-nonsense': breach<{ claims: string }>({
    words: ({ claims }) =>
      `says of a message that it claims ${claims}, not null or a term with a vote and a match`,
  }),
  'waits-for-unissued-write': breach<{ write: string }>({
    words: ({ write }) => `sent a message that waits for write ${write}, which it has not issued`,
  }),
  'numbered-write-out-of-order': breach<{ write: string; newest: number }>({
    words: ({ write, newest }) => `numbered a write ${write} after write ${newest}`,
  }),
  'wrote-outside-log': breach<{ after: string; first: number; last: number }>({
    words: ({ after, first, last }) =>
      `wrote entries after index ${after}, but its log covers ${first} to ${last}`,
  }),
  'saved-undeclared-blob': breach<{ key: string }>({
    words: ({ key }) =>
      `saved blob '${key}', but its \`storage\` does not say whether term, vote and log are in blobs`,
  }),
  'appended-other-data': breach<{ key: string }>({
    words: ({ key }) =>
      `appended to blob '${key}' what cannot stand behind its content: text, bytes and lists do not mix`,
  }),
  /** The caller cannot wait for a later answer, as in the lab. */
  'answered-too-late': breach<{ request: string }>({
    words: ({ request }) =>
      `did not answer request ${request} in the step that brought it, as the lab's Start has to`,
  }),
  /** Of a class with RPC methods, see lab/. */
  'lacks-method': breach<{ method: string; caller: PeerId }>({
    words: ({ method, caller }) =>
      `has no method '${method}', which ${caller === NONE ? 'a client' : peerName(caller)} called`,
  }),
  'threw-in-task': breach<{ error: string }>({ words: ({ error }) => `threw ${error}` }),
  'threw-outside-tasks': breach<{ error: string }>({
    words: ({ error }) => `a task not started with env.go threw ${error}`,
  }),
};

const FINER_BREACHES = {
  'left-unanswered': breach<{ request: string }>({
    words: ({ request }) => `has applied what request ${request} asked for, and never answered it`,
  }),
  'answered-unasked': breach<{ request: string }>({
    words: ({ request }) => `answered request ${request}, which is not open`,
  }),
  'answered-something-else': breach<{ request: string; answer: string }>({
    words: ({ request, answer }) =>
      `answered request ${request} with ${answer}, which is no answer to it`,
  }),
  'sent-to-nobody': breach<{ to: string }>({
    words: ({ to }) => `sent a message to n${to}, which is no other server`,
  }),
  'dropped-entries': breach<{ first: number; last: number }>({
    words: ({ first, last }) =>
      `dropped entries ${first} to ${last} of its log without writing that`,
  }),
};

export type ContractFinding = FindingOf<typeof BREACHES> | FindingOf<typeof FINER_BREACHES>;

/** Reports that a peer broke the contract; NONE if the peer is unknown. */
export type Blame = (peer: PeerId, finding: ContractFinding) => void;

export const peerContract: Property = {
  name: 'Peer Contract',
  kind: 'contract',
  statement: 'a peer is a pure function that keeps to the contract of its effects',
  source: 'contract/peer.ts',
  breaches: BREACHES,
  compares: 'own',
};

export const effectConsistency: Property = {
  name: 'Effect Consistency',
  kind: 'contract',
  statement:
    'a peer answers each request once, sends to other servers only, and shows the log that it wrote',
  source: 'contract/peer.ts',
  breaches: FINER_BREACHES,
  compares: 'own',
};

/** `place`: where in the peer's code, if that is known. It belongs to the words only: paths differ between machines. */
export function contractViolation(peer: PeerId, finding: ContractFinding, place = ''): Violation {
  const property = Object.hasOwn(FINER_BREACHES, finding.code) ? effectConsistency : peerContract;
  const violation = violationOf(property, peer, finding);
  const subject = peer === NONE ? '' : `${peerName(peer)} `;
  const at = place === '' ? '' : `, at ${place}`;
  return { ...violation, message: `${subject}${violation.message}${at}` };
}
