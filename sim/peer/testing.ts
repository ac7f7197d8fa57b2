/** Test helpers that make the built-in Raft misbehave. */
import type { Effect, PeerView } from '../../contract/index.ts';
import { raft } from '../../raft/index.ts';
import { scenarioNamed } from '../../scenarios/index.ts';
import type { Seed } from '../random/choose.ts';
import type { Schedule } from '../schedule/schedule.ts';

export type Raft = typeof raft;

/** Returns a revoked proxy, which throws on every access. */
export const revoked = (): never => {
  const { proxy, revoke } = Proxy.revocable({}, {});
  revoke();
  return proxy as never;
};

/** Overrides fields in all effects of one type. */
export function effects(type: Effect['type'], fields: () => object): Partial<Raft> {
  return {
    step(config, state, input) {
      const result = raft.step(config, state, input);
      const changed = result.effects.map((each) =>
        each.type === type ? { ...each, ...fields() } : each,
      );
      return { ...result, effects: changed };
    },
  };
}

/** Overrides fields in a leader's view. */
export function shows(fields: (view: PeerView) => object): Partial<Raft> {
  return {
    view(state) {
      const view = raft.view(state);
      if (view.role !== 'leader') return view;
      const { role, term, votedFor, leader, commitIndex, lastApplied, log, progress } = view;
      const plain = { role, term, votedFor, leader, commitIndex, lastApplied, log, progress };
      return { ...plain, ...fields(view) };
    },
  };
}

export function showsLog(fields: object): Partial<Raft> {
  return shows(({ log }) => {
    const { snapshotIndex, snapshotTerm, lastIndex, lastTerm } = log;
    const entryAt = (index: number): unknown => log.entryAt(index);
    return { log: { snapshotIndex, snapshotTerm, lastIndex, lastTerm, entryAt, ...fields } };
  });
}

/** Returns a chaos schedule with snapshots enabled, which not every seed has. */
export function scheduleOf(seed: Seed): Schedule {
  const { config, ...drawn } = scenarioNamed('chaos')!.draw(seed, 3);
  const service = { ...config.service, snapshotEvery: 3 };
  return { scenario: 'chaos', seed, ...drawn, config: { ...config, service } };
}
