// A leader omits the term of the previous entry, so a follower appends after a conflicting one.
import { server } from '../alone.js';

const { call, applied } = await server({ others: ['a', 'b'], log: [1] });
// As lib/replicator.js sends it: without prevLogTerm.
const entries = [{ term: 3, command: '2 of 3' }];
const request = { term: 3, leaderId: 'a', prevLogIndex: 1, entries, leaderCommit: 2 };
await call('AppendEntries', request);
await call('AppendEntries', { ...request, prevLogIndex: 2, entries: [] });
console.log(`the leader's log may be '1 of 2', '2 of 3'; applied: ${applied.join(', ')}`);
process.exit(applied[0] === '1 of 1' ? 0 : 1);
