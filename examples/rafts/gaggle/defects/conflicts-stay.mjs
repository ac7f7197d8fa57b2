// Conflicting entries stay: the log is cut only after the last conflict, and never at index 1.
import { server } from '../alone.js';

const follower = server();
follower.append(1, ['x1', 'y1', 'z1']);
follower.append(2, ['a2', 'b2', 'c2']);
console.log(`the leader has a2 b2 c2, the follower ${follower.log()}`);
process.exit(follower.log() === 'x1 y1 c2' ? 0 : 1);
