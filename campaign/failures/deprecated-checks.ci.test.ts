/** Known failures of a corrected check keep the checks with which they were found, wherever they are stored. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { run } from '../../index.ts';
import { fileOfRun } from '../../project/files/recorded-run.ts';
import { resolveSubject } from '../../scenarios/resolve-subject.ts';
import { printScheduleFile } from '../../sim/schedule/file/schedule-file.ts';
import { toDecisions } from '../../sim/to-decisions.ts';
import { editedSecond } from '../../test/edited-peers.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { withBaselineRules } from '../kinds/fuzz/baseline-rules.ts';
import { fuzzKind } from '../kinds/fuzz/definition.ts';
import { markFormerChecks } from './deprecated-checks.ts';
import { readKnown } from './known.ts';
import { replay } from './replay.ts';

const INSTALL = "server.effects.push({ type: 'applySnapshot', snapshot });";
const peer = editedSecond([INSTALL, `${INSTALL} server.state.lastApplied = snapshot.index;`]);
const POPULATION = { scenario: 'adaptive-5', servers: { min: 3, max: 3 } };
const FALL = 'Monotone Applied';
const STRICT = { with: ['Uncorrected Checks'] };

function known(text) {
  const path = join(temporaryFolder(), 'known.json');
  writeFileSync(path, text);
  return readKnown(path, peer, POPULATION);
}

test.each([
  ['0.13.0', [FALL], STRICT.with],
  ['0.13.0', ['Snapshot Truth'], STRICT.with],
  ['0.13.0', ['Effect Ordering'], STRICT.with],
  ['0.13.0', ['Vote Once'], undefined],
  ['0.14.0', [FALL], undefined],
  ['0.14.0', markFormerChecks([FALL], STRICT), STRICT.with],
])('a baseline of %s with %j enables %j', (version, checks, enabled) => {
  const identities = [{ identity: '0123456789abcdef', checks, runs: 1 }];
  const spec = known(
    JSON.stringify({
      format: 'raft-sim/report',
      engine: { version },
      peer: { name: peer.name },
      scenario: POPULATION.scenario,
      counts: { runs: 9 },
      baseline: { servers: POPULATION.servers, identities },
    }),
  );
  const scenario = resolveSubject({ source: 'test', peer, scenario: 'adaptive-5' });
  expect(withBaselineRules({ ...spec, peersMax: 3 }, scenario).baselineRules?.with).toEqual(
    enabled,
  );
});

test('a schedule of 0.13.0 stays known, and enables the rule', () => {
  const strict = toDecisions(
    peer,
    run(peer, { seed: 'adaptive-5:451', ...STRICT }).schedule,
  ).schedule;
  const file = fileOfRun(peer, strict, replay(peer, strict, 'test'));
  const schedule = { ...strict, config: { ...strict.config, with: undefined } };
  const stored = (version) =>
    printScheduleFile({ ...file, schedule, engine: { ...file.engine, version } });
  expect(known(stored('0.13.0'))).toMatchObject({
    known: [{ property: FALL }],
    baselineRules: STRICT,
  });
  expect(known(stored('0.14.0'))).toEqual({ known: [] });
});

test.each([
  ['0.13.0', { known: [{ property: FALL }] }, STRICT],
  ['0.13.0', { baseline: { checks: ['Vote Once', FALL] } }, STRICT],
  ['0.13.0', { known: [{ property: 'Vote Once' }] }, undefined],
  ['0.14.0', { known: [{ property: FALL }] }, undefined],
])('a journal of %s with %j gets the rules %j', (version, spec, rules) => {
  expect(fuzzKind.migrateRequest({ spec }, version).spec.baselineRules).toEqual(rules);
});
