/**
 * A cluster whose servers run different versions of a peer, as in a rolling upgrade. The version is
 * chosen each time a server starts. States record their version, so they can be stored, compared
 * and restored as usual.
 *
 * The newest version classifies, describes and checks all messages, so it must understand those of
 * every other version. A version never receives an input that it does not handle; clients see such
 * a request as rejected. Every version gets the needs and options of all versions, and the newest
 * definition of an option wins.
 */
import { FREEDOMS, freedomsOf } from '../../contract/freedoms.ts';
import {
  NONE,
  OPTIONAL_INPUTS,
  STATES,
  type AnyInput,
  type Durable,
  type Effect,
  type Peer,
  type PeerConfig,
  type PeerId,
  type PeerMessage,
  type PeerView,
  type StepResult,
} from '../../contract/index.ts';
import { sameCommand } from '../node/commands.ts';
import type { Checked, OwnInvariant } from '../check/invariants/own.ts';
import { completePeer, type CompletePeer } from './complete-peer.ts';
import { DecoratedPeer } from './decorated-peer.ts';
import { argumentsOf } from '../../lib/arguments.ts';
import { withMembers } from '../../lib/with-members.ts';

/** A server's state, and the index of its version in the list. */
export interface VersionedState {
  readonly version: number;
  readonly state: unknown;
}

/**
 * The version that a server runs from its `incarnation`-th start on, as an index into the list of
 * versions.
 */
export type VersionOf = (server: PeerId, incarnation: number) => number;

/**
 * A peer that runs `versions[versionOf(server, incarnation)]` at each server, with the oldest
 * version first. `versionOf` must be pure. Throws RangeError if there are no versions.
 *
 * Servers and their starts both count from 1.
 *
 * @example
 * // Every server comes back with the new version when it restarts.
 * const upgrade = mixedVersions([mine, mineNext], (server, start) => (start > 1 ? 1 : 0));
 * runSchedule(upgrade, schedule);
 */
export function mixedVersions<M extends PeerMessage>(
  versions: readonly Peer<unknown, M>[],
  versionOf: VersionOf,
): CompletePeer<VersionedState, M> {
  argumentsOf('mixedVersions').list('versions', versions).function('versionOf', versionOf);
  const complete = versions.map((each) => completePeer(each));
  const newest = complete.at(-1);
  if (newest === undefined) throw new RangeError('mixedVersions: expected at least one version');
  const [sizes, ...others] = versions.flatMap(({ clusterSizes: own }) => (own ? [own] : []));
  const declared = {
    kinds: versions.at(-1)!.kinds,
    clusterSizes: sizes?.filter((size) => others.every((each) => each.includes(size))),
  };
  // Users extend a peer with a spread, which would drop the methods of a class.
  return withMembers(Object.assign(new MixedPeer(newest, complete, versionOf), declared), {});
}

class MixedPeer<M extends PeerMessage> extends DecoratedPeer<VersionedState, M> {
  private readonly versions: readonly CompletePeer<unknown, M>[];
  private readonly versionOf: VersionOf;

