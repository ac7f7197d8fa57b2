import { run } from 'raft-sim';
import buggy from './buggy.ts';
import peer from './peer.ts';

/** Its leader cannot refill a follower, so it fails if a disk is emptied. */
const declaring: typeof peer = { ...peer, rejoinsEmpty: true };

for (const each of [peer, buggy, declaring]) {
  for (const seed of [1, 4]) {
    const { verdict, hash, violation, schedule } = run(each, { scenario: 'adaptive-5', seed, servers: 3 });
    const isSilent: boolean = schedule.config.silentServers ?? false;
    console.log(JSON.stringify([verdict, hash, violation?.code, isSilent]));
  }
}
