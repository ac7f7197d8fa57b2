/** The course's whole crash, the student's own evidence, and what a pass of a Go solution may claim. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, test } from '@jest/globals';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { CRASH_MISTAKES, killing } from './testing/crash-mistakes.ts';
import { describeWithGo, GO_ENVIRONMENT } from './testing/go.ts';
import { CLASSIC_MISTAKES } from './testing/mistakes.ts';
import { writeSolution } from './testing/solution.ts';
import { UNFINISHED } from './testing/variants.ts';
import { runInFolder } from '../../test/command-in-folder.ts';

const saved = (name) => resolve(`lab/go/testing/schedules/${name}.json`);
/** Its only step crashes a server. */
const ONE_CRASH = saved('start-blocks-after-kill');

/** Returns a function that runs commands on one copy of the solution. */
function solution(changes, variables = {}) {
  const cwd = join(writeSolution(temporaryFolder(), changes), '..');
  const env = { ...GO_ENVIRONMENT, ...variables };
  return async (...words) => {
    const line = [...words, '--peer', 'raft', '--no-config'];
    const { code, out, err } = await runInFolder(line, { cwd, env });
    return { code, text: `${err} ${out}`.replaceAll(/\s+/g, ' ') };
  };
}

describeWithGo('a solution in Go', () => {
  test.each([
    ['two-saves', /Apply Order.*gave index 4 to its service right after index 0/],
    ['snapshot-set-after-unlock', /Peer Contract/],
    ['term-below-snapshot', /index out of range.*\(\*Raft\)\.send/],
    ['kill-closes-apply-channel', /send on closed channel.*\(\*Raft\)\.applier/],
    ['kill-waits-for-nobody', /deadlock: Kill does not return/, ONE_CRASH],
    ['start-blocks-after-kill', /deadlock: after Kill, Start does not return/],
    ['lost-signal', /a last few commands; \d+ ms later n\d had not applied the committed entry/],
  ])('with %s is reported', async (name, report, ...[file = saved(name)]) => {
    expect(await solution(CRASH_MISTAKES[name].changes)('replay', file)).toEqual({
      code: 1,
      text: expect.stringMatching(report),
    });
  });

  test('passes if its Kill waits for goroutines that apply and call', async () => {
    const waits = `for i := 1; i < 3; i++ { rf.applyCh <- ApplyMsg{CommandValid: true, Command: i, CommandIndex: i} }
	rf.peers[(rf.me+1)%3].Call("Raft.RequestVote", &RequestVoteArgs{}, &RequestVoteReply{})
	time.Sleep(3 * time.Second)`;
    const cli = solution(killing(waits));
    expect(await cli('fuzz', '--runs', '4', '--jobs', '1')).toMatchObject({ code: 0 });
  });

  // A goroutine that ran during a collection could write into another one's unfinished output.
  test('may allocate more than all its memory in one step, and is not preempted by that', async () => {
    const wastes = `hasRun := false
	go func() { hasRun = true }()
	for range [4200]int{} { rf.snapshot = make([]byte, 1<<20) }
	panic(map[bool]string{true: "preempted", false: "undisturbed"}[hasRun])`;
    expect((await solution(killing(wastes))('replay', ONE_CRASH)).text).toContain(
      'stopped with panic: undisturbed',
    );
  });

  test('may collect garbage itself while another goroutine fills the memory', async () => {
    const collects = `go func() { for range [600]int{} { rf.snapshot = make([]byte, 1<<20) } }()
	go func() { for range [600]int{} { rf.snapshot = make([]byte, 1<<20) } }()
	runtime.GC()`;
    const cli = solution([...killing(collects), ['"sync"', '"runtime"\n\t$&']]);
    expect((await cli('replay', ONE_CRASH)).text).toContain('no invariant was violated');
  });

  // WebAssembly's code addresses start at 256 MB, so they can look like pointers into such a heap.
  test('may free memory at the addresses of its RPC handlers', async () => {
    const fills = `var kept, wasted = make([]byte, 150<<20), []byte{}
func init() { for range [1200]int{} { wasted = make([]byte, 1<<20) } }
$&`;
    const cli = solution([
      ...killing('runtime.GC()'),
      ['"sync"', '"runtime"\n\t$&'],
      ['func Make(', fills],
    ]);
    expect((await cli('replay', ONE_CRASH)).text).toContain('no invariant was violated');
  });

  test('is not killed if the type that Make returns has no Kill', async () => {
    const narrow = 'interface { Start(Command) (int, int, bool); GetState() (int, bool) }';
    const cli = solution([
      ...killing('panic("killed")'),
      ['applyCh chan ApplyMsg) *Raft {', `applyCh chan ApplyMsg) ${narrow} {`],
    ]);
    expect((await cli('replay', ONE_CRASH)).text).toContain('no invariant was violated');
  });

  test('fails at a call with other arguments than its handler takes', async () => {
    const cli = solution([['&AppendEntriesArgs{', 'AppendEntriesArgs{']]);
    expect(await cli('fuzz', '--runs', '3', '--no-shrink')).toEqual({
      code: 1,
      text: expect.stringContaining(
        'Raft.AppendEntries takes *raft.AppendEntriesArgs, but was called with raft.AppendEntriesArgs',
      ),
    });
  });

  test("shows labgob's warning, an ignored variable and the print before a panic", async () => {
    const cli = solution(
      [
        ['VoteGranted bool', '$&; hint int'],
        ['"sync"', '$&\n\t"os"'],
        ...killing('println("about to panic" + os.Getenv("VERBOSE")); panic("assertion")'),
      ],
      { VERBOSE: '1' },
    );
    const { text } = await cli('replay', ONE_CRASH, '--trace');
    expect(text).toMatch(/warning: labgob neither sends nor stores the field hint.*CRASHES/);
    expect(text).toContain('VERBOSE has no effect');
    expect(text).toMatch(/n\d logs: about to panic /);
  });

  test('is incomplete until its Snapshot stores something', async () => {
    const cli = solution(UNFINISHED['parts-a-to-c']);
    const fuzz = ['fuzz', '--runs', '4', '--jobs', '1'];
    expect(await cli(...fuzz)).toEqual({
      code: 6,
      text: expect.stringContaining('log compaction (part D) is missing'),
    });
    expect(await cli(...fuzz, '--without', 'Trimmed Log')).toMatchObject({ code: 0 });
    const onlyPrints = solution([
      ['rf.compact(index, rf.termAt(index), snapshot)', 'println(len(snapshot))'],
    ]);
    expect(await onlyPrints(...fuzz)).toMatchObject({ code: 6 });
  });

  test('still has its stored race when further locks have moved the pauses', async () => {
    const { changes } = CLASSIC_MISTAKES['index-read-after-unlock'];
    const moved = [
      'func (rf *Raft) Start(command Command) (int, int, bool) {',
      `$&${' rf.GetState();'.repeat(3)}`,
    ];
    const stored = JSON.parse(readFileSync(saved('index-read-after-unlock'), 'utf8'));
    const file = join(temporaryFolder(), 'old.json');
    writeFileSync(file, JSON.stringify({ ...stored, peer: { name: 'go', file: 'raft' } }));
    expect(await solution([...changes, moved])('replay', file)).toEqual({
      code: 1,
      text: expect.stringContaining('VIOLATION of Start Index'),
    });
  });
});
