// The answer to a heartbeat that was sent before a command counts as a copy of the command.
import { server } from '../alone.js';

let heartbeat = null;
const { node } = await server({
  others: ['a', 'b'],
  send(id, type, { entries, term }, done) {
    if (type === 'RequestVote') done(null, { term, voteGranted: true });
    // One server replies once, to the first heartbeat, which was in flight when the command arrived.
    if (type !== 'AppendEntries' || heartbeat !== null) return;
    heartbeat = entries;
    node.command('x', () => {});
    setImmediate(done, null, { term, success: true, lastApplied: 0 });
  },
});
node.on('applied log', () => {
  console.log(`committed and applied; others have answered to ${heartbeat.length} entries`);
  process.exit(heartbeat.length === 0 ? 0 : 1);
});
setTimeout(() => process.exit(1), 2000);
