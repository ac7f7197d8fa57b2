// A request for an entry that the server lacks causes an unhandled rejection, ending the process.
import LifeRaft from '@markwylde/liferaft';
import Log from '@markwylde/liferaft/log.js';
import memdown from 'memdown';

process.on('unhandledRejection', (error) => {
  console.log(`unhandled: ${error.message}`);
  process.exit(0);
});
const server = new LifeRaft({ address: 's', Log, adapter: () => memdown() });
server.emit('data', { type: 'append fail', term: 0, address: 'f', data: { term: 1, index: 1 } });
setTimeout(() => process.exit(1), 1000);
