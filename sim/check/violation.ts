/** A violation: the finding that ended a run, the property it breaks, and the sentence for people. */
import type { OptionalInput, PeerId } from '../../contract/peer.ts';
import type { Breaches, Facts, Finding, Offence, Reference } from './finding.ts';

/** Something that must hold in every run. */
export interface Property {
  /** As the field calls it: `Election Safety`. */
  readonly name: string;
  /**
   * `end-to-end` properties are promised to users of the protocol. `local` ones are stricter rules about one peer: they
   * break long before the damage shows, but another correct protocol might not keep them.
   */
  readonly kind: 'end-to-end' | 'local' | 'liveness' | 'contract';
  /** The property in one sentence, for reports. */
  readonly statement: string;
  /** Where it comes from: `Raft §5.2`. */
  readonly source: string;
  /** Each way to break it. */
  readonly breaches: Breaches;
  /**
   * What a finding compares; events outside the causal past of that cannot have contributed. `own`: the history of the
   * server that broke the property. `references`: that history, and the steps that the finding refers to. Omitted: the
   * finding is about something missing, or about the whole run.
   */
  readonly compares?: 'own' | 'references';
  /**
   * A rule of one way to keep the books, not of the protocol: a correct peer may break it all the time. It is checked only
   * for peers that opt in (`Peer.rules`), and in runs that ask for it.
   */
  readonly bookkeeping?: true;
  /**
   * The rule checks servers against the claims of their messages (`Peer.claims`); without claims it has nothing to check.
   */
  readonly judgesClaims?: true;
  /** The rule judges what comes of this input, so it is one for peers that handle it only (`Peer.inputs`). */
  readonly judges?: OptionalInput;
  /** The rule judges what the cluster does for clients, so it is one for peers that say what that is (`Peer.service`). */
  readonly judgesService?: true;
  /** The rule reads what servers write of their logs; of a peer that keeps its log in blobs nothing can be read. */
  readonly readsDisk?: true;
  /** The rule reads the log in the view, beyond what is applied; some peers do not show that. */
  readonly readsLog?: true;
  /** The check reads this member of the view, which a peer may leave out. */
  readonly readsView?: 'progress' | 'configuration';
  /**
   * Peers with leases keep it only while clocks stay within their bounds. In a run whose clocks do
   * not, a violation is excused: it is counted, and the run continues. In `onRead` and `onAnswer`
   * that applies only to a stale read that a deposed leader's lease could have allowed.
   */
  readonly trustsClocks?: true;
}

/** A property broken in a run: plain data, so that it can cross from a worker. */
export interface Violation extends Pick<Property, 'kind' | 'statement' | 'source' | 'compares'> {
  readonly property: string;
  /** Which of the property's breaches it was, and with which values. */
  readonly code: string;
  readonly facts: Facts;
  readonly refersTo: readonly Reference[];
  readonly offence?: Offence;
  /** One sentence for people about how it broke here; no code reads it. */
  readonly message: string;
  /** Lines of a drawing for people, if there is one. */
  readonly drawing?: readonly string[];
  readonly peer: PeerId;
}

/** `finding` as a violation of `property` by `peer`. Throws if the property has no breach of its code. */
export function violationOf(property: Property, peer: PeerId, finding: Finding): Violation {
  const { name, kind, statement, source, breaches, compares } = property;
  const { code, facts } = finding;
  const breach = Object.hasOwn(breaches, code) ? breaches[code] : undefined;
  if (breach === undefined) throw new Error(`${name} found '${code}', which its breaches lack`);
  return {
    property: name,
    kind,
    statement,
    source,
    ...(compares === undefined ? {} : { compares }),
    code,
    facts,
    refersTo: breach.refersTo?.(facts) ?? [],
    ...(breach.offence === undefined ? {} : { offence: breach.offence(facts) }),
    message: breach.words(facts),
    ...(breach.drawing === undefined ? {} : { drawing: breach.drawing(facts) }),
    peer,
  };
}
