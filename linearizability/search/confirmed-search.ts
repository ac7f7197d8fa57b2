/**
 * Decides one partition of a model other than the register. Merging equal states saves exponential time,
 * but states that look equal may differ in what they hide. If any such were merged, an accepted order is
 * confirmed by running the model along it. A second search, which merges no such states, decides if that
 * fails, and confirms a rejection.
 *
 * If the second search takes too long, some pairs of merged states get the same operations. If each pair
 * answers alike, the rejection stands, and is reported as likely but not proven. Otherwise the verdict is
 * `unknown`.
 *
 * A hard search among Maps or Sets begins again without their order, for as long as the model ignores that.
 * Only some orders are tried, so its rejection too is only likely, until a search with the order confirms it.
 */
import { withUnread } from '../../lib/values/hidden-content.ts';
import type { Model, Operation } from '../model/operation.ts';
import { acceptsOrder, answerDifferently } from './merged-states.ts';
import { largestSizeIn, OrderBlind } from './order-blind.ts';
import { HEAD_START, type PartitionSearch } from './partition-search.ts';
import { Search } from './search.ts';
import { BranchingTransitions, ModelTransitions, type Merging } from './transitions.ts';

const MERGE_DOUBT =
  "This assumes that the model's states with equal fields are equal; a `toJSON` on them would make it certain.";
const ORDER_DOUBT = 'This assumes that the model ignores the order of its Maps and Sets.';

export class ConfirmedSearch implements PartitionSearch {
  private readonly given: Model;
  private blind: OrderBlind | null = null;
  private mayIgnoreOrder: boolean;
  private isRejectedWithoutOrder = false;
  private readonly operations: readonly Operation[];
  private merging: Search<ModelTransitions>;
  private exact: Search<ModelTransitions> | null = null;
  /** The result of the merging search; null while it is running. */
  private unconfirmed: boolean | null = null;
  /** Whether a rejection may stand as soon as the exact search has had its early try. */
  private isBrief: boolean;
  steps = 0;

  /** `operations` are in order of invocation. */
  constructor(model: Model, operations: readonly Operation[], isBrief: boolean) {
    this.isBrief = isBrief;
    this.given = model;
    this.mayIgnoreOrder = model.nextStates === undefined;
    this.operations = operations;
    this.merging = this.begin('visible');
  }

  private get model(): Model {
    return this.blind?.model ?? this.given;
  }

  private restart(blind: OrderBlind | null): void {
    this.blind = blind;
    this.merging = this.begin('visible');
    this.exact = null;
    this.unconfirmed = null;
  }

  private begin(merging: Merging): Search<ModelTransitions> {
    const { model, operations } = this;
    const Transitions = model.nextStates === undefined ? ModelTransitions : BranchingTransitions;
    return new Search(model, operations, new Transitions(model, operations, merging));
  }

  get visitedCount(): number {
    return this.merging.visitedCount + (this.exact?.visitedCount ?? 0);
  }

  get bytes(): number {
    return this.merging.bytes + (this.exact?.bytes ?? 0);
  }

  get unread(): readonly string[] {
    return withUnread(this.merging.transitions.unread, this.exact?.transitions.unread);
  }

  advance(steps: number): boolean | null {
    if (this.mayIgnoreOrder && this.steps > HEAD_START * this.operations.length) {
      this.mayIgnoreOrder = false;
      if (this.merging.transitions.states.some((state) => largestSizeIn(state) > 1))
        this.restart(new OrderBlind(this.given));
    }
    const outcome = this.search(steps);
    if (this.blind === null) return outcome;
    if (!this.blind.hasFailed) {
      if (outcome !== false || this.isBrief) return outcome;
      this.isRejectedWithoutOrder = true;
    }
    this.restart(null);
    return null;
  }

  private search(steps: number): boolean | null {
    const { merging, model, operations } = this;
    const { lookalikes } = merging.transitions;
    // A wrong merge can turn an easy history into a hard one, so the exact search gets an early try.
    const headStart = HEAD_START * operations.length;
    const hasTried = (this.exact?.steps ?? 0) > headStart;
    const isTrying = lookalikes.length > 0 && merging.steps > headStart && !hasTried;
    if (this.isBrief && hasTried && this.unconfirmed === false) {
      if (this.likelyRejection() !== null) return false;
      this.isBrief = false;
    }
    const isExact = isTrying || this.unconfirmed !== null;
    const search = isExact ? (this.exact ??= this.begin('certain')) : merging;
    const before = search.steps;
    const outcome = search.advance(steps);
    this.steps += search.steps - before;
    if (outcome === null) return null;
    const { states } = search.transitions;
    const order = search.path.map(([at, state]) => [operations[at]!, states[state]] as const);
    if (outcome) this.blind?.confirmAcceptance(order);
    else this.blind?.confirmRejection();
    if (isExact || lookalikes.length === 0) return outcome;
    if (outcome && acceptsOrder(model, order)) return true;
    this.unconfirmed = outcome;
    return null;
  }

  likelyRejection(): string | null {
    if (this.isRejectedWithoutOrder) return ORDER_DOUBT;
    if (this.unconfirmed !== false) return null;
    const { states, lookalikes } = this.merging.transitions;
    const lists = [states, lookalikes, this.exact?.transitions.states ?? []];
    const isRefuted =
      answerDifferently(this.model, this.operations, lists) || this.blind?.hasFailed;
    return isRefuted ? null : MERGE_DOUBT;
  }
}
