/** The fields of a view in which an adapter may have only a placeholder, or the simulator's inference. */
import type { Peer } from '../contract/peer.ts';

export const HIDEABLE_FIELDS = [
  'votedFor',
  'leader',
  'commitIndex',
  'lastApplied',
  'nextIndex',
  'progress',
  'log',
] as const;

export type HiddenField = (typeof HIDEABLE_FIELDS)[number];

export const HIDDEN_LOGS = 'The logs are unknown. This is only what the simulator has inferred.';

/** Whether the vote in a view may come from the replies of a lab solution. It then says nothing about a restart. */
export function infersVote({ adapterTraits }: Pick<Peer, 'adapterTraits'>): boolean {
  return adapterTraits?.showsOwnVote === false;
}

export function hiddenFields({
  adapterTraits,
  storage,
}: Pick<Peer, 'adapterTraits' | 'storage'>): readonly HiddenField[] {
  const { hidden = {}, files } = adapterTraits ?? {};
  const isHidden = {
    votedFor: files?.showsVote === false,
    leader: hidden.leader !== undefined,
    commitIndex: hidden['commit index'] !== undefined,
    lastApplied: hidden['applied index'] !== undefined,
    nextIndex: hidden['next index'] !== undefined,
    progress: hidden.progress !== undefined,
    log: storage === 'hidden' || hidden.log !== undefined,
  };
  return HIDEABLE_FIELDS.filter((name) => isHidden[name]);
}
