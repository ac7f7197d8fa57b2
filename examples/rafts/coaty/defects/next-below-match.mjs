// A late rejection moves the next index back below what the follower is known to hold.
import progress from '@coaty/consensus.raft/ported/tracker/progress.js';

const follower = new progress.Progress({ match: 5, next: 6 });
follower.MaybeDecrTo(5, 2);
console.log(`match ${follower.match}, next ${follower.next}`);
process.exit(follower.next <= follower.match ? 0 : 1);
