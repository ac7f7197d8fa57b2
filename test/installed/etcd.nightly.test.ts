/** Three commands fuzz etcd/raft: install the package, `init etcd`, `fuzz`. */
import { expect, jest } from '@jest/globals';
import { etcdTest, IS_DEBIAN } from '../go-libraries/tools.ts';
import { newUser } from './installed.ts';

jest.setTimeout(600_000);

etcdTest(
  'a new project fuzzes the library, and replays a bug that ships with the package',
  async () => {
    const user = await newUser();
    const raftSim = `GOPATH='${process.env['GOPATH'] ?? ''}' npx --no -- raft-sim`;
    user.succeed(`${raftSim} init etcd`);
    if (IS_DEBIAN) user.succeed('rm go.mod go.sum library.go');
    const bugs = 'node_modules/raft-sim/examples/etcd/bugs';
    expect(user.succeed(`${raftSim} fuzz --seeds 1..8 --jobs 2 --known ${bugs}`)).toContain('PASS');
    const [bug, panic, suspect] = IS_DEBIAN
      ? ['campaign-during-snapshot', 'raft.go:922', /raft\.go:\d+\s+in \(\*raft\)\.tickElection/]
      : ['pre-vote-in-term-zero', 'raft.go:532', /raft\.go:1261\s+in\s+\(\*raft\)\.Step/];
    const { status, stdout } = user.run(`${raftSim} replay ${bugs}/${bug}.json`);
    expect([status, stdout]).toEqual([1, expect.stringContaining(panic)]);
    expect(stdout).toMatch(suspect);
  },
);
