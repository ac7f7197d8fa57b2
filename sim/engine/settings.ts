/**
 * A peer and a schedule determine a run. Commands and tests may give the peer a service and configured
 * options, so the schedules that they hand out must hold these settings.
 */
import type { FileTraits } from '../../contract/files.ts';
import type { OptionSpec, Peer, PeerMessage } from '../../contract/index.ts';
import { completePeer, Traits, type CompletePeer } from '../peer/complete-peer.ts';
import { DecoratedPeer } from '../peer/decorated-peer.ts';
import { keyValue } from '../peer/key-value.ts';
import type { SimulationConfig } from '../schedule/config.ts';
import type { Schedule } from '../schedule/schedule.ts';

export interface ConfiguredOption extends OptionSpec {
  /** Whether the default comes from a configuration, and not from the peer's own code. */
  readonly isConfigured?: boolean;
}

/**
 * Adds the settings of `peer` that `schedule` lacks. The peer's own defaults are left out, because
 * a peer without those options could not run the result.
 *
 * Journals digest the output of `Scenario.draw` and `parseScheduleFile`, so neither may call this.
 */
export function withSettingsOf(
  peer: Pick<Peer, 'service' | 'options' | 'adapterTraits'>,
  schedule: Schedule,
): Schedule {
  let { config } = schedule;
  for (const [name, spec] of Object.entries<ConfiguredOption>(peer.options ?? {})) {
    if (spec.isConfigured === true && config.options?.[name] === undefined)
      config = { ...config, options: { ...config.options, [name]: spec.default } };
  }
  if (peer.service === keyValue && config.defaultService !== true)
    config = { ...config, defaultService: true };
  const files = peer.adapterTraits?.files;
  if (files !== undefined && (config.fileCrashes ?? 'unstated') === 'unstated')
    config = { ...config, fileCrashes: losesPower(files, config) ? 'power' : 'kill' };
  return config === schedule.config ? schedule : { ...schedule, config };
}

/** Whether a crash that is drawn in a run with `config` may be a power loss. */
export function losesPower(files: FileTraits, { fileCrashes }: SimulationConfig): boolean {
  if (fileCrashes === undefined) return files.losesPower;
  return fileCrashes === 'unstated' ? files.losesPowerIfUnstated : fileCrashes === 'power';
}

/** Completes `given`, and adds the default service if `config` asks for it and the peer has none. */
export function peerOfRun<S, M extends PeerMessage>(
  given: Peer<S, M>,
  config: SimulationConfig,
): CompletePeer<S, M> {
  const peer = completePeer(given);
  if (config.defaultService !== true || peer.service !== undefined) return peer;
  return new DecoratedPeer(peer, Object.assign(new Traits(peer), { service: keyValue }));
}
