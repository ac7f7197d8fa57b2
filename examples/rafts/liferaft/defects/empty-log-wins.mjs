// A server with an entry votes for a candidate with an empty log, because an empty log reports the
// current term as the term of its last entry.
import LifeRaft from '@markwylde/liferaft';
import Log from '@markwylde/liferaft/log.js';
import memdown from 'memdown';

const voter = new LifeRaft({ address: 'voter', Log, adapter: () => memdown() });
await voter.log.saveCommand('x', 1);
await voter.log.commit(1);
const candidate = new LifeRaft({ address: 'candidate', Log, adapter: () => memdown() });
candidate.join('voter', (request) => {
  voter.emit('data', request, ({ data }) => {
    console.log(
      `last entry ${request.last.index} of term ${request.last.term}: granted ${data.granted}`,
    );
    process.exit(data.granted && request.last.index === 0 ? 0 : 1);
  });
});
candidate.term = 1;
candidate.promote();
