/**
 * Checks the messages of an etcd/raft trace as its specification does: a sent message waits for the
 * sender's next Ready, a received one must be in flight, and each copy is received once.
 * Independent of the exporter.
 */

export interface EtcdLine {
  readonly name: string;
  readonly nid: string;
  readonly state: { readonly term: number; readonly vote: string; readonly commit: number };
  readonly role: string;
  readonly log: number;
  readonly conf: readonly [readonly string[], readonly string[]];
  readonly msg?: Readonly<Record<string, unknown>> & {
    readonly type: string;
    readonly from: string;
    readonly to: string;
  };
}

const STEPS: ReadonlySet<string> = new Set([
  'InitState',
  'BecomeCandidate',
  'BecomeLeader',
  'Commit',
  'Replicate',
  'Ready',
]);
const MESSAGES = /^(?:Send|Receive)(?:AppendEntries|RequestVote)(?:Request|Response)$/;

/** Parses the lines. Throws at the first one for which the specification has no step. */
export function readEtcdTrace(text: string): readonly EtcdLine[] {
  const lines = text
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line) as { readonly tag: string; readonly event: EtcdLine });
  const pending: string[][] = [];
  const inFlight: string[] = [];
  const last = new Map<string, EtcdLine>();
  lines.forEach(({ tag, event }, i) => {
    const { name, nid, state, role, msg, log } = event;
    const fail = (what: string): never => {
      throw new Error(`line ${i + 1}: ${what}: ${JSON.stringify(event)}`);
    };
    if (tag !== 'trace' || !/^[1-9][0-9]*$/.test(nid)) fail('no line of a trace');
    const before = last.get(nid);
    const isFirst = i < event.conf[0].length;
    if (isFirst !== (before === undefined) || (isFirst && name !== 'InitState'))
      fail('no beginning');
    if (msg === undefined ? !STEPS.has(name) : !MESSAGES.test(name)) fail('no such step');
    const waiting = (pending[Number(nid)] ??= []);
    if (name === 'InitState') waiting.length = 0;
    else if (state.term < before!.state.term || state.commit < before!.state.commit) {
      fail('a step back');
    }
    if (/^(?:Commit|Replicate|BecomeLeader)$/.test(name) && role !== 'StateLeader')
      fail('no leader');
    if (state.commit > log) fail('more committed than there is');
    if (name === 'Ready') inFlight.push(...waiting.splice(0));
    if (msg !== undefined) {
      const words = JSON.stringify(msg);
      if (nid !== (name.startsWith('Send') ? msg.from : msg.to)) fail('another server');
      if (Number(msg['commit']) > Number(msg['index']) + Number(msg['entries']))
        fail('not clipped');
      if (name.startsWith('Send')) waiting.push(words);
      else {
        const at = inFlight.indexOf(words);
        if (at < 0) fail('a message that is not in flight');
        inFlight.splice(at, 1);
      }
    }
    last.set(nid, event);
  });
  return lines.map(({ event }) => event);
}
