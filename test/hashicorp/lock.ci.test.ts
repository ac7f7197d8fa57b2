/** The lock in ./lock, against the model of examples/lock. */
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from '@jest/globals';
import { model } from '../../examples/lock/model.ts';
import { LEASE_MS } from '../../examples/lock/lock.ts';
import { hashicorpPeer } from '../../host/index.ts';
import { locateConflict } from '../../project/source/locate.ts';
import { linesToLookAt } from '../../record/cause/sources.ts';
import { Recording } from '../../record/recording.ts';
import { describeWithHashicorp, goProject, IS_DEBIAN } from '../go-libraries/tools.ts';
import { savedRun } from '../guests/saved-runs.ts';
import { sized } from '../tier.ts';
import { firstFailure } from './first-failure.ts';

/** The lease in Go lasts a minute, because the election timeout there is 10 s. */
const FACTOR = 60_000 / LEASE_MS;

const service = {
  ...model,
  nextStates: (state, operation, answer, { calledMs, answeredMs }) =>
    model.nextStates(state, operation, answer, {
      calledMs: calledMs / FACTOR,
      answeredMs: answeredMs / FACTOR,
    }),
};

// An application needs a Go module.
if (IS_DEBIAN) test.todo('a lock on hashicorp/raft 1.1.2');
else {
  describeWithHashicorp('a lock with leases on hashicorp/raft', () => {
    let built;

    beforeAll(() => {
      const project = goProject();
      cpSync('test/hashicorp/lock', project, { recursive: true });
      built = hashicorpPeer({ application: join(project, '_raftsim.go'), service });
    });

    const fuzz = (bug, seeds) =>
      firstFailure({ ...built, options: { ...built.options, bug: { default: bug } } }, seeds);

    test('the correct lock passes', () => {
      expect(fuzz('', sized(8)).failure?.violation).toBeUndefined();
    });

    test('any token violates Linearizability in release', () => {
      const given = { ...built, options: { ...built.options, bug: { default: 'any token' } } };
      const { peer, schedule } = savedRun(given, 'go-lock-any-token');
      const failure = new Recording(peer, schedule);
      const lines = linesToLookAt(locateConflict(failure));
      expect(failure.violation.property).toBe('Linearizability');
      expect(lines.map((each) => each.function)).toContain('(*Lock).release');
    });

    test.each([
      ['early grant', 'Linearizability', 'acquire'],
      ['repeated token', 'Replica Agreement', 'acquire'],
      ['own clock', 'Replica Agreement', 'acquire'],
      ['no counter', 'Replica Agreement', 'Snapshot'],
    ])('%s violates %s in %s', (bug, property, name) => {
      const { failure } = fuzz(bug, 300);
      const lines = linesToLookAt(locateConflict(failure));
      expect(failure.violation.property).toBe(property);
      expect(lines.map((each) => each.function)).toContain(`(*Lock).${name}`);
    });
  });
}
