/**
 * Compares what classes pass to `apply`. It reads no log, no term of an entry and nothing from the ledger, so
 * what it finds stands while the inferred logs are in doubt. A call that it misses only makes it find less.
 */
import type { PeerId } from '../../contract/peer.ts';
import type { ApplyCall } from '../../contract/view.ts';
import { entryFact, peerName } from '../check/explain.ts';
import type { Finding } from '../check/finding.ts';
import { applyOrder, stateMachineSafety } from '../check/invariants/state-machine.ts';
import { violationOf, type Violation } from '../check/violation.ts';
import { describeCommand } from '../node/clients.ts';
import type { Node } from '../node/node.ts';

/** A wrong index may be huge, so only this many of the indices that a call skips are noted. */
const MAX_SKIPPED = 1_000;

type Call = ApplyCall & { readonly server: PeerId; readonly term: number };

export class AppliedCommands {
  /** The first contradiction among the calls. */
  violation: Violation | null = null;
  /** For each index, the first call that has applied or skipped it. */
  private calls = new Map<number, Call>();

  /** Adds the calls in the view of `node`. Adding a call again changes nothing. */
  add(node: Pick<Node, 'id' | 'up' | 'blockedOn' | 'view'>): void {
    // A crash during a blocking write undoes the rest of the step.
    if (!node.up || node.blockedOn !== 0) return;
    const {
      id: server,
      view: { applies = [], term },
    } = node;
    for (const each of applies) {
      const call = { ...each, server, term };
      const { index, previous = index - 1 } = call;
      if (index <= previous) this.violation ??= outOfOrder('applied-again', call);
      for (let at = previous + 1; at < index && at <= previous + MAX_SKIPPED; at++)
        this.violation ??= this.compare(at, call);
      this.violation ??= this.compare(index, call);
    }
  }

  /** Compares `call`, which applies or skips index `at`, with the first call that has done either. */
  private compare(at: number, call: Call): Violation | null {
    const first = this.calls.get(at) ?? call;
    this.calls.set(at, first);
    const [applying, other] = call.index === at ? [call, first] : [first, call];
    const command = commandAt(at, applying);
    if (command === undefined) return null;
    if (other.index > at) {
      if (this.mayRepeat(at, command)) return null;
      const detail = `${peerName(applying.server)} applied ${describeCommand(command)} at index ${at}.`;
      return outOfOrder('left-out', other, detail);
    }
    if ((other.command ?? command) === command) return null;
    const [entry, agreed] = [call, first].map((it) =>
      entryFact(at, { term: 0, command: it.command }),
    );
    const facts = { server: call.server, entry, agreed, by: first.server, term: first.term };
    return violationOf(stateMachineSafety, call.server, { code: 'applied-another', facts });
  }

  /** Whether an earlier index than `at` may hold `command` too, which allows a class to skip it. */
  private mayRepeat(at: number, command: number): boolean {
    for (let index = 1; index < at; index++) {
      const call = this.calls.get(index);
      if (call === undefined || commandAt(index, call) === command) return true;
    }
    return false;
  }

  clone(): AppliedCommands {
    return Object.assign(new AppliedCommands(), this, { calls: new Map(this.calls) });
  }
}

function commandAt(index: number, call: Call): number | undefined {
  return call.index === index ? call.command : undefined;
}

function outOfOrder(code: string, { server, index, previous }: Call, detail?: string): Violation {
  const finding: Finding = { code, facts: { server, index, handedIndex: previous }, detail };
  return violationOf(applyOrder, server, finding);
}
