// @isolated: it waits for Go.
/** Forks of the pinned libraries that differ at the boundary to the application, and the Ready loop. */
import { cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, jest, test } from '@jest/globals';
import { GO_ENVIRONMENT } from '../../lab/go/testing/go.ts';
import { PACKAGE, runProgramAlone } from '../program.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { leading, sized } from '../tier.ts';
import { nightlyTest } from '../tiered-test.ts';
import { describeWithHashicorp, ETCD, HASHICORP, IS_DEBIAN, projectWithFork } from './tools.ts';

jest.setTimeout(3_600_000);

function edit(path, old, now) {
  const text = readFileSync(path, 'utf8');
  expect(text).toContain(old);
  writeFileSync(path, text.replaceAll(old, now));
}

async function fuzz(cwd, flags) {
  mkdirSync(join(cwd, 'node_modules'));
  symlinkSync(PACKAGE, join(cwd, 'node_modules/raft-sim'));
  writeFileSync(join(cwd, 'package.json'), '{ "type": "module" }');
  const words = `fuzz --no-shrink --jobs 1 --reporter console --reporter json=report.json ${flags}`;
  const { code, out } = await runProgramAlone(words.split(' '), { cwd, env: GO_ENVIRONMENT });
  const { failures } = JSON.parse(readFileSync(join(cwd, 'report.json'), 'utf8'));
  return { code, out, checks: failures.map(({ property }) => property) };
}

/** Runs the campaign of a template on a fork, with edits of the form [file, old, new]. */
function fuzzFork(template, edits, seeds, flags = '--known baseline.json --max-failures 1') {
  const project = projectWithFork(template === 'etcd' ? ETCD : HASHICORP, 'package', 'package');
  for (const [file, old, now] of edits) edit(join(project, 'fork', file), old, now);
  for (const name of ['raft.ts', 'baseline.json'])
    cpSync(join('cli/templates', template, name), join(project, name));
  return fuzz(project, `--peer raft.ts#raft ${flags} --seeds 1..${seeds}`);
}

(IS_DEBIAN ? describe.skip : describeWithHashicorp)('with the pinned libraries', () => {
  test.each(
    leading(
      [
        ['a wrong result', ['fsm.go', 'req.future.response = resp', '$&; req.future.response = 0']],
        ['a barrier that does not wait', ['raft.go', 'case LogBarrier:', '$& return nil']],
      ],
      1,
      1,
    ),
  )('hashicorp/raft fails with %s', async (_, change) => {
    const { code, checks } = await fuzzFork('hashicorp', [change], 100);
    expect([code, checks[0]]).toEqual([1, 'Peer Contract']);
  });

  nightlyTest(
    'hashicorp/raft fails if a restore overtakes queued entries, as before fe8cdcd',
    async () => {
      const edits = [
        ['api.go', '\tfsmMutateCh chan interface{}\n', '$&fsmRestoreCh chan *restoreFuture\n'],
        ['api.go', '\t\tfsmSnapshotCh: ', 'fsmRestoreCh: make(chan *restoreFuture),\n$&'],
        [
          'fsm.go',
          'case req := <-r.fsmSnapshotCh:',
          'case req := <-r.fsmRestoreCh: restore(req)\n$&',
        ],
        ['raft.go', 'case r.fsmMutateCh <- future:', 'case r.fsmRestoreCh <- future:'],
      ];
      const { code, checks } = await fuzzFork('hashicorp', edits, 1000);
      expect([code, checks[0]]).toEqual([1, 'Apply Order']);
    },
  );

  nightlyTest(
    "hashicorp/raft's entries keep their extensions and a fork's own fields",
    async () => {
      const marks = 'l.Extensions == nil || l.Marks["a"] != 1 || l.AppendedAt.IsZero()';
      const edits = [
        ['log.go', '\tExtensions []byte\n', '$&Marks map[string]int\n'],
        [
          'raft.go',
          'applyLog.log.Term = term',
          '$&; applyLog.log.Extensions = []byte{1}; applyLog.log.Marks = map[string]int{"a": 1}',
        ],
        [
          'raft.go',
          'future *logFuture) *commitTuple {',
          `$& if l.Type == LogCommand && (${marks}) { panic("lost") }`,
        ],
      ];
      // In a fork's runs, a known bug of the library may violate a check that the baseline lacks.
      const { code, out, checks } = await fuzzFork('hashicorp', edits, 20, '--known baseline.json');
      expect([0, 1]).toContain(code);
      expect(out).toMatch(/seeds 1\.\.20: 20 runs/);
      expect(checks).not.toContain('Peer Contract');
    },
  );

  test('etcd/raft fails if it votes twice in a term', async () => {
    const { code, checks } = await fuzzFork(
      'etcd',
      [['raft.go', 'canVote := ', '$&true || ']],
      100,
    );
    expect([code, checks[0]]).toEqual([1, 'Vote Once']);
  });

  nightlyTest('a pass of etcd/raft says that raft.Node never ran', async () => {
    const { code, out } = await fuzzFork(
      'etcd',
      [['node.go', 'func (n *node) run() {', '$& panic(0)']],
      20,
    );
    expect(code).toBe(0);
    expect(out).toContain('raft.Node');
  });

  nightlyTest("etcd/raft's entries keep a fork's own field through a restart", async () => {
    const isLost = 'len(e.Data) > 0 && e.Mark == 0';
    const edits = [
      [
        'raftpb/raft.pb.go',
        'type Entry struct {\n\tstate         protoimpl.MessageState `protogen:"open.v1"`',
        '$&\nMark int',
      ],
      ['raft.go', 'cloned[i].Term = new(r.Term)', '$&; cloned[i].Mark = 1'],
      [
        'rawnode.go',
        'acceptReady(rd Ready) {',
        `$& for _, e := range rd.CommittedEntries { if ${isLost} { panic("unmarked") } }`,
      ],
    ];
    // The field is not in the protocol buffer's schema, so only a single server has it everywhere.
    const { out } = await fuzzFork('etcd', edits, 30, '--servers 1 --max-failures 30');
    expect(out).toContain('30 runs');
    expect(out).not.toContain('unmarked');
  });

  describe('the Ready loop', () => {
    const SAVE = 's.config.Disk.Save(ready.HardState, ready.Snapshot, ready.Entries)';

    function fuzzLoop(seeds, file, old, now) {
      const project = temporaryFolder();
      cpSync('examples/etcd-node', project, { recursive: true });
      if (file !== undefined) edit(join(project, file), old, now);
      return fuzz(project, `--peer peer.ts --seeds 1..${seeds}`);
    }

    test('passes', async () => {
      expect(await fuzzLoop(sized({ check: 20, nightly: 2000 }))).toMatchObject({ code: 0 });
    });

    test.each(
      leading(
        [
          ['sends first', 'Effect Ordering', 'server.go', SAVE, 's.send(ready.Messages); $&'],
          [
            'merges a snapshot',
            'Replica Agreement',
            'store.go',
            's.data = map[string]string{}\n',
            '',
          ],
        ],
        1,
        1,
      ),
    )('fails if it %s', async (_, check, ...change) => {
      expect((await fuzzLoop(500, ...change)).checks).toEqual([check]);
    });
  });
});
