/** Forks of the pinned libraries that differ at the boundary to the application, and the Ready loop. */
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { GO_ENVIRONMENT } from '../../lab/go/testing/go.ts';
import { foundBy } from '../found-seed.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { leading, sized } from '../tier.ts';
import { describeWithHashicorp, ETCD, HASHICORP, IS_DEBIAN, projectWithFork } from './tools.ts';
import { runInFolder } from '../command-in-folder.ts';

function edit(path, old, now) {
  const text = readFileSync(path, 'utf8');
  expect(text).toContain(old);
  writeFileSync(path, text.replaceAll(old, now));
}

async function fuzz(cwd, flags) {
  const words = `fuzz --no-shrink --jobs 1 --reporter console --reporter json=report.json ${flags}`;
  const { code, out } = await runInFolder(words.split(' '), { cwd, env: GO_ENVIRONMENT });
  const { failures } = JSON.parse(readFileSync(join(cwd, 'report.json'), 'utf8'));
  return { code, out, failures, checks: failures.map(({ property }) => property) };
}

/** Returns the project of a template on a fork, with edits of the form [file, old, new]. */
function forked(template, edits) {
  const project = projectWithFork(template === 'etcd' ? ETCD : HASHICORP, 'package', 'package');
  for (const [file, old, now] of edits) edit(join(project, 'fork', file), old, now);
  for (const name of ['raft.ts', 'baseline.json'])
    cpSync(join('cli/templates', template, name), join(project, name));
  return project;
}

const TEMPLATE = '--peer raft.ts#raft --known baseline.json';

/** Returns the campaign of a recorded seed that fails. */
function failing(name, within, project, flags = TEMPLATE) {
  return foundBy(name, within, async (first, last) => {
    const ended = await fuzz(project, `${flags} --max-failures 1 --seeds ${first}..${last}`);
    return ended.failures.length === 0 ? null : { ...ended, seed: Number(ended.failures[0].seed) };
  });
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
  )('hashicorp/raft fails with %s', async (name, change) => {
    const { code, checks } = await failing(name, 100, forked('hashicorp', [change]));
    expect([code, checks[0]]).toEqual([1, 'Peer Contract']);
  });

  test('hashicorp/raft fails if a restore overtakes queued entries, as before fe8cdcd', async () => {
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
    const { code, checks } = await failing(
      'an overtaking restore',
      1_000,
      forked('hashicorp', edits),
    );
    expect([code, checks[0]]).toEqual([1, 'Apply Order']);
  });

  test("hashicorp/raft's entries keep their extensions and a fork's own fields", async () => {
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
    const { code, out, checks } = await fuzz(
      forked('hashicorp', edits),
      `${TEMPLATE} --seeds 1..6`,
    );
    expect([0, 1]).toContain(code);
    expect(out).toMatch(/seeds 1\.\.6: 6 runs/);
    expect(checks).not.toContain('Peer Contract');
  });

  test("etcd/raft's entries keep a fork's own field through a restart, and a pass says that raft.Node never ran", async () => {
    const isLost = 'len(e.Data) > 0 && e.Mark == 0';
    const edits = [
      ['node.go', 'func (n *node) run() {', '$& panic(0)'],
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
    const project = forked('etcd', edits);
    const { out } = await fuzz(
      project,
      '--peer raft.ts#raft --servers 1 --max-failures 30 --seeds 1..30',
    );
    expect(out).toContain('30 runs');
    expect(out).not.toContain('unmarked');
    const calm = await fuzz(project, '--peer raft.ts#raft --scenario calm --servers 1 --seeds 1');
    expect(calm).toMatchObject({ code: 0, out: expect.stringContaining('raft.Node') });
  });

  // test/etcd/ready-orders.ci.test.ts has the mistakes in the order of its steps.
  describe('the Ready loop', () => {
    function loop() {
      const project = temporaryFolder();
      cpSync('examples/etcd-node', project, { recursive: true });
      return project;
    }

    test('passes', async () => {
      expect(await fuzz(loop(), `--peer peer.ts --seeds 1..${sized(6)}`)).toMatchObject({
        code: 0,
      });
    });

    test('fails if it merges a snapshot', async () => {
      const project = loop();
      edit(join(project, 'store.go'), 's.data = map[string]string{}\n', '');
      const { checks } = await failing('a merged snapshot', 500, project, '--peer peer.ts');
      expect(checks).toEqual(['Replica Agreement']);
    });
  });
});
