/**
 * What a broken property reports: a code and facts, as plain data. Code that compares failures, traces their causes or draws
 * them reads these. The sentence for people is made once, when the run ends, and no code reads it.
 */
import type { PeerId } from '../../contract/peer.ts';
import { argumentsOf } from '../../lib/arguments.ts';

/**
 * Plain data by name: servers, terms, indices, entries. Two findings with the same code are the same failure even if numbers
 * and entries differ. They are different failures if a text differs (kind of message, name of a timer), or if a fact is
 * missing or undefined in only one of them. Use null for a fact that is present but empty.
 */
export type Facts = Readonly<Record<string, unknown>>;

/**
 * Earlier steps of the run that a finding refers to, for the reader to look up next. record/cause/references.ts finds them.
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
  /** Some server first wrote an entry of `term` at `index`. */
  | { readonly kind: 'first-write'; readonly index: number; readonly term: number }
  /** Some server first committed `index`; `term` is the entry's term, if the story should mention it. */
  | { readonly kind: 'first-commit'; readonly index: number; readonly term?: number }
  /** Some server's service first applied `index`. */
  | { readonly kind: 'first-apply'; readonly index: number }
  /** Servers acknowledged the log up to `index`: every server that did, or only `from`; to any server, or only `to`. */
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
  /** `server` last wrote the entry at this index; or anything to its log; or a configuration; or its term and vote. */
  | {
      readonly kind: 'last-write';
      readonly server: PeerId;
      readonly of: number | 'log' | 'configuration' | 'term and vote';
    }
  /** `server` last handed `index` to its service. */
  | { readonly kind: 'handed-over'; readonly server: PeerId; readonly index: number }
  /** `server` last sent a message of this `type` and term to `to`. */
  | {
      readonly kind: 'last-send';
      readonly server: PeerId;
      readonly to: PeerId;
      readonly type: string;
      readonly term: number;
    }
  /** A client first saw the effect of `index`. */
  | { readonly kind: 'first-shown'; readonly index: number }
  /** A client first got the answer to `request` (`c3.9`); `operation` tells both in words. */
  | { readonly kind: 'answered'; readonly request: string; readonly operation: string }
  /**
   * Everything that happened at `server`, because the finding compares what it holds now. The story does not mention it, but
   * it belongs to the violation's causal past.
   */
  | { readonly kind: 'held-by'; readonly server: PeerId };

/** What the offending server did: one side of a conflict. The first reference that is found is the other side. */
export interface Offence {
  /** A main clause: `n2 was elected leader of term 1`. Default: the words of the breach. */
  readonly words?: string;
  /** The step that did it, if the rule may notice later, as when a vote waits for the disk. Default: the last step. */
  readonly at?: Reference;
  /** The log index in dispute. */
  readonly index?: number;
}

/** One way in which a property breaks. Methods, so that breaches of different facts go into one table. */
export interface Breach<F extends Facts = Facts> {
  /** Who broke it, where, with which values: one sentence. */
  words(facts: F): string;
  /** What the offence conflicts with, the most telling first. Default: nothing. */
  refersTo?(facts: F): readonly Reference[];
  offence?(facts: F): Offence;
  /** Lines of a drawing that says it better than words. Default: none. */
  drawing?(facts: F): readonly string[];
}

/** By code: `second-leader`. */
export type Breaches = Readonly<Record<string, Breach>>;

/** Which breach it was, and with which values. */
export interface Finding<C extends string = string, F extends Facts = Facts> {
  readonly code: C;
  readonly facts: F;
}

/** The findings that a table of breaches can describe. */
export type FindingOf<B extends Breaches> = {
  [C in keyof B & string]: Finding<C, Parameters<B[C]['words']>[0]>;
}[keyof B & string];

/** Declares the facts of a breach: `breach<{ server: PeerId; term: number }>({ words: ... })`. */
export function breach<F extends Facts>(given: Breach<F>): Breach<F> {
  argumentsOf('breach').object('breach', given).function('words', Reflect.get(given, 'words'));
  return given;
}
