import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { run } from '../../../test/command-line.ts';
import { stepSession, stepThrough } from '../../../test/stepping.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { ciTest } from '../../../test/tiered-test.ts';
import { ExitCode } from '../../output/exit-codes.ts';
import type { StepOptions } from './step.ts';

/** Executes these stepper commands on a run and returns the output. */
function stepped(
  commands: readonly string[],
  options: Partial<StepOptions> = {},
  of: Parameters<typeof stepThrough>[0] = ['bug-double-vote', 3, 5],
): Promise<string[]> {
  return stepThrough(of, commands, options);
}

/** The error messages for these commands. */
async function mistakes(
  commands: readonly string[],
  of: Parameters<typeof stepThrough>[0] = ['bug-double-vote', 3, 5],
): Promise<string> {
  const { lines, code } = await stepSession(of, commands);
  expect(code).not.toBe(ExitCode.Pass);
  return lines.filter((line) => line.startsWith('raft-sim: ')).join('\n');
}

/** The output of the last command. */
function answer(lines: readonly string[]): string[] {
  const at = lines.findLastIndex((line) => /^(branch \d+ )?(before #\d+|at the end)> /.test(line));
  return lines.slice(at + 1);
}

describe('navigation', () => {
  ciTest('moves forwards, backwards and to given positions', async () => {
    expect(answer(await stepped(['n']))[0]).toContain('#0');
    expect(answer(await stepped(['n 3', 'b 2']))).toEqual([
      '   back to before #1',
      expect.stringMatching(/^=> +#1 .*fault: partition/),
    ]);
    expect(answer(await stepped(['nn n4'])).at(-2)).toMatch(/#6 .* n4 /);
    expect(answer(await stepped(['u deliver RequestVote at n5'])).at(-1)).toMatch(/^=> +#16 /);
    expect(answer(await stepped(['g end', 'ru crash'])).at(-1)).toContain('CRASHES');
    expect(answer(await stepped(['r'])).at(-1)).toContain('becomes candidate in term 1');
    expect(answer(await stepped(['rx m2'])).at(-1)).toMatch(/^nothing|^m2 does not arrive later$/);
    expect(answer(await stepped(['rx m3', 'tx m3'])).at(-1)).toMatch(/^=> +#15 /);
  });

  test('moves to the cause, shown below the conflict', async () => {
    const card = [
      expect.stringMatching(/^ {2}#\d+ +\| #1491$/),
      '  n4 voted for n4 in term 13 | n4 voted for n3 in term 13',
      '  Cause      #1491: n4 voted for n3 in term 13, in which it had voted for n4, when it handled',
      '             RequestVote t13 last 26/10 from n3 [Raft §5.2]',
    ];
    const next = expect.stringMatching(/^=> +#1491 /);
    expect((await stepped([], { atCause: true })).slice(2)).toEqual([
      ...card,
      expect.any(String),
      '      event          time  n1    n2    n3    n4    n5',
      next,
    ]);
    expect(answer(await stepped(['g end', 'cause']))).toEqual([
      ...card,
      '',
      'History of the votes of term 13:',
      '   #187  n4  stops leading term 1',
      '  #1417  n4  enters term 13 with a vote for itself',
      '  #1421  n4  receives RequestVoteReply of term 13 from n2',
      '  #1489  n3  sends RequestVote of term 13 to n4',
      '  #1491  n4  votes for n3 in term 13',
      '             sends n3 its vote for term 13',
      '             changes lastToken: 41 -> 42; hardStateToken: 41 -> 42',
      '  #1493  n4  finishes the write that held its message back',
      next,
    ]);
  });

  test('moves to the violation and reports it', async () => {
    const [, told, ...rest] = await stepped([], { atViolation: true });
    expect(told).toMatch(/^VIOLATION of Vote Once in #1493: n4 voted for n3 in term 13/);
    expect(rest.at(-1)).toBe(
      '   VIOLATION of Vote Once: n4 voted for n3 in term 13 after it had voted for n4.',
    );
    const end = await stepped(['n'], { at: 1_493 });
    expect(answer(end)).toContain('   the run ends here');
  });

  test('lines have columns of a fixed width', async () => {
    const lines = answer(await stepped(['g 60', 'l 20'])).map((line) => line.slice(3));
    const [head, ...events] = lines;
    expect(events).toHaveLength(40);
    const column = head!.indexOf('n5');
    for (const line of events) {
      expect(line.slice(column - 30, column + 6)).toMatch(
        /^ {2}(?:(?:[/?\\]\d+|x|\.) +){5}$|^.* $/,
      );
      expect(line.slice(column + 6)).toMatch(/^(n\d|world)/);
    }
  });
});

describe('inspection', () => {
  test('shows what an event changed, and where a value comes from', async () => {
    const diff = answer(await stepped(['g 17', 'd']));
    expect(diff).toContain('  M n5.term: 0 -> 1');
    expect(diff).toContain('  M n5.votedFor: 0 -> 2');
    const why = answer(await stepped(['g 17', 'why n5.term']));
    expect(why[0]).toMatch(/^n5\.term: 0 -> 1 in #16 .*RequestVote/);
    expect(why[1]).toMatch(/^ {2}because of #15 .*n2 write w1 is durable/);
    expect(answer(await stepped(['g 16', 'why n5.term']))).toEqual([
      'n5.term has been 0 since the beginning',
      "  #16, which comes next, makes it 1: 'next' executes it",
    ]);
  });

  ciTest('shows servers, logs, messages and causal pasts', async () => {
    expect(answer(await stepped(['g 400', 's']))).toHaveLength(5);
    const logs = answer(await stepped(['g 108', 'log 4'])).join('\n');
    expect(logs).toMatch(/n4 L1 +2\/1 +3\/1 +4\/1 +\(5\/1\) +commit 4/);
    expect(logs).toContain('believes n1 holds up to 4, next 5');
    expect(answer(await stepped(['g 400', 'p n4.log'])).join('\n')).toMatch(/ 5\/1 {2}c1\.2/);
    expect(answer(await stepped(['p n4.timers']))[0]).toMatch(/^n4\.timers\.election: \d+$/);
    expect(answer(await stepped(['m m3']))).toEqual(
      expect.arrayContaining(['  delivered', '  sent in #15', '  arrives in #16', '  term: 1']),
    );
    expect(answer(await stepped(['past 30']))[0]).toMatch(/ could have led to #30$/);
    expect(answer(await stepped(['future 30']))[0]).toMatch(/ could come from #30$/);
    expect(answer(await stepped(['i'])).join('\n')).toContain(
      'VIOLATION of Vote Once (local) in #1493',
    );
  });

  ciTest('shows the configuration if not all servers vote', async () => {
    const modern = answer(await stepThrough(['modern-chaos', 3, 5], ['g 406', 's'])).join('\n');
    expect(modern).toMatch(/^n4 .*; config n1 n4 -> n3 \(joint\) with learners n1 n5;/m);
    expect(answer(await stepThrough(['calm', 1, 3], ['g 100', 's'])).join()).not.toContain(
      'config',
    );
  });

  ciTest('disabled invariants are named', async () => {
    const canary = ['canary', 1, 3] as const;
    expect(answer(await stepThrough(canary, ['i'])).join('\n')).not.toContain('Disabled');
    const rules = { without: ['Vote Once'] };
    expect(answer(await stepThrough(canary, ['i'], {}, rules)).at(-1)).toBe('Disabled  Vote Once');
  });

  test('prints watched values after each move', async () => {
    expect(answer(await stepped(['w n5.term', 'g 17']))).toContain('   n5.term: 1');
    expect(answer(await stepped(['w n5.term', 'w n5.term']))).toEqual(['nothing is watched']);
  });

  test('shows the help of one command', async () => {
    expect(answer(await stepped(['help why']))).toEqual([
      '  why n2.FIELD                     the event that last changed the field, and',
      '                                   the messages that led to it',
    ]);
    expect(await mistakes(['help wy'])).toContain("Unknown command 'wy'");
  });

  test('everything fits in 80 columns without splitting words', async () => {
    const commands = [
      'help',
      'help all',
      'help predicates',
      'v',
      'l',
      'd',
      's',
      'log',
      'why n4.votedFor',
    ];
    const more = ['past', 'future 100', 'i', 'ls', 'm m3', 'p n2'];
    const wide = await stepped([...commands, ...more]);
    const narrow = await stepped([...commands, ...more], { width: 80 });
    expect(narrow.filter((line) => line.length > 80)).toEqual([]);
    const words = new Set(wide.join(' ').split(/\s+/));
    const broken = narrow
      .join(' ')
      .split(/\s+/)
      .filter((word) => !words.has(word));
    expect(broken.filter((word) => !['role', '…'].includes(word))).toEqual([]);
  });

  test('the help names every command on one screen, and explains them all if asked', async () => {
    const help = answer(await stepped(['help'], { width: 80 }));
    // The last line of a terminal is the prompt.
    expect(help.length).toBeLessThan(24);
    const everything = answer(await stepped(['help all'])).join('\n');
    for (const name of ['next', 'back-until', 'drop', 'save', 'why', 'quit']) {
      expect(help.join('\n')).toContain(name);
      expect(everything).toMatch(new RegExp(`^  (?:\\w+, )*${name}\\b`, 'm'));
    }
    expect(answer(await stepped(['help predicates'])).join('\n')).toContain('role == leader');
  });
});

describe('branching', () => {
  test('drops a message, and returns to the original run', async () => {
    const lines = await stepped(['g 16', 'drop m3', 'br', 'br 0']);
    expect(lines).toContain('branch 1: m3 is dropped (before #16 of branch 0)');
    expect(
      lines.some((line) => line.startsWith('=> 1  m3 is dropped (before #16 of branch 0)')),
    ).toBe(true);
    expect(answer(lines).at(-1)).toMatch(/^=> +#1[0-9] /);
  });

  test('runs the chosen pending event next', async () => {
    const all = answer(await stepped(['g 14', 'ls']));
    expect(all[0]).toContain("0  #14    n2's election timer fires (due at 328983 us)");
    const place = all.findIndex((line) => line.includes("n1's election timer fires"));
    const lines = await stepped(['g 14', `pick ${place}`, 'b']);
    expect(lines).toContain("branch 1: n1's election timer fires (before #14 of branch 0)");
    expect(lines.at(-1)).toContain('n1 election timer fires: becomes candidate in term 1');
  });

  test('lists the next event first, also in a branch with a duplicated message', async () => {
    const lines = await stepped(['g 20', 'dup 0', 'ls'], {}, ['canary', 2, 5]);
    const all = answer(lines);
    const here = Number(/^branch 1 before #(\d+)/.exec(lines[lines.length - all.length - 1]!)![1]);
    expect(all[0]).toBe(
      `=>  0  #${here}    n2 receives m12 AppendEntriesReply t1 match 1 from n5 again`,
    );
    expect(all.some((line) => line.includes('a client proposes c2.1 to n2'))).toBe(true);
  });

  test('breaks a connection, with all its messages in flight', async () => {
    const of = ['connections@portfolio', 7, 3] as const;
    const lines = await stepped(['g 100', 'disconnect n1 n2', 'b'], {}, of);
    expect(lines).toContain(
      'branch 1: the connection between n1 and n2 breaks (before #100 of branch 0)',
    );
    expect(lines.at(-1)).toMatch(
      /world +the connection between n1 and n2 breaks, with \d+ message/,
    );
    expect(await mistakes(['g 1', 'disconnect n1 n2'], of)).toContain(
      'no connection between n1 and n2 is in use',
    );
  });

  ciTest('a branch is written to a file that replays', async () => {
    const path = join(temporaryFolder(), 'branch.json');
    const lines = await stepped(['g 1200', 'crash n1', 'part n1,n2 50', `save ${path}`]);
    expect(answer(lines)).toEqual([`written to ${path}`]);
    expect(readFileSync(path, 'utf8')).toContain('"scenario": "bug-double-vote"');
    const { code, out } = await run('replay', path);
    expect(out).toContain('reproduced: the same events and verdict');
    expect([0, 1]).toContain(code);
  });

  test('rejects an impossible action, and changes nothing', async () => {
    const { lines, code } = await stepSession(['bug-double-vote', 3, 5], ['g 5', 'restart n2']);
    expect(code).toBe(ExitCode.Divergence);
    expect(lines).toContainEqual(
      expect.stringContaining('E_INAPPLICABLE: line 2: n2 restarts: found that n2 is up'),
    );
  });
});

describe('invalid commands', () => {
  ciTest.each([
    ['bogus', "line 1: Unknown command 'bogus'"],
    ['n x', "line 1: next: found 'x', expected a number of events"],
    ['g 99999', 'line 1: goto: found 99999, expected an event from #0 to #1493'],
    ['nn n9', "line 1: nn: found 'n9', expected a server, n1 to n5"],
    ['p n2.nothing', "line 1: print: found 'n2.nothing', expected n2. and one of role, term,"],
    ['why n2.nothing', "line 1: why: found 'n2.nothing', expected n2. and one of role, term,"],
    ['w n2.log.1.trem', "line 1: watch: found 'n2.log.1.trem', expected n2.log.1. and one of term"],
    ['u n2.log.1 == 1', "line 1: until: at column 1: found 'n2.log.1', expected one of its parts"],
    ['u n2.disk.trem == 1', "line 1: until: at column 1: found 'n2.disk.trem'"],
    ['u n2.state.vote == 1', "line 1: until: found 'n2.state.vote', which is no single value"],
    ['u n2.state.log.1 == 1', "line 1: until: found 'n2.state.log.1', which is no single value"],
    ['u message.nothing == 1', "line 1: until: found 'message.nothing', which is no single value"],
    ['drop', 'line 1: drop: found nothing, expected a message'],
    ['drop m9999', 'line 1: drop: found m9999, expected a message, m0 to m'],
    ['pick 999', 'line 1: pick: found 999, expected a number from 0 to'],
    ['pick m9999', 'line 1: pick: found m9999, expected a number from 0 to'],
    ['u n2.rôle', 'line 1: until'],
    ['d', 'line 1: diff: found no event yet'],
    ['br 7', 'line 1: br: found 7, expected a branch from 0 to 0'],
    ['export nonsense', "line 1: export: found 'nonsense', expected one of"],
  ])('%s', async (command, message) => {
    expect(await mistakes([command])).toContain(`E_USAGE: ${message}`);
  });

  test('an error does not stop a script', async () => {
    const { lines, code } = await stepSession(['calm', 1, 3], ['n', 'bogus', 'n', 'drop', 's']);
    expect(lines.filter((line) => line.startsWith('raft-sim: '))).toHaveLength(2);
    expect(answer(lines)).toHaveLength(3);
    expect(code).toBe(ExitCode.Usage);
  });

  test('notes about a stale file come first', async () => {
    const lines = await stepped([], { notes: ['a note'] }, ['calm', 1, 3]);
    expect(lines.slice(0, 2)).toEqual(['a note', expect.stringMatching(/^calm: 3 servers/)]);
  });

  test('rejects positions outside the run, and violations that do not exist', async () => {
    await expect(stepped([], { at: 1_495 })).rejects.toThrow(
      '--at: found "1495", expected an event from #0 to #1493',
    );
    await expect(stepped([], { atViolation: true }, ['calm', 1, 3])).rejects.toThrow(
      '--at-violation needs a violation',
    );
  });
});
