import { run } from 'raft-sim';
import buggy from './buggy.ts';
import peer from './peer.ts';

for (const each of [peer, buggy]) {
  for (const seed of [1, 11, 12]) {
    const { verdict, hash, violation, schedule } = run(each, { scenario: 'adaptive-5', seed, servers: 3 });
    const freedoms: readonly string[] = schedule.config.freedoms ?? [];
    console.log(JSON.stringify([verdict, hash, violation?.code, freedoms]));
  }
}
