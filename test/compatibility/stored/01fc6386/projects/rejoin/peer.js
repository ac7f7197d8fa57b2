import { peerOf, Step } from './raft.js';

export default peerOf('rejoining', Step);