  constructor(
    newest: CompletePeer<unknown, M>,
    versions: readonly CompletePeer<unknown, M>[],
    versionOf: VersionOf,
  ) {
    const needs = [...new Set(versions.flatMap((version) => version.needs))];
    // Fail writes only if every version handles that. Otherwise a write would vanish silently.
    const inputs = [...new Set(versions.flatMap((version) => version.inputs))].filter(
      (input) => input !== 'writeFailed' || versions.every((each) => each.inputs.includes(input)),
    );
    const options = Object.fromEntries(versions.flatMap(({ options: own }) => Object.entries(own)));
    const storage = versions.find((version) => version.storage !== undefined)?.storage;
    const kinds = new Set(versions.map(({ states: kind }) => kind));
    super(newest as CompletePeer<never, M>, {
      ...newest,
      needs,
      design: [...new Set(versions.flatMap((version) => version.design))],
      stableLeader:
        versions.every((each) => sameCommand(each.stableLeader, newest.stableLeader)) &&
        newest.stableLeader,
      inputs,
      surelyHandles: inputs.filter((input) =>
        versions.every((each) => each.inputs.includes(input)),
      ),
      options,
      storage,
      ownInvariants: ownInvariantsOfAll(versions),
      adapterTraits: {
        ...newest.adapterTraits,
        freedoms: FREEDOMS.filter((freedom) =>
          versions.every((each) => freedomsOf(each).includes(freedom)),
        ),
        shownBy: (state) => state,
        ownStateOf(mixed) {
          const { version, state } = mixed as VersionedState;
          const { adapterTraits } = versions[version]!;
          return adapterTraits === undefined ? mixed : adapterTraits.ownStateOf?.(state);
        },
        sharesClock: versions.some(({ adapterTraits }) => adapterTraits?.sharesClock === true),
        awaitsTransfers: versions.every(
          ({ adapterTraits }) => adapterTraits?.awaitsTransfers === true,
        ),
      },
      followerReads: versions.every(({ followerReads }) => followerReads === true),
      rejoinsEmpty: versions.every(({ rejoinsEmpty }) => rejoinsEmpty === true),
      learners: versions.every(({ learners }) => learners !== false),
      lateReplies: versions.every(({ lateReplies }) => lateReplies !== false),
      // A version that makes no promise does not report that its calls return.
      acknowledges: versions.every(({ acknowledges }) => acknowledges) ? 'committed' : undefined,
      // Use the weakest guarantee of any version, because any server may run it.
      states: STATES.findLast((kind) => kinds.has(kind))!,
      savesStates: versions.every(({ savesStates }) => savesStates),
    });
    this.versions = versions;
    this.versionOf = versionOf;
  }

  override init(
    config: PeerConfig,
    durable: Durable,
    incarnation = 1,
  ): StepResult<VersionedState, M> {
    const version = this.versionOf(config.id, incarnation);
    const { state, effects } = this.versions[version]!.init(config, durable, incarnation);
    return { state: { version, state }, effects };
  }

  override step(
    config: PeerConfig,
    { version, state: before }: VersionedState,
    input: AnyInput<M>,
  ): StepResult<VersionedState, M> {
    const peer = this.versions[version]!;
    if (!handles(peer, input))
      return { state: { version, state: before }, effects: declined(input) };
    const { state, effects } = peer.step(config, before, input);
    return { state: { version, state }, effects };
  }

  override save({ version, state }: VersionedState): VersionedState {
    return { version, state: this.versions[version]!.save(state) };
  }

  override restore(config: PeerConfig, saved: unknown): VersionedState {
    const { version, state } = saved as VersionedState;
    return { version, state: this.versions[version]!.restore(config, state) };
  }

  override view({ version, state }: VersionedState): PeerView {
    return this.versions[version]!.view(state);
  }
}

/** Each rule sees the servers that run a version with that rule. */
function ownInvariantsOfAll(versions: readonly Checked[]): readonly OwnInvariant[] | undefined {
  const byName = new Map<string, OwnInvariant>();
  for (const own of versions.flatMap(({ ownInvariants = [] }) => ownInvariants)) {
    const { rule } = own;
    const isSame = (byName.get(rule.name)?.rule ?? rule) === rule;
    argumentsOf('mixedVersions').that('invariant', rule.name, isSame, 'one rule object per name');
    const visible = (mixed: unknown): unknown => {
      const { version, state } = mixed as VersionedState;
      return versions[version]!.ownInvariants?.find((each) => each.rule === rule)?.visible(state);
    };
    byName.set(rule.name, { ...own, visible });
  }
  return byName.size === 0 ? undefined : [...byName.values()];
}

function handles({ inputs }: { readonly inputs: readonly string[] }, { type }: AnyInput): boolean {
  return !OPTIONAL_INPUTS.some((optional) => optional === type) || inputs.includes(type);
}

/** Rejects an input that a version does not handle. */
function declined(input: AnyInput): readonly Effect<never>[] {
  return 'id' in input ? [{ type: 'requestDropped', id: input.id, leader: NONE }] : [];
}
