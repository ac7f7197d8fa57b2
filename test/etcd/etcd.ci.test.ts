/**
 * etcd/raft under the simulator: its bugs, the absence of other alarms, and conformance.
 * ../go-libraries/tools.ts selects the version, 3.7.0 or Debian's 3.4.23.
 */
import { cpSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { beforeAll, expect } from '@jest/globals';
import { readKnownFailures } from '../../campaign/failures/known.ts';
import { replay } from '../../campaign/failures/replay.ts';
import { generateRun } from '../../campaign/kinds/fuzz/runs.ts';
import type { Peer } from '../../contract/index.ts';
import { recogniserFor } from '../../host/etcd/defects.ts';
import { Evidence } from '../../host/hashicorp/evidence.ts';
import { etcdPeer } from '../../host/index.ts';
import { readForAnyPeer } from '../../project/files/read-schedule.ts';
import { identityOf } from '../../record/cause/identity.ts';
import { Steps } from '../../record/cause/steps.ts';
import { Recording } from '../../record/recording.ts';
import { bootstrapOf } from '../../sim/schedule/bootstrap.ts';
import { DEFAULT_SCENARIO, scenarioNamed } from '../../scenarios/index.ts';
import { defaultSizes } from '../../scenarios/recipes/sizes.ts';
import { withClients } from '../../scenarios/subject.ts';
import { runSchedule } from '../../sim/run.ts';
import { Cluster } from '../../api/cluster/index.ts';
import { conformanceCases } from '../../api/conformance/cases.ts';
import {
  ETCD,
  etcdTest,
  goPackage,
  goProject,
  IS_DEBIAN,
  projectWithFork,
  writeFork,
} from '../go-libraries/tools.ts';
import { foundBy } from '../found-seed.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { sized } from '../tier.ts';
import { runInFolder } from '../command-in-folder.ts';

const BUGS = resolve('examples/etcd/bugs');
let directory: string;
const etcd = (): Peer => etcdPeer({ directory });

// Hooks do not run if all tests are skipped, and then nothing would remove the folder.
beforeAll(() => {
  directory = goProject();
});

/** A file of examples/etcd/bugs, the most decisions that it may have, and its violation. */
type Finding = readonly [name: string, decisions: number, message: RegExp];

/** The files that were recorded with 3.7.0, and that 3.4.23 does not show. */
const NEW_FINDINGS: readonly Finding[] = [
  ['commit-index-ignored', 0, /waited for a timer with commit index 7/],
  ['dropped-change-stays-pending', 0, /refused the membership change, although it was the leader/],
  ['sole-voter-stale-read', 11, /answered read .* but clients had seen/],
  ['vote-request-before-write', 1, /sent MsgVote of term 1 to n2, but its disk is in term 0/],
  ['zero-message-size', 1, /panicked: applying entry size \(0-0\)=0 not positive/],
];

/** The files that were recorded with 3.4.23. */
const OLD_FINDINGS: readonly Finding[] = [
  ['auto-leave-by-removed-leader', 15, /panicked: .*nil pointer .*progress\.go:146/],
  ['auto-leave-not-sent', 0, /waited for a timer with its log up to index/],
  ['auto-leave-over-quota', 0, /waited for a timer in a committed joint configuration/],
  ['auto-leave-twice', 18, /panicked: can't leave a non-joint config/],
  ['campaign-during-snapshot', 30, /panicked: unexpected error getting unapplied .*raft\.go:922/],
  ['campaign-with-pending-change', 45, /was elected in term \d+, although it has no vote/],
  ['lost-commit-index', 13, /whose majorities need not overlap/],
  [
    'outgoing-voter-ignores-snapshot',
    30,
    /not committed .* n3 follower in term 1, no vote, last index 0,/,
  ],
  ['pre-vote-in-term-zero', 12, /panicked: term should be set when sending MsgPreVoteResp/],
  ['read-lost-in-removal', 0, /neither completed nor refused the read/],
  ['removed-leader-stale-read', 10, /answered read .* but clients had seen/],
  [
    'removed-node-disrupts',
    8,
    /\d+ leaders were elected .* n3 \w+ in term \d+, vote n3, last index 0/,
  ],
  ['repeated-read-index', 30, /answered read .* but clients had seen/],
  ['repeated-read-index-history', 30, /No order of these operations explains their answers/],
  [
    'silent-node-with-newer-term',
    20,
    /not committed .* n1 leader in term 1, .* n3 follower in term 2/,
  ],
  ['snapshot-overtakes-change', 31, /panicked: can't leave a non-joint config/],
];

/** The hashes of the old files that still fail with 3.7.0. It has fixed the bugs of the others. */
const UNFIXED: Readonly<Record<string, string>> = {
  'lost-commit-index': '8baaa3a5ce54ce18',
  'pre-vote-in-term-zero': '1d18a0e244752a1b',
  'read-lost-in-removal': 'd868f1649a4a2be2',
  'removed-leader-stale-read': 'b2e3ef84cb792e9b',
  'removed-node-disrupts': '2f906b40d23f34ec',
  'silent-node-with-newer-term': '5f841af9d704094f',
  'snapshot-overtakes-change': '1e80b5c140177b53',
};

etcdTest('every file in examples/etcd/bugs is listed here', () => {
  const files = [...OLD_FINDINGS, ...NEW_FINDINGS].map(([name]) => `${name}.json`);
  expect(new Set(readdirSync(BUGS))).toEqual(new Set([...files, 'README.md']));
});

etcdTest('each file whose bug this version has keeps its run, and is recognised', () => {
  const peer = withClients(etcd());
  const findings = IS_DEBIAN
    ? OLD_FINDINGS
    : [...NEW_FINDINGS, ...OLD_FINDINGS.filter(([name]) => name in UNFIXED)];
  for (const [name, most, message] of findings) {
    const { schedule, expect: recorded } = readForAnyPeer(join(BUGS, `${name}.json`)).file;
    const { violation, events, inapplicable, hash } = replay(peer, schedule, name).result;
    expect([name, violation?.message, inapplicable, hash]).toEqual([
      name,
      expect.stringMatching(message),
      [],
      (IS_DEBIAN ? undefined : UNFIXED[name]) ?? recorded!.hash,
    ]);
    expect(schedule.decisions!.length).toBeLessThanOrEqual(most);
    expect(identityOf(peer, schedule, { violation: violation!, events })).toBe(
      `Known defect: ${name.replace('-history', '')}`,
    );
  }
});

etcdTest('each other file passes, or meets a known bug first', () => {
  const peer = withClients(etcd());
  const others = IS_DEBIAN ? NEW_FINDINGS : OLD_FINDINGS.filter(([name]) => !(name in UNFIXED));
  for (const [name] of others) {
    const { schedule } = readForAnyPeer(join(BUGS, `${name}.json`)).file;
    const { verdict, violation, events } = runSchedule(peer, schedule);
    // The quota of this file also drops the entry with which 3.4 leaves a joint configuration.
    const isOverQuota = name === 'dropped-change-stays-pending';
    expect([name, violation ? identityOf(peer, schedule, { violation, events }) : verdict]).toEqual(
      [name, isOverQuota ? 'Known defect: auto-leave-over-quota' : 'pass'],
    );
  }
});

if (!IS_DEBIAN) {
  etcdTest(
    'a read whose quorum a removal has completed is recognised, also with two voters left',
    () => {
      const peer = withClients(etcd());
      const { schedule } = readForAnyPeer('test/etcd/read-late-after-removal.json').file;
      const { violation, events } = runSchedule(peer, schedule);
      expect(identityOf(peer, schedule, { violation, events })).toBe(
        'Known defect: read-lost-in-removal',
      );
    },
  );
}

// From 3.6 on, a sole voter leads only once its term is stored, so this run does not exist there.
if (IS_DEBIAN) {
  etcdTest('a sole voter may lead a term again whose entries nobody saw', () => {
    const { schedule } = readForAnyPeer('test/etcd/term-led-twice.json').file;
    const { violation, inapplicable } = replay(withClients(etcd()), schedule, 'twice').result;
    expect([violation, inapplicable]).toEqual([null, []]);
  });
} else {
  etcdTest('a proposal at the index of an overwritten one is not lost', () => {
    for (const name of ['index-accepted-twice', 'index-forwarded-again']) {
      const { schedule } = readForAnyPeer(`test/etcd/${name}.json`).file;
      const { violation, inapplicable } = replay(withClients(etcd()), schedule, name).result;
      expect([violation, inapplicable]).toEqual([null, []]);
    }
  });
}

etcdTest('a shipped known file that fails for no known defect is a new failure', () => {
  const path = join(temporaryFolder(), 'copied.json');
  const text = readFileSync(join(BUGS, 'read-lost-in-removal.json'), 'utf8');
  writeFileSync(path, text.replace(/"hash": "\w+"/, '"hash": "0000000000000000"'));
  const read = (peer: Peer): unknown => {
    const failing: string[] = [];
    const onNewFailure = (each: string): number => failing.push(each);
    return [readKnownFailures(path, withClients(peer), { onNewFailure }).length, failing];
  };
  expect(read(etcd())).toEqual([1, []]);
  expect(read({ ...etcd(), adapterTraits: { recogniser: () => null } })).toEqual([0, [path]]);
});

etcdTest('a recognised step must lie in the causal past of the violation', () => {
  const peer = withClients(etcd());
  const name = IS_DEBIAN ? 'auto-leave-by-removed-leader' : 'zero-message-size';
  const { schedule } = readForAnyPeer(join(BUGS, `${name}.json`)).file;
  // A further server crashes first, and nobody hears of it.
  const config = { ...schedule.config, peers: 7, bootstrap: bootstrapOf(schedule.config) };
  const decisions = [{ do: 'crash', node: 7 }, ...schedule.decisions!];
  const recording = new Recording(peer, { ...schedule, config, decisions }, { strict: false });
  const run = new Evidence(new Steps(recording));
  expect([0, recording.violationAt].map((event) => run.mayHaveCaused({ event }))).toEqual([
    false,
    true,
  ]);
});

if (!IS_DEBIAN) {
  etcdTest('the same panic with a message size above 0 is not the known one', () => {
    const { schedule } = readForAnyPeer(join(BUGS, 'zero-message-size.json')).file;
    const steps = new Steps(new Recording(withClients(etcd()), schedule, { strict: false }));
    const rules = [{}, { MaxSizePerMsg: 4096 }].map(
      (config) => recogniserFor(7, config)(steps)?.rule,
    );
    expect(rules).toEqual(['etcd/raft: zero-message-size', undefined]);
  });
}

/** Fuzzes the library in `library` as the generated workflow does. */
function fuzzKnown(library: string, first: number, last: number): ReturnType<typeof runInFolder> {
  const { HOME, GOPATH } = process.env;
  const file = join(directory, 'peer.ts');
  const options = JSON.stringify({ directory: library, env: { HOME, GOPATH } });
  writeFileSync(
    file,
    `import { etcdPeer } from 'raft-sim/host';\nexport default etcdPeer(${options});`,
  );
  const args = ['fuzz', '--peer', file, '--seeds', `${first}..${last}`, '--known', BUGS];
  return runInFolder([...args, '--jobs', '1', '--no-shrink'], { cwd: directory });
}

etcdTest('a campaign raises no other alarm, and names the known bugs that it meets', async () => {
  const { code, out, err } = await fuzzKnown(directory, 1, sized(30));
  expect(out + err).toContain('Verdict    PASS');
  expect(out).toMatch(
    IS_DEBIAN ? /Known +[1-9].* auto-leave-twice/ : /Known +[1-9].* zero-message-size/,
  );
  expect(code).toBe(0);
});

etcdTest('deferring quiet inputs changes no run', () => {
  const peers = [true, false].map((deferInputs) =>
    withClients(etcdPeer({ directory, deferInputs })),
  );
  const scenario = { ...scenarioNamed(DEFAULT_SCENARIO)!, peer: peers[0]! };
  for (let seed = 1n; seed <= sized(6); seed++) {
    const { schedule } = generateRun(scenario, defaultSizes(scenario), seed);
    const [deferred, direct] = peers.map((peer) => runSchedule(peer, schedule).hash);
    expect([seed, deferred]).toEqual([seed, direct]);
  }
});

/** examples/etcd/README.md explains these. */
const DEVIATIONS = {
  'a leader that is removed goes when the others can do without it': 'it keeps leading',
  'no more messages are sent ahead than the configuration allows': 'an empty MsgApp is not limited',
};

etcdTest('the conformance facts hold, apart from the deviations', () => {
  // With `sendFailed` the facts would use connections, on which some cannot be staged.
  const peer: Peer = { ...etcd(), inputs: ['read', 'reconfigure', 'transfer'] };
  const facts = conformanceCases(peer, { deviations: DEVIATIONS }).filter(
    ({ tier }) => tier === 'facts',
  );
  for (const { check } of facts) check();
  expect(facts.filter(({ expected }) => expected === 'missing')).toHaveLength(5);
});

etcdTest('`config` reaches raft.Config, and an unknown field or invalid value is named', () => {
  const cluster = new Cluster(etcdPeer({ directory, config: { MaxUncommittedEntriesSize: 1 } }));
  cluster.timeout(1);
  cluster.settle();
  cluster.propose(1, 'first');
  cluster.propose(1, 'dropped');
  cluster.settle();
  expect(cluster.view(1).log.lastIndex).toBe(2);
  expect(() => etcdPeer({ directory, config: { Typo: 1 } })).toThrow('unknown field "Typo"');
  const config = { MaxInflightMsgs: 0 };
  expect(() => etcdPeer({ directory, config })).toThrow(/at config: .*max inflight messages/);
});

etcdTest(`a feature of 3.6 is ${IS_DEBIAN ? 'an error' : 'accepted'}`, () => {
  const elect = (): string => {
    const cluster = new Cluster(etcdPeer({ directory, features: { asyncStorageWrites: true } }));
    cluster.timeout(1);
    cluster.settle();
    return cluster.view(1).role;
  };
  if (IS_DEBIAN) expect(elect).toThrow('need etcd/raft 3.6 or later');
  else expect(elect()).toBe('leader');
});

etcdTest.each([
  [true, 1],
  [false, 2],
])('with reuseReadContexts %s, a read and its retry have %i contexts', (reuse, count) => {
  const cluster = new Cluster(etcdPeer({ directory, features: { reuseReadContexts: reuse } }));
  cluster.elect(1);
  cluster.settle();
  cluster.ask(2, { type: 'read', id: 'c1.1' });
  cluster.ask(2, { type: 'read', id: 'c1.1' });
  const reads = cluster.messages().filter(({ kind }) => kind === 'MsgReadIndex');
  expect([reads.length, new Set(reads.map(({ says }) => says)).size]).toEqual([2, count]);
});

etcdTest('a module without the library is an error, although GOPATH has it', () => {
  const module = temporaryFolder();
  writeFileSync(join(module, 'go.mod'), 'module example.com/empty\n\ngo 1.18\n');
  const env = { GOPATH: temporaryFolder() };
  const library = join(env.GOPATH, 'src/go.etcd.io/etcd/raft');
  mkdirSync(library, { recursive: true });
  writeFileSync(join(library, 'raft.go'), 'package raft\n');
  expect(() => etcdPeer({ directory: module, env })).toThrow(
    /etcd\/raft is not in the Go module in/,
  );
});

/** Returns a Go module that selects a fork, in whose raft.go `text` is replaced. */
function moduleWithFork(text: string, replacement: string): string {
  if (!IS_DEBIAN) return projectWithFork(ETCD, text, replacement);
  const root = temporaryFolder();
  const sources = {
    'go.etcd.io/etcd': ['v0.0.0'],
    'github.com/gogo/protobuf': ['v1.3.2', 'proto', 'gogoproto', 'protoc-gen-gogo/descriptor'],
    'github.com/golang/protobuf': ['v1.3.5', 'proto'],
  };
  writeFork(ETCD, join(root, ETCD), text, replacement);
  let manifest = 'module example.com/app\n\ngo 1.18\n';
  for (const [path, [version, ...packages]] of Object.entries(sources)) {
    for (const name of packages) {
      const options = { recursive: true, dereference: true };
      cpSync(goPackage(`${path}/${name}`), join(root, path, name), options);
    }
    writeFileSync(join(root, path, 'go.mod'), `module ${path}\n`);
    manifest += `require ${path} ${version}\nreplace ${path} => ../${path}\n`;
  }
  const app = join(root, 'app');
  mkdirSync(app);
  writeFileSync(join(app, 'go.mod'), manifest);
  return app;
}

etcdTest('the fork that a module selects is the one that runs', () => {
  // In this fork a server votes for every candidate.
  const app = moduleWithFork('canVote := r.Vote', 'canVote := true || r.Vote');
  const manifest = readFileSync(join(app, 'go.mod'), 'utf8');
  const cluster = new Cluster(etcdPeer({ directory: app, features: { preVote: false } }));
  cluster.timeout(1);
  cluster.timeout(2);
  expect(() => cluster.settle()).toThrow(/voted for n\d in term 1 after|Vote Once/);
  expect(readFileSync(join(app, 'go.mod'), 'utf8')).toBe(manifest);
});

etcdTest.each([
  [
    'a stale read',
    'if !r.committedEntryInCurrentTerm() {\n\t\t\tr.pending',
    'if false {\n\t\t\tr.pending',
    /Fresh Reads|Linearizability/,
  ],
  [
    'a lost read',
    'r.pendingReadIndexMessages = append(r.pendingReadIndexMessages, m)',
    '',
    /Requests Without Faults/,
  ],
])('the known bugs do not hide %s of a fork', async (name, text, replacement, check) => {
  const fork = moduleWithFork(text, replacement);
  const { code, out } = await foundBy(`${name} in ${ETCD}`, 1_000, async (first, last) => {
    const ended = await fuzzKnown(fork, first, last);
    // The run without faults has no seed of its own.
    const seed = Number(/VIOLATION of .* adaptive-5:(\d+)/.exec(ended.out)?.[1] ?? first);
    return ended.code === 0 ? null : { ...ended, seed };
  });
  expect([code, /VIOLATION of .*/.exec(out)?.[0]]).toEqual([1, expect.stringMatching(check)]);
});

etcdTest('a fork that acts on a deferred tick fails, and runs without deferral', () => {
  const app = moduleWithFork('>= r.randomizedElectionTimeout', '>= 2');
  const elect = (deferInputs: boolean): string => {
    const cluster = new Cluster(etcdPeer({ directory: app, deferInputs }));
    cluster.timeout(1);
    cluster.settle();
    return cluster.view(1).role;
  };
  expect(() => elect(true)).toThrow('pass `deferInputs: false`');
  expect(elect(false)).toBe('leader');
});
