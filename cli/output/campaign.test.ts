import { expect, test } from '@jest/globals';
import { withClients } from '../../scenarios/subject.ts';
import { raft } from '../../raft/index.ts';
import { allChecks, checkResults } from '../../sim/check/invariants/catalogue.ts';
import { completePeer } from '../../sim/peer/complete-peer.ts';
import { untriggeredRow } from './campaign.ts';
import { useProjectInvariants } from '../../sim/check/invariants/index.ts';
import { monotoneCommit } from '../../sim/check/invariants/monotone.ts';

test('the row Unchecked names Read Quorum if every read looked at the clock', () => {
  const names = allChecks().flatMap(({ name }) => (name === 'Read Quorum' ? [] : name));
  const evaluations = Object.fromEntries(names.map((name) => [name, 1]));
  const peer = { ...withClients(raft), inputs: ['read'] };
  const rowFor = (lacks) => untriggeredRow(checkResults(peer, { evaluations, lacks }, []))[1];
  expect(rowFor([])).toBe('no run triggered Read Quorum');
  expect(rowFor(['reads without a lease'])).toMatch(/^for Read Quorum, .* `clockLease: false`$/);
});

test("the row Unchecked names a user's invariant that does not apply", () => {
  const own = { ...monotoneCommit, name: 'Mine' };
  const adapterTraits = { hidden: { 'commit index': 'show it' } };
  useProjectInvariants([own]);
  try {
    const hiding = completePeer({ ...raft, adapterTraits });
    const checks = checkResults(hiding, { evaluations: {}, lacks: [] }, []);
    expect(untriggeredRow(checks)[1].match(/for [^;]*/g)).toEqual(['for Mine, show it']);
  } finally {
    useProjectInvariants([]);
  }
});
