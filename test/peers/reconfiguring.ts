/**
 * Log shipping with membership changes by joint consensus. The first change is automatic: the last
 * server becomes a learner, and is then promoted if it did not vote initially. An operator requests
 * the later changes.
 */
import type { Configuration, Effect, Peer, PeerConfig, StepResult } from '../../contract/index.ts';
import {
  configurationIn,
  configurationOf,
  extend,
  logShipping,
  PRIMARY,
  type ShippingMessage,
  type ShippingState,
} from '../log-shipping-peer.ts';

type Result = StepResult<ShippingState, ShippingMessage>;

/**
 * Whether the primary may append a configuration: the previous one, or some entry, is committed.
 */
function mayChange({ id }: PeerConfig, { leads, log, commit }: ShippingState): boolean {
  const last = log.findLastIndex(({ kind }) => kind === 'config');
  return id === PRIMARY && leads && commit > Math.max(0, last);
}

/** The next automatic change, if any: leaving a joint configuration, or moving the last server. */
function nextChange(config: PeerConfig, { log }: ShippingState): Configuration | null {
  const { peers, bootstrap } = config;
  const { voters, outgoing, learners } = configurationOf(config, log);
  if (outgoing.length > 0) return { voters, outgoing: [], learners };
  const changes = log.filter(({ kind }) => kind === 'config').length;
  const last = peers.slice(-1);
  if (log.length > 0 && changes === 0) {
    const others = peers.slice(0, -1);
    const all = bootstrap.voters.length === peers.length;
    return { voters: others, outgoing: all ? peers : [], learners: last };
  }
  const learns = bootstrap.voters.length < peers.length && changes === 1;
  return learns ? { voters: peers, outgoing: voters, learners: [] } : null;
}

function change(state: ShippingState, configuration: Configuration): Result {
  return extend(state, [{ term: state.term, kind: 'config', configuration }]);
}

export const reconfiguring: Peer<ShippingState, ShippingMessage, 'reconfigure'> = {
  ...logShipping,
  name: 'reconfiguring',
  inputs: ['reconfigure'],
  step(config, before, input): Result {
    if (input.type === 'reconfigure') {
      const { id, voters, learners } = input;
      const { voters: outgoing, outgoing: leaving } = configurationOf(config, before.log);
      if (!mayChange(config, before) || leaving.length > 0) {
        return { state: before, effects: [{ type: 'requestDropped', id, leader: PRIMARY }] };
      }
      const { state, effects } = change(before, { voters, outgoing, learners });
      const { log, term } = state;
      const accepted = { type: 'proposalAccepted', id, index: log.length, term } as const;
      return { state, effects: [...effects, accepted] };
    }
    const { state, effects } = logShipping.step(config, before, input);
    const next =
      input.type === 'timer' && mayChange(config, state) ? nextChange(config, state) : null;
    if (next === null) return { state, effects };
    const changed = change(state, next);
    const all: Effect<ShippingMessage>[] = [...effects, ...changed.effects];
    return { state: changed.state, effects: all };
  },
  view: (state) => ({
    ...logShipping.view(state),
    configuration: configurationIn(state.log),
  }),
};
