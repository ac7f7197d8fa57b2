/**
 * A finding is what a failed check returns: a code and facts, as plain data. Failure signatures,
 * cause analysis and diagrams use these. The human-readable message is derived from them, and no
 * code parses it.
 */
import type { OperationTimes } from '../../contract/model.ts';
import type { PeerId, SourceAction } from '../../contract/peer.ts';
import { argumentsOf } from '../../lib/arguments.ts';
import type { ReportNote } from '../../lib/notes.ts';
import type { Allowed } from '../../linearizability/allowed.ts';

/**
 * Named plain values that describe a violation, such as servers, terms, indices and entries.
 *
 * Two findings with the same code count as the same failure even if their numbers and entries
 * differ. They count as different failures if a string differs (such as a message kind or a timer
 * name), or if a fact is missing or undefined in only one of them. Use null for a fact that is
 * present but empty.
 */
export type Facts = Readonly<Record<string, unknown>>;

/**
 * An earlier step of the run that a finding refers to. Counterexamples look it up and show it next
 * to the violation.
 */
export type Reference =
  /** `server` became leader of `term`. */
  | { readonly kind: 'elected'; readonly server: PeerId; readonly term: number }
  /** `server` first revealed its vote. */
  | {
      readonly kind: 'first-vote';
      readonly server: PeerId;
      readonly term: number;
      readonly vote: PeerId;
    }
  /** `server` first sent a message of `term`. */
  | { readonly kind: 'first-of-term'; readonly server: PeerId; readonly term: number }
  /** The first write, by any server, of an entry of `term` at `index`. */
  | { readonly kind: 'first-write'; readonly index: number; readonly term: number }
  /** The first commit of `index`. Set `term` to mention the entry's term in the counterexample. */
  | { readonly kind: 'first-commit'; readonly index: number; readonly term?: number }
  /** The first time that any service applied `index`. */
  | { readonly kind: 'first-apply'; readonly index: number }
  /** The acknowledgements of the log up to `index`, optionally filtered by sender and receiver. */
  | {
      readonly kind: 'acknowledgements';
      readonly index: number;
      readonly from?: PeerId;
      readonly to?: PeerId;
    }
  /** `server` last raised this field of its view to `value`. */
  | {
      readonly kind: 'reached';
      readonly server: PeerId;
      readonly field: 'term' | 'commitIndex' | 'lastApplied';
      readonly value: number;
    }
  /** `server`, a leader, last set its match index of `follower` to `index`. */
  | {
      readonly kind: 'matched';
      readonly server: PeerId;
      readonly follower: PeerId;
      readonly index: number;
    }
  /** The last write by `server` of the entry at an index, or of the named part of its state. */
  | {
      readonly kind: 'last-write';
      readonly server: PeerId;
      readonly of: number | 'log' | 'configuration' | 'term and vote';
    }
  /** `server` last passed `index` to its service. */
  | { readonly kind: 'handed-over'; readonly server: PeerId; readonly index: number }
  /** `server` last sent a message of this `type` and term to `to`. */
  | {
      readonly kind: 'last-send';
      readonly server: PeerId;
      readonly to: PeerId;
      readonly type: string;
      readonly term: number;
    }
  /** `server` last received a message of `term` from `from`. */
  | {
      readonly kind: 'last-receive';
      readonly server: PeerId;
      readonly from: PeerId;
      readonly term: number;
    }
  /** A client first saw the effect of `index`. */
  | { readonly kind: 'first-shown'; readonly index: number }
  /** A client first got the answer to `request` (such as `c3.9`), as described by `operation`. */
  | { readonly kind: 'answered'; readonly request: string; readonly operation: string }
  /** A server first received `request` from a client. */
  | { readonly kind: 'asked'; readonly server: PeerId; readonly request: string }
  /** A client was told that `request` had no effect. */
  | {
      readonly kind: 'refused';
      readonly request: string;
      readonly operation: string;
      /** For a proposal, these are the server that refused it and the entry that holds it. */
      readonly server?: PeerId;
      readonly entry?: { readonly index: number; readonly term: number };
    }
  /**
   * Every event at `server`, for findings that compare its current state. The counterexample does
   * not mention this reference, but it belongs to the violation's causal past.
   */
  | { readonly kind: 'held-by'; readonly server: PeerId };

