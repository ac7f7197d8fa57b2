/** @isolated It starts the child process that records a pure peer. */
// oxlint-disable-next-line import/no-unassigned-import -- it restores the source tracer
import '../../../test/with-tracing.ts';
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from '@jest/globals';
import { Session } from '../../../debugger/session.ts';
import { ASYNC_CLASS, drawSeed, hostEdited } from '../../../host/class/testing.ts';
import { raft } from '../../../raft/index.ts';
import { foundSeed } from '../../../test/found-seed.ts';
import { MAIN } from '../../../test/program.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { ciTest } from '../../../test/tiered-test.ts';
import { raft as template } from '../../templates/pure/peer.ts';
import { QuietStepper } from './io.ts';

function firstEvents(given, seed) {
  const { peer, schedule } = drawSeed(given, seed);
  const config = { ...schedule.config, limits: { ...schedule.config.limits, maxEvents: 12 } };
  return new Session(peer, { ...schedule, config });
}

/** Steps through the first election, and returns the output of the last of some commands. */
function stepping(given, seed = 1) {
  const stepper = new QuietStepper(firstEvents(given, seed));
  return (...commands) => commands.map((each) => stepper.answer(each).join('\n')).at(-1);
}

const lineOf = (code) =>
  readFileSync(ASYNC_CLASS[1], 'utf8')
    .split('\n')
    .findIndex((line) => line.includes(code)) + 1;

describe('for a class', () => {
  let ask;
  beforeAll(async () => {
    const peer = await hostEdited(temporaryFolder(), ASYNC_CLASS);
    const seed = foundSeed('a vote in event 9 elects n1 of three servers', 500, (low) => {
      const { recording } = firstEvents(peer, low);
      return (
        recording.size === 3 &&
        recording.length === 12 &&
        recording.events[9].sent.some(({ vote }) => vote === 1) &&
        [10, 11].map((position) => recording.viewAt(1, position).role).join() === 'candidate,leader'
      );
    });
    ask = stepping(peer, seed);
  });

  test('code shows the lines after an await, and then the changes', () => {
    const text = ask('goto 9', 'code all');
    expect(text).toMatch(/^functions: onRequestVote.*, awaitLeader$/m);
    expect(text).toMatch(/^onRequestVote \(resumed\) at /m);
    expect(text).toMatch(/^ +\d+ +this.votedFor = from;\n> +\d+ +await /m);
    expect(text).toMatch(
      /⇒ returns \{term: 1, success: true\}\n[^]*\nchanges\n[^]*disk.votedFor: 0 -> 1/,
    );
    expect(ask('code #10 isMajority').match(/(?<=  )⇒ .*/g)).toEqual([
      '⇒ count = 2',
      '⇒ true: 4 > 3; returns true',
    ]);
    expect(ask('code start all')).toContain('constructor (n3) at ');
  });

  test('code opens the function that made the change, and only names its helpers', () => {
    const text = ask('code 10');
    expect(/^(\w+) at /m.exec(text)[1]).toBe('lead');
    expect(text).toMatch(/^functions: .*isMajority/m);
    expect(text).not.toContain('isMajority at ');
    expect(ask('code 10 all')).toContain('isMajority at ');
  });

  test.each([
    ["this.role = 'leader';", /\nran in 1 event\n +#10 .*becomes leader/],
    ['async onInstallSnapshot', /\nnever ran in a step of a server$/],
    ['const ELECTION_MS', /\nhas no statement of a function$/],
  ])('code finds the events of the line `%s`', (code, expected) => {
    expect(ask(`code raft.ts:${lineOf(code)}`)).toMatch(expected);
  });

  test.each([
    ['code 99', 'an event from #0 to #11'],
    ['code -1', 'an event from #0 to #11'],
    ['code 9 lead', 'a function that ran: onRequestVote, awaitLeader'],
    ['code aft.ts:1', 'one of the files whose code ran'],
    ['code raft.ts:0', 'a line from 1 to'],
  ])('`%s` is refused', (command, expected) => {
    expect(() => ask(command)).toThrow(expected);
  });

  test("message and sending default to the current event's message", () => {
    const [, sent] = /sent in (#\d+)\n +arrives in #10\n/.exec(ask('goto 10', 'message'));
    expect(ask('sending')).toContain(`back to before ${sent}\n`);
    expect(ask('message')).toContain('arrives in #10\n');
    expect(() => ask('goto 0', 'message')).toThrow('no message in #0');
  });
});

test('code that runs differently with probes is not shown', async () => {
  const edit = [
    "this.role = 'candidate';",
    "if (String(() => 1).length < 20) this.role = 'candidate'; else return;",
  ];
  const ask = stepping(await hostEdited(temporaryFolder(), ASYNC_CLASS, [edit]));
  expect(() => ask('code 5')).toThrow('a run whose code cannot be recorded');
});

ciTest('code shows an event of a pure peer, also on a branch', () => {
  const ask = stepping(raft);
  expect(ask('code 0')).toMatch(/⇒ .*role = "candidate"/);
  expect(ask('goto 1', 'crash n1', 'code 1')).toContain("none of the peer's code ran");
});

ciTest('a peer that is not bundled with probes is not said to have run no code', () => {
  expect(() => stepping(template)('code 0')).toThrow('a run whose code cannot be recorded');
});

ciTest('the code of a step that changes its frozen state ends at that statement', () => {
  const cwd = temporaryFolder();
  for (const file of ['peer.ts', 'raft.ts', 'raft-sim.config.ts']) {
    const text = readFileSync(`cli/templates/pure/${file}`, 'utf8');
    writeFileSync(join(cwd, file), text.replace('state: { ...before }', 'state: before'));
  }
  const options = { cwd, input: 'code campaign', encoding: 'utf8' };
  const out = execFileSync(process.execPath, [MAIN, 'step', '1', '--at-violation'], options);
  expect(out).toContain('FrozenError');
  expect(out.match(/^>.*/gm).at(-1)).toMatch(/ state.role = 'candidate';$/);
});
