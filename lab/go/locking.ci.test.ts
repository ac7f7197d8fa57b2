/** A race shows in the same way, whichever functions a solution locks with. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, test } from '@jest/globals';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { buildTests, explainFailure, runTest } from '../native/index.ts';
import { describeWithGo, GO_ENVIRONMENT } from './testing/go.ts';
import { CLASSIC_MISTAKES } from './testing/mistakes.ts';
import { writeCheckout } from './testing/solution.ts';
import { runInFolder } from '../../test/command-in-folder.ts';

const MISTAKE = 'index-read-after-unlock';

const TEST = `package raft

import (
	"testing"
	"time"
)

func TestIndices(t *testing.T) {
	cfg := makeConfig(t)
	leader, indices := cfg.rafts[cfg.awaitLeader()], make(chan int, 6)
	for i := range cap(indices) {
		time.AfterFunc(time.Duration(2*i)*time.Millisecond, func() {
			index, _, _ := leader.Start(i)
			indices <- index
		})
	}
	isGiven := map[int]bool{}
	for range cap(indices) {
		index := <-indices
		if index > 0 && isGiven[index] {
			t.Fatal("an index was given twice")
		}
		isGiven[index] = true
	}
}
`;

/** Helpers on one line and on several, which call those of a type in another package. */
const HELPERS = {
  'raft/sections.go': `package raft

func (rf *Raft) begin() {
	rf.mu.Take()
}

func (rf *Raft) end() { rf.mu.Give() }
`,
  'gate/gate.go': `\uFEFFpackage gate

import "sync"

type Gate struct{ sync.RWMutex }

func (g *Gate) Take() { g.Lock() }
func (g *Gate) Give() { g.Unlock() }
`.replaceAll('\n', '\r\n'),
};

/** Writes the solution with the mistake, and returns the directory of its package. */
function solution(hasHelpers) {
  const directory = writeCheckout(temporaryFolder(), CLASSIC_MISTAKES[MISTAKE].changes);
  writeFileSync(join(directory, 'indices_test.go'), TEST);
  if (!hasHelpers) return directory;
  const text = readFileSync(join(directory, 'raft.go'), 'utf8')
    .replace('"sync"', '$&; "6.5840/gate"')
    .replace('sync.Mutex', 'gate.Gate')
    .replaceAll('rf.mu.Lock()', 'rf.begin()')
    .replaceAll('rf.mu.Unlock()', 'rf.end()');
  mkdirSync(join(directory, '../gate'));
  for (const [path, content] of Object.entries({ ...HELPERS, 'raft/raft.go': text }))
    writeFileSync(join(directory, '..', path), content);
  return directory;
}

describeWithGo('a solution that locks through helpers', () => {
  test('has the same runs and pauses under lab as one that does not', async () => {
    const resultsOf = async (hasHelpers) => {
      const build = await buildTests(solution(hasHelpers));
      const runs = [];
      for (let seed = 1n; seed <= 40n; seed++) runs.push(await runTest(build, 'TestIndices', seed));
      const at = runs.findIndex(({ outcome }) => outcome === 'failed');
      const failed = {
        test: 'TestIndices',
        seed: BigInt(at + 1),
        hash: runs[at].hash,
        kind: 'assertion',
      };
      const { pauses } = await explainFailure(build, failed, new AbortController().signal);
      return { hashes: runs.map(({ hash }) => hash), pauses };
    };
    const direct = await resultsOf(false);
    expect(direct.pauses.join()).toMatch(/paused for \S+ ms, at raft\.go:\d+ in Start/);
    expect(await resultsOf(true)).toEqual(direct);
  });

  test('fails the same schedule under fuzz, and the pause has the line of the caller', async () => {
    const words = ['replay', resolve(`lab/go/testing/schedules/${MISTAKE}.json`), '--peer', '.'];
    const { code, out } = await runInFolder(words, {
      cwd: solution(true),
      env: GO_ENVIRONMENT,
    });
    expect([code, out]).toEqual([
      1,
      expect.stringMatching(
        /at raft\.go:\d+ in \(\*Raft\)\.Start: pauses\s+> \d+ \| rf\.begin\(\)/,
      ),
    ]);
  });

  test("that has a syntax error gets Go's own message", async () => {
    const directory = solution(true);
    writeFileSync(
      join(directory, 'broken.go'),
      'package raft\n\nfunc f() { mu.Lock(); for ; { }\n',
    );
    await expect(buildTests(directory)).rejects.toThrow(/broken\.go:3:\d+: syntax error/);
  });
});
