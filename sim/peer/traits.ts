/** The constant properties of a peer, with defaults filled in. Decorators of a peer have the same ones. */
import type {
  MessageMeaning,
  Need,
  OptionalInput,
  OptionSpecs,
  Peer,
  PeerMessage,
  Service,
  States,
  Storage,
  PeerConfig,
} from '../../contract/index.ts';

/** A peer that runs the audit on itself, inside its steps. */
export interface Audited {
  readonly isAudited?: boolean | undefined;
}

/** What an audited peer is told. */
export interface AuditedConfig extends PeerConfig {
  readonly disabledChecks?: readonly string[] | undefined;
}

export class Traits {
  readonly name: string;
  /** Names of the kinds of message, by number. */
  readonly messageKinds: readonly string[];
  /** The meaning of each kind. */
  readonly meanings: readonly (MessageMeaning | null)[];
  /** Whether the peer declares its kinds. If not, `messageKinds` grows as new ones appear. */
  readonly declaresKinds: boolean;
  /** Whether the peer declares the claims of its messages. */
  readonly makesClaims: boolean;
  /** The bookkeeping rules that the peer opts into, by name. */
  readonly rules: readonly string[];
  readonly needs: readonly Need[];
  /** The optional inputs that it handles. */
  readonly inputs: readonly OptionalInput[];
  /** Those of them that every server handles, whichever version of the peer it runs. */
  readonly surelyHandles: readonly OptionalInput[];
  /** Where it keeps its term, vote and log; undefined: it does not say, and so saves no blobs. */
  readonly storage: Storage | undefined;
  readonly options: OptionSpecs;
  /** What the cluster does for its clients, if the peer says so. */
  readonly service: Service | undefined;
  /** What a step does to the state that it is given. */
  readonly states: States;
  /** Whether a state can be had as data: it is some, or the peer saves it. */
  readonly savesStates: boolean;
  /** See {@link Audited}. */
  readonly isAudited?: boolean | undefined;

  constructor(traits: Traits) {
    this.name = traits.name;
    this.messageKinds = traits.messageKinds;
    this.meanings = traits.meanings;
    this.declaresKinds = traits.declaresKinds;
    this.makesClaims = traits.makesClaims;
    this.rules = traits.rules;
    this.needs = traits.needs;
    this.inputs = traits.inputs;
    this.surelyHandles = traits.surelyHandles;
    this.storage = traits.storage;
    this.options = traits.options;
    this.service = traits.service;
    this.states = traits.states;
    this.savesStates = traits.savesStates;
    this.isAudited = traits.isAudited;
  }
}

/** The traits of a peer as the user wrote it. */
export function traitsOf<S, M extends PeerMessage>(peer: Peer<S, M>): Traits {
  const { name, kinds, rules = [], needs = [], inputs = [], options = {} } = peer;
  const { service, states = 'immutable', storage } = peer;
  return {
    name,
    messageKinds: Object.keys(kinds ?? {}),
    meanings: Object.values(kinds ?? {}),
    declaresKinds: kinds !== undefined,
    makesClaims: peer.claims !== undefined,
    rules,
    needs,
    inputs,
    surelyHandles: inputs,
    storage,
    options,
    service,
    states,
    savesStates: states === 'immutable' || peer.save !== undefined,
    isAudited: (peer as Audited).isAudited,
  };
}
