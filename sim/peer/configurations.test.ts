/** Configurations that are malformed or name unknown servers, from a peer or from a file. */
import { describe, expect, test } from '@jest/globals';
import type { Configuration } from '../../contract/index.ts';
import { modernRaft, raft } from '../../raft/index.ts';
import { runSchedule } from '../run.ts';
import { CALM_CONFIG } from '../schedule/config.ts';
import type { Schedule } from '../schedule/schedule.ts';
import { parseScheduleFile, printScheduleFile } from '../schedule/file/schedule-file.ts';
import { errorOf } from '../../test/error-of.ts';

const calm: Schedule = {
  scenario: 'test',
  seed: { high: 0, low: 1 },
  config: { ...CALM_CONFIG, peers: 3 },
  faults: [{ kind: 'reconfigure', atUs: 2_000_000, forUs: 0, voters: [1, 2], learners: [3] }],
};

const NONSENSE = [
  ['a server that is not there', { voters: [1, 9], outgoing: [], learners: [] }],
  ['no list', { voters: 3, outgoing: [], learners: [] }],
  ['nothing', null],
] as unknown as readonly (readonly [string, Configuration])[];

describe.each(NONSENSE)('a configuration with %s violates the contract', (_, configuration) => {
  test('in the log', () => {
    const peer: typeof modernRaft = {
      ...modernRaft,
      step(config, before, input) {
        const { state, effects } = modernRaft.step(config, before, input);
        const written = effects.map((effect) =>
          effect.type === 'appendEntries' && effect.entries[0]?.kind === 'config'
            ? { ...effect, entries: [{ ...effect.entries[0], configuration }] }
            : effect,
        );
        return { state, effects: written };
      },
    };
    const { violation } = runSchedule(peer, calm);
    expect(violation).toMatchObject({ property: 'Peer Contract', code: 'returned-misshapen' });
    expect(violation?.message).toContain('configuration.voters');
  });
});

test.each(NONSENSE.slice(1))('a view that shows %s violates the contract', (_, configuration) => {
  const peer: typeof raft = { ...raft, view: (state) => ({ ...raft.view(state), configuration }) };
  expect(runSchedule(peer, { ...calm, faults: [] }).violation?.property).toBe('Peer Contract');
});

test('rejects a file that requests such a server', () => {
  const bad = { ...calm, config: { ...calm.config, peers: 2 } };
  const text = printScheduleFile({
    engine: { name: 'raft-sim', version: '0.0.0', semantics: 3 },
    peer: { name: 'modern-raft' },
    schedule: bad,
    expect: null,
  });
  expect(errorOf(() => parseScheduleFile(text, 'bad.json'))).toMatchObject({ code: 'E_SCHEMA' });
});
