// A follower commits an entry that the leader never had. Heartbeats name no previous entry, and
// the follower commits to the end of its own log.
import { server } from '../alone.js';

const follower = server();
follower.append(1, ['x1']);
follower.append(2, [], 0);
console.log(
  `log ${follower.log()}, committed ${follower.committed()}; the leader of term 2 has committed another entry`,
);
process.exit(follower.committed() === 1 ? 0 : 1);
