/** Records what happens in each decision of a failure, for its file. */
import type { Peer } from '../../contract/peer.ts';
import { storeValue } from '../../lib/values/stored-value.ts';
import { diagnose } from '../../record/counterexample/diagnosis.ts';
import type { Node } from '../../sim/node/node.ts';
import type { DecisionFacts, RunFacts, ServerFacts } from '../../sim/schedule/decision-facts.ts';
import { decisionNode, type Decision } from '../../sim/schedule/decision.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import { Follower } from './follower.ts';
import { NEW_SERVER, serverFacts } from './server-facts.ts';

/** Longer runs get no facts, and no diagnosis. They are not shrunk, and their files must stay quick to write. */
const MAX_DECISIONS = 10_000;
const MAX_DIAGNOSED = 300;

/** The longest message or other fact that is stored, in characters. */
const MAX_FIELDS_LENGTH = 2_000;

/** Runs the decisions of a failure, and returns their facts. No step of a stall is marked as faulty. */
export function factsOf(peer: Peer, schedule: Schedule, isStall = false): RunFacts | undefined {
  const { decisions } = schedule;
  if (decisions === undefined || decisions.length > MAX_DECISIONS) return undefined;
  const facts = new Map<Decision, DecisionFacts>();
  const known: ServerFacts[] = [];
  const executed: Decision[] = [];
  const noteChanges = (nodes: readonly Node[]): void => {
    const decision = executed.at(-1);
    if (decision === undefined) return;
    const id = decisionNode(decision);
    const [before = NEW_SERVER, after] = [known[id], (known[id] = serverFacts(nodes[id]!))];
    const changes = Object.entries(after).filter(
      ([name, value]) => value !== before[name] && isFact(value),
    );
    facts.set(decision, { changes: Object.fromEntries(changes), ...facts.get(decision) });
  };
  const { nodes } = Follower.run(peer, schedule, [], function* (run) {
    for (const decision of decisions) {
      if (!run.isEnabled(decision)) continue;
      noteChanges(run.nodes);
      const means = run.meaningOf(decision);
      const fields = decision.do === 'deliver' ? storeValue(run.messageOf(decision)) : undefined;
      const isSmall = fields !== undefined && JSON.stringify(fields).length <= MAX_FIELDS_LENGTH;
      facts.set(decision, { ...(means !== null && { means }), ...(isSmall && { fields }) });
      executed.push(decision);
      yield decision;
    }
  });
  noteChanges(nodes);
  // The diagnosis of a stall takes its whole heal phase, and proves nothing.
  const diagnosis = isStall || decisions.length > MAX_DIAGNOSED ? null : diagnose(peer, schedule);
  // A step without a number is in the heal phase, which says nothing about the decisions.
  const step = Math.min(...(diagnosis?.suspects ?? []).map((each) => each.step ?? 0));
  const faulty = executed[step - 1];
  if (faulty !== undefined)
    facts.set(faulty, { ...facts.get(faulty), faulty: diagnosis!.cause ? 'proven' : 'suspected' });
  return facts;
}

/** The view that violates the contract may hold anything, and a file with such a fact would not open. */
function isFact(value: unknown): boolean {
  if (typeof value === 'string') return value.length <= MAX_FIELDS_LENGTH;
  return typeof value === 'boolean' || Number.isFinite(value);
}
