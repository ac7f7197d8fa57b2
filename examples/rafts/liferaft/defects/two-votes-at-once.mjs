// Two concurrent candidates both get the vote, which is recorded only after the log has been read.
import LifeRaft from '@markwylde/liferaft';
import Log from '@markwylde/liferaft/log.js';
import memdown from 'memdown';

const voter = new LifeRaft({ address: 'voter', Log, adapter: () => memdown() });
const ask = (address) => {
  const last = { index: 0, term: 1, committedIndex: 0 };
  const request = { type: 'vote', term: 1, address, state: LifeRaft.CANDIDATE, leader: '', last };
  return new Promise((done) => voter.emit('data', request, done));
};
const answers = await Promise.all([ask('a'), ask('b')]);
const votes = answers.filter(({ data }) => data.granted).length;
console.log(`${votes} votes in term 1`);
process.exit(votes === 2 ? 0 : 1);