/**
 * The offending action, which is one side of a conflict. The first reference that can be found in
 * the run is the other side.
 */
export interface Offence {
  /** A clause such as `n2 was elected leader of term 1`. Default: the violation's message. */
  readonly words?: string;
  /**
   * The offending step, if the check may detect it later, as when a vote waits for the disk.
   * Default: the last step.
   */
  readonly at?: Reference;
  /** The log index in dispute. */
  readonly index?: number;
}

/**
 * The state that a violation is about. Its report lists the steps that changed this state at the
 * offending server, and at each server that the violation refers to.
 *
 * @internal
 */
export interface ViolationSubject {
  /** The indices of log entries. Those below 1 are ignored. */
  readonly entries?: readonly number[];
  /** The term whose votes matter. This implies `term`. */
  readonly vote?: number;
  /** The current term and the role of each server. */
  readonly term?: true;
  /** The follower whose match index at its leader matters. */
  readonly matchOf?: PeerId;
  /** The configuration in the log, and the one in use. Every violation that counts a quorum has it. */
  readonly configuration?: true;
  /** The last timer that the offending server has stopped, or that has fired there. */
  readonly lastTimer?: true;
  /** The id of a client's request. */
  readonly request?: string;
  /** The violation also depends on when this state was written to the disk, cut from it, or applied. */
  readonly also?: 'stored' | 'cut' | 'applied';
}

/**
 * One kind of violation of an invariant. The members are methods so that kinds with different facts
 * fit into one table.
 */
export interface Breach<F extends Facts = Facts> {
  /** Returns the message: one sentence with the server, the place and the values involved. */
  words(facts: F): string;
  /** Returns the state whose history the report lists. Default: no history. @internal */
  subject?(facts: F): ViolationSubject;
  /** Returns the steps that the offence conflicts with, most relevant first. Default: none. */
  refersTo?(facts: F): readonly Reference[];
  /** Describes the offending action. Default: the last step, described by the message. */
  offence?(facts: F): Offence;
  /** Returns the lines of a text diagram that illustrates the violation. Default: none. */
  drawing?(facts: F): readonly string[];
  /** The actions that this kind of violation is about, in place of the `actions` of its check. */
  readonly actions?: readonly SourceAction[];
  /** Marks a violation in which the action is right, but the write to the disk after it is missing or late. */
  readonly isUnsaved?: true;
}

/** An invariant's violation kinds by code, such as `second-leader`. */
export type Breaches = Readonly<Record<string, Breach>>;

/** The first answer of a history that no order of its operations explains. */
export interface WrongAnswer extends Allowed {
  /** The name of the operation, such as `c1.3`. */
  readonly request: string;
  readonly input: unknown;
  readonly output: unknown;
  /** The times that the model got, if they were known. */
  readonly times?: OperationTimes;
}

/** The code of a violation kind, and the values involved. */
export interface Finding<C extends string = string, F extends Facts = Facts> {
  readonly code: C;
  readonly facts: F;
  /**
   * A sentence that becomes a note with the code `advice`, such as a declaration that would make the behaviour legal.
   * Unlike the facts, it has no part in deciding whether two failures are the same.
   */
  readonly advice?: string | undefined;
  /** Further observations, which continue the violation's sentence but are not compared. @internal */
  readonly detail?: string | undefined;
  /** A guess about the reason. @internal */
  readonly note?: ReportNote | undefined;
  /** Whether no safe Raft does this, although the check is stricter than safety. @internal */
  readonly isUnsafe?: boolean;
  /** The answer at fault. Like `advice`, it has no part in comparing failures. @internal */
  readonly wrongAnswer?: WrongAnswer | undefined;
}

/** The union of the findings that the violation kinds `B` describe. */
export type FindingOf<B extends Breaches> = {
  [C in keyof B & string]: Finding<C, Parameters<B[C]['words']>[0]>;
}[keyof B & string];

/**
 * Declares a violation kind and the type of its facts.
 *
 * @throws RaftSimError E_USAGE if `words` is not a function.
 * @example breach<{ server: PeerId }>({ words: ({ server }) => `n${server} leads.` })
 */
export function breach<F extends Facts>(given: Breach<F>): Breach<F> {
  argumentsOf('breach').object('breach', given).function('words', Reflect.get(given, 'words'));
  return given;
}
