/** Three commands in an empty folder fuzz etcd/raft: install the package, `init etcd`, `fuzz`. */
import { expect, jest } from '@jest/globals';
import { etcdTest } from '../etcd/tools.ts';
import { newUser } from './installed.ts';

jest.setTimeout(600_000);

etcdTest(
  'a new project fuzzes the library, and replays a bug that ships with the package',
  async () => {
    const user = await newUser();
    const raftSim = `GOPATH='${process.env['GOPATH'] ?? ''}' npx --no -- raft-sim`;
    user.succeed(`${raftSim} init etcd`);
    const bugs = 'node_modules/raft-sim/examples/etcd/bugs';
    expect(user.succeed(`${raftSim} fuzz --seeds 1..8 --jobs 2 --known ${bugs}`)).toContain('PASS');
    const { status, stdout } = user.run(`${raftSim} replay ${bugs}/campaign-during-snapshot.json`);
    expect([status, stdout]).toEqual([1, expect.stringContaining('raft.go:922')]);
    expect(stdout).toMatch(/raft\.go:\d+\s+in \(\*raft\)\.tickElection/);
  },
);
