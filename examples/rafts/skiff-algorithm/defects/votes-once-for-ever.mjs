// A server that has voted once rejects every other candidate, even in later terms.
import { server } from '../alone.js';

const { call } = await server({ others: ['a', 'b'] });
const ask = (term, candidateId) => call('RequestVote', { term, candidateId, lastLogIndex: 0 });
const first = await ask(2, 'a');
const later = await ask(9, 'b');
console.log(`a in term 2: ${first.voteGranted}; b in term 9: ${later.voteGranted}`);
process.exit(first.voteGranted && !later.voteGranted ? 0 : 1);
