import { expect, test } from '@jest/globals';
import { withClients } from '../../scenarios/subject.ts';
import { raft } from '../../raft/index.ts';
import { allChecks, checkResults } from '../../sim/check/invariants/catalogue.ts';
import { untriggeredRow } from './campaign.ts';

test('the row Unchecked names Read Quorum if every read looked at the clock', () => {
  const names = allChecks().flatMap(({ name }) => (name === 'Read Quorum' ? [] : name));
  const evaluations = Object.fromEntries(names.map((name) => [name, 1]));
  const peer = { ...withClients(raft), inputs: ['read'] };
  const rowFor = (lacks) => untriggeredRow(checkResults(peer, { evaluations, lacks }, []))[1];
  expect(rowFor([])).toBe('no run triggered Read Quorum');
  expect(rowFor(['reads without a lease'])).toMatch(/^for Read Quorum, .* `clockLease: false`$/);
});
