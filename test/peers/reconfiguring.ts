/**
 * Log shipping whose cluster changes while it works, by way of joint configurations: at first by itself, the last server
 * leaves the voters and goes on as a learner, or votes in the end if it did not vote at first; and then as an operator wants it.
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

/** Whether the primary may append a configuration: the one before it is committed, and so is an entry of its own. */
function mayChange({ id }: PeerConfig, { leads, log, commit }: ShippingState): boolean {
  const last = log.findLastIndex(({ kind }) => kind === 'config');
  return id === PRIMARY && leads && commit > Math.max(0, last);
}

/** What follows by itself: a joint configuration ends, and whoever was there from the beginning does not vote for ever. */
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
