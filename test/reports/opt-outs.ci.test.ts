/** A report names the option that leaves out power losses or silent servers if, and only if, its failure needs them. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { expectSafe, simulate } from '../../api/property/index.ts';
import { fuzz } from '../../node.ts';
import { findOptOuts } from '../../record/cause/opt-outs.ts';
import { runSchedule } from '../../sim/run.ts';
import { CALM_CONFIG } from '../../sim/schedule/config.ts';
import { toDecisions } from '../../sim/to-decisions.ts';
import { unsyncedClass, unsyncedProgram } from '../guests/unsynced.ts';
import { edited, hostVariant, STORING, WITHOUT_EXPRESS } from '../http/programs.ts';
import { PACKAGE } from '../program.ts';
import { awaitingAllVotes } from '../rejoin/peers.ts';
import { writeFiles } from '../write-files.ts';
import { runInFolder } from '../command-in-folder.ts';

const timed = (config, faults = []) => ({
  scenario: 'calm',
  seed: { high: 0, low: 1 },
  config: { ...CALM_CONFIG, peers: 3, healAtUs: 1_200_000, durationUs: 1_200_000, ...config },
  faults,
});

const CRASHES = timed(
  { silentServers: true },
  [1, 2, 3].map((node) => ({ kind: 'crash', node, atUs: 600_000 + node * 100_000, forUs: 50_000 })),
);
const FROZEN = timed({
  healAtUs: 1_000,
  durationUs: 7_000_000,
  lostForGood: [3],
  silentServers: true,
});

function notesOn(peer, schedule) {
  const { violation } = runSchedule(peer, schedule);
  expect(violation).not.toBeNull();
  return findOptOuts(peer, schedule, violation);
}

/** The options that a text names. */
const named = (text) =>
  text.replaceAll(/\s+/g, ' ').match(/files: 'kill'|silentServers[: \w]*/g) ?? [];

describe('among the faults of a run', () => {
  const FORGETFUL = [/if \(fs\.existsSync.*/, ''];
  /** Elections become rare, so that the stall has few events. */
  const UNANIMOUS = [
    ['2 * count > peers.length + 1', 'count > peers.length'],
    ['ELECTION_MS * (1', 'ELECTION_MS * (term > 5 ? 20 : 1) * (1'],
  ];

  test.each([
    ['never syncs', ['needs-power-loss'], () => unsyncedProgram(), CRASHES],
    ['never reads its file', [], () => unsyncedProgram({}, FORGETFUL), CRASHES],
    ['wants every vote', [], () => hostVariant({ server: UNANIMOUS }), FROZEN],
  ])('a program that %s needs %j', async (_, codes, host, schedule) => {
    expect(notesOn(await host(), schedule).map(({ code }) => code)).toEqual(codes);
  });

  test('a bug that only the timing of a run exposes needs neither', async () => {
    // Silence makes the request end by its timeout, but so does a refusal that is lost.
    const fatal = [
      '}).catch(() => null)',
      '}).catch((error) => { if (!error.cause) throw error; })',
    ];
    const peer = await hostVariant({ server: [fatal] });
    const refused = { ...FROZEN, config: { ...FROZEN.config, silentServers: undefined } };
    expect([runSchedule(peer, refused).violation, notesOn(peer, FROZEN)]).toEqual([null, []]);
  });

  test('a stored failure still fails after the user opts out, and says why', async () => {
    const { schedule } = toDecisions(await unsyncedProgram(), CRASHES);
    expect(notesOn(await unsyncedProgram({ files: 'kill' }), schedule)).toEqual([
      { code: 'needs-power-loss', text: expect.stringContaining('delete its file') },
    ]);
  });
});

describe('the way out is named', () => {
  test.each([
    [["files: 'kill'"], () => unsyncedClass(), CRASHES],
    [['silentServers: false'], () => awaitingAllVotes(2_000), FROZEN],
  ])('by a property: %j', async (options, host, schedule) => {
    const result = simulate(await host(), schedule, { failures: null });
    const message = await Promise.resolve(result).then(expectSafe).catch(String);
    expect(named(message)).toEqual(options);
  });

  // Nearly every run with a crash fails, so these tests rely on no particular seed.
  test('by fuzz() after shrinking', async () => {
    const { summary } = fuzz(await unsyncedProgram(), { runs: 30, servers: 3, shrink: 10 });
    expect(named(summary)).toEqual(["files: 'kill'"]);
  });

  test('by the commands fuzz and replay', async () => {
    const cwd = writeFiles(join(PACKAGE, 'unsynced-program'), {
      'server.js': edited('server.js', WITHOUT_EXPRESS, ...STORING),
      'adapter.ts': edited('adapter.ts'),
      'peer.ts': edited('peer.ts', [', restarts: false', '']),
    });
    const raftSim = (words) => runInFolder(`${words} --peer peer.ts`.split(' '), { cwd });
    const found = await raftSim(
      'fuzz --runs 30 --servers 3 --jobs 1 --no-shrink --reporter console --reporter junit=r.xml',
    );
    expect(readFileSync(join(cwd, 'r.xml'), 'utf8')).toContain('This failure needs a power loss');
    const replayed = await raftSim(`replay ${/File +(\S+)/.exec(found.out)[1]}`);
    expect([found, replayed].map(({ code, out }) => [code, named(out)])).toEqual([
      [1, ["files: 'kill'"]],
      [1, ["files: 'kill'"]],
    ]);
  });
});
