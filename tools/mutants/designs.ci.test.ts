import { expect, test } from '@jest/globals';
import { ASYNC_CLASS, hostEdited } from '../../host/class/testing.ts';
import { editedSecond, editedTemplate } from '../../test/edited-peers.ts';
import { firstAlarm } from '../../test/first-alarm.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { sized } from '../../test/tier.ts';
import { OF_CLASS_TEMPLATE, OF_PURE_TEMPLATE, OF_SECOND } from './designs.ts';
import { replaySaved } from '../../test/peers/saved.ts';

const SEEDS = sized(10);
const CLASS_SEEDS = sized(4);

/** The reply to a snapshot says only that it has arrived. */
const claims = ({ term }, _from, _to, request) =>
  request?.type === 'InstallSnapshot' ? { term } : undefined;

const host = (name, options) =>
  hostEdited(temporaryFolder(), ASYNC_CLASS, OF_CLASS_TEMPLATE[name], {
    acknowledges: 'committed',
    showsLog: true,
    ...options,
  });

test.each(Object.entries(OF_PURE_TEMPLATE))('the pure template passes with %s', (_, edits) => {
  expect(firstAlarm(editedTemplate(...edits), SEEDS)).toBeNull();
});

test.each(Object.entries(OF_SECOND))('the second Raft passes with %s', (_, edits) => {
  expect(firstAlarm(editedSecond(...edits), SEEDS)).toBeNull();
});

test.each(Object.keys(OF_CLASS_TEMPLATE))('the class template passes with %s', async (name) => {
  const peer = await host(name, name === 'snapshot-received' ? { claims } : {});
  expect(firstAlarm(peer, CLASS_SEEDS)).toBeNull();
  expect(peer.adapterTraits.wrongAnswers()).toEqual([]);
});

test('a reply whose meaning was inferred wrongly gets a note that names `claims`', async () => {
  expect(firstAlarm(await host('snapshot-received', {}), 20)).toMatchObject({
    what: 'Effect Ordering: unsaved-entries',
    notes: ['inferred-claims'],
  });
});

test('a learner that may campaign may also win', () => {
  const peer = editedSecond(...OF_SECOND['learner-campaigns']);
  expect(replaySaved(peer, 'learner wins').verdict).toBe('pass');
});
