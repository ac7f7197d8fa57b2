/**
 * What a check may need to see of a peer. A check lists its needs in `observes`, and an adapter lists
 * what it cannot show. Neither has to know the other.
 */

/** Something that a check reads. A check does not run for a peer that cannot show it. */
export type Observation =
  /** What messages assert about their senders, from `Peer.claims`. */
  | 'claims'
  /** Which messages are a leader's, from `Peer.kinds`. */
  | 'kinds'
  /** The term, vote and log on the disk. A peer that stores them in blobs hides them. */
  | 'disk'
  /** The entries in the view that are not applied yet. */
  | 'log'
  /** The operations and answers of clients, from `Peer.service`. */
  | 'service'
  /** Which writes a server has acknowledged, from `Peer.acknowledges` or a class's own store. */
  | 'acknowledgements'
  /** The end of every call, from `Peer.acknowledges`. */
  | 'returns'
  /** The promise `Peer.stableLeader`. */
  | 'stable leader'
  /** A leader's match indices. */
  | 'progress'
  /** A leader's own next indices, as opposed to ones that its adapter derives from the match indices. */
  | 'next index'
  /** The configuration that a server uses. */
  | 'configuration'
  /** The leader that a follower knows. */
  | 'leader'
  /** The terms of the entries in the view. */
  | 'entry terms'
  /** A read that neither a lease nor a look at the clock can explain. */
  | 'reads without a lease'
  /** A server's own commit index, as opposed to one inferred from what it applies. */
  | 'commit index'
  /** A server's own applied index, as opposed to one that its adapter keeps. */
  | 'applied index'
  /** Which entries a state machine has applied. */
  | 'applied entries'
  /** The state of a state machine after each entry. */
  | 'applied states'
  /** Which replies grant a vote. */
  | 'votes'
  /** Which servers may have supported a candidate. */
  | 'supporters'
  /** The logs of candidates and voters at the time of an election. */
  | 'candidate logs'
  /** Which entries a reply acknowledges. */
  | 'acknowledged entries'
  /** Which entry holds a client's write. */
  | 'logged writes'
  /** The index at which a read is served. */
  | 'served reads'
  /** Which input has caused the changes of a step. */
  | 'causes of changes'
  /** The index, term and state of each snapshot that a server takes or installs. */
  | 'snapshots'
  /** The term, vote and snapshot that a server stores and loads. */
  | 'stored state';

/** What an adapter cannot show, each with the reason or with what the user must add. */
export type Hidden = Readonly<Partial<Record<Observation, string>>>;
