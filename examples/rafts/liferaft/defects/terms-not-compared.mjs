// A follower appends after a conflicting entry: it compares the previous index but not its term.
import LifeRaft from '@markwylde/liferaft';
import Log from '@markwylde/liferaft/log.js';
import memdown from 'memdown';

const follower = new LifeRaft({ address: 'f', Log, adapter: () => memdown() });
await follower.log.saveCommand('old', 1);
const leader = new LifeRaft({ address: 'l', Log, adapter: () => memdown() });
leader.change({ state: LifeRaft.LEADER, term: 2, leader: 'l' });
await leader.log.saveCommand('new', 2);
await leader.log.commit(1);
leader.join('f', (packet) => follower.emit('data', packet));
const committed = new Promise((done) => follower.on('commit', done));
await leader.command('next');
console.log(`the leader committed 'new' at 1, the follower '${await committed}'`);
process.exit((await committed) === 'old' ? 0 : 1);
