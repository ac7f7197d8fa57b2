/** Passes that keep the decisions and make the rest plainer: the world around them, what they say, the names in them. */
import type { PeerId } from '../../contract/peer.ts';
import { commandOf } from '../../sim/node/clients.ts';
import { withBootstrap } from '../../sim/schedule/bootstrap.ts';
import { CALM_CONFIG, type SimulationConfig } from '../../sim/schedule/config.ts';
import type { Decision } from '../../sim/schedule/decision.ts';
import { withLost } from '../../sim/schedule/lost-for-good.ts';
import type { Pass } from './pass.ts';
import { mapped, renamed, withPeers } from './rename.ts';

/** A calmer world: everybody votes and comes back, clocks run true, disks and services take no time, all else as in a calm cluster. */
export const calmTheWorld: Pass = {
  name: 'calm the world',
  *offer(start) {
    let current = start;
    for (const calmer of CALMER) {
      const { config } = current.schedule;
      const tried = calmer(config);
      if (JSON.stringify(tried) === JSON.stringify(config)) continue;
      current = (yield { base: current, decisions: current.decisions, config: tried }) ?? current;
    }
  },
};

const CALMER: readonly ((config: SimulationConfig) => SimulationConfig)[] = [
  (config) => withBootstrap(config, undefined),
  (config) => withLost(config, []),
  (config) => withLost(config, config.lostForGood?.slice(1) ?? []),
  (config) => withLost(config, config.lostForGood?.slice(0, -1) ?? []),
  (config) => ({ ...config, clocks: { ...config.clocks, ratePpm: [], unbounded: undefined } }),
  (config) => ({ ...config, clocks: { ratePpm: [] } }),
  (config) => ({ ...config, disk: { ...config.disk, writeMinUs: 0, writeMaxUs: 0 } }),
  (config) => ({ ...config, service: { ...config.service, applyMinUs: 0, applyMaxUs: 0 } }),
  (config) => ({ ...config, raft: CALM_CONFIG.raft }),
  (config) => ({
    ...config,
    raft: { ...CALM_CONFIG.raft, noopOnElection: config.raft.noopOnElection },
  }),
  (config) => ({
    ...config,
    raft: {
      ...CALM_CONFIG.raft,
      maxEntriesPerMessage: config.raft.maxEntriesPerMessage,
      maxInflight: config.raft.maxInflight,
    },
  }),
  (config) => ({
    ...config,
    // What carries the messages is no detail: peers may count on it.
    network: { ...CALM_CONFIG.network, transport: config.network.transport },
    clients: { ...CALM_CONFIG.clients, count: 0 },
    limits: CALM_CONFIG.limits,
    disk: {
      ...CALM_CONFIG.disk,
      writeMinUs: config.disk.writeMinUs,
      writeMaxUs: config.disk.writeMaxUs,
    },
  }),
];

/** Crashes that lose all or nothing of what was being written, messages that arrive once. */
export const simplerWords: Pass = {
  name: 'simplify decisions',
  *offer(start) {
    let current = start;
    for (let i = 0; i < current.decisions.length; i++) {
      for (const simpler of simplerThan(current.decisions[i]!)) {
        const decisions = current.decisions.with(i, simpler);
        const accepted = yield { base: current, decisions };
        if (accepted === null) continue;
        current = accepted;
        break;
      }
    }
  },
};

function simplerThan(decision: Decision): Decision[] {
  if (decision.do !== 'crash') return [];
  const { node, writes, torn } = decision;
  const simpler: Decision[] = [];
  if (writes > 0) simpler.push({ do: 'crash', node, writes: 0, torn: null });
  if (torn !== null) simpler.push({ do: 'crash', node, writes, torn: null });
  return simpler;
}

function placesOf(decision: Decision): PeerId[] {
  if (decision.do === 'deliver') return [decision.from, decision.to];
  return decision.do === 'disconnect' ? [decision.node, decision.other] : [decision.node];
}

/** Servers in the order in which they appear, commands counted from one: as a person would have named them. */
export const plainNames: Pass = {
  name: 'rename',
  *offer(start) {
    const { peers } = start.schedule.config;
    const order: PeerId[] = [];
    for (const decision of start.decisions) {
      for (const place of placesOf(decision)) if (!order.includes(place)) order.push(place);
    }
    for (let id = 1; id <= peers; id++) if (!order.includes(id)) order.push(id);
    const nameOf = (id: PeerId): PeerId => order.indexOf(id) + 1;
    const config = withPeers(start.schedule.config, peers, nameOf);
    const named = (yield { base: start, ...renamed(start, nameOf), config }) ?? start;
    let count = 0;
    const plain = mapped(named, (decision) =>
      decision.do === 'propose' ? { ...decision, command: commandOf(1, ++count) } : decision,
    );
    yield { base: named, ...plain };
  },
};
