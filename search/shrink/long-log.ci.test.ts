import { expect, test } from '@jest/globals';
import { run } from '../../api/run.ts';
import { raft } from '../../raft/index.ts';
import { withClients } from '../../scenarios/subject.ts';
import { foundSchedule } from '../../test/found-seed.ts';
import { shrinkWithin } from './driver.ts';

const schedule = foundSchedule(
  'a long log',
  4_000,
  (seed) => run(raft, { seed, servers: 3 }).schedule,
  ({ walk }) => walk?.walker.direction?.commands === 1_100,
);

/** Shrinks a run of 1,100 commands, in which a leader throws at a follower that lacks `limit` entries. */
function shrinkOverflow(limit: number, events: number) {
  const step: typeof raft.step = (config, state, input) => {
    const match = input.type === 'message' ? state.progress?.[input.from]?.matchIndex : undefined;
    if (match !== undefined && state.log.lastIndex - match >= limit) throw new Error('overflow');
    return raft.step(config, state, input);
  };
  const passes: string[] = [];
  const onProgress = ({ pass }): number => passes.push(pass);
  const peer = withClients({ ...raft, step });
  const { first, best } = shrinkWithin(peer, schedule, { events, onProgress })!.result;
  const commands = ({ decisions }): number => decisions.filter((d) => d.do === 'propose').length;
  return { before: commands(first), after: commands(best), passes: new Set(passes) };
}

test('a failure that needs many commands keeps about those, and skips the expensive passes', () => {
  const { before, after, passes } = shrinkOverflow(250, 20_000);
  expect(before).toBeGreaterThanOrEqual(1_100);
  expect(after).toBeLessThan(275);
  expect([...passes].slice(0, 2)).toEqual(['begin', 'remove commands']);
  expect(passes).not.toContain('remove kinds');
});

test('a failure that needs few commands is shrunk as usual afterwards', () => {
  const { after, passes } = shrinkOverflow(50, 30_000);
  expect(after).toBeLessThanOrEqual(55);
  expect(passes).toContain('remove kinds');
});
