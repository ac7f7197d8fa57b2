import { expect, test } from '@jest/globals';
import { operated } from '../../test/peers/operated.ts';
import { uniform } from '../../search/strategies/uniform.ts';
import { drawn } from '../../record/testing.ts';
import { Session } from '../session.ts';
import { Stepper } from './stepper.ts';

/** Returns the output of the commands in a walk of a peer that handles more than proposals. */
function printed(...commands: readonly string[]): string {
  const seed = { high: 0, low: 4 };
  const session = new Session(operated, { scenario: 'reads', seed, ...uniform.draw(seed, 3) });
  const lines: string[] = [];
  const stepper = new Stepper(session, {
    out: (line) => lines.push(line),
    save: () => '',
    export: () => '',
    exportFormats: [],
    width: Infinity,
  });
  for (const command of commands) stepper.execute(command);
  return lines.join('\n');
}

test('a client reads, and an operator transfers leadership', () => {
  expect(printed('g 20', 'ask n2 read')).toContain('n2 receives a request: read asked.');
  expect(printed('g 20', 'ask n2 transfer n3')).toContain('n2 receives a request: transfer to n3');
});

test('a request that the peer does not handle is reported', () => {
  expect(() => printed('g 20', 'ask n2 reconfigure n1,n2 n3')).toThrow(
    "the peer does not handle the input 'reconfigure'",
  );
});

test('an invalid request is rejected', () => {
  expect(() => printed('ask n2 tea')).toThrow('expected read, transfer or reconfigure');
  expect(() => printed('ask n2 transfer n9')).toThrow('expected a server, n1 to n3');
});

function open(scenario: string, seed: number) {
  const { peer, schedule } = drawn(scenario, seed, 5, 200);
  const session = new Session(peer, schedule);
  const lines: string[] = [];
  const out = (line: string) => void lines.push(line);
  const io = { out, save: () => '', export: () => '', exportFormats: [], width: 80 };
  const stepper = new Stepper(session, io);
  const run = (command: string): string[] => {
    stepper.execute(command);
    return lines.splice(0);
  };
  return { peer, schedule, session, stepper, run };
}

test('goto, the prompt and the event line use the same number', () => {
  const { stepper, run } = open('calm', 1);
  for (const target of ['14', '#14']) {
    expect(run(`goto ${target}`).at(-1)).toMatch(/^=> +#14 /);
    expect(stepper.prompt).toBe('before #14> ');
  }
  run('goto end');
  expect(stepper.prompt).toBe('at the end> ');
});

test('ls fits one screen and begins with the next event; ls all lists everything', () => {
  const { session, run } = open('portfolio', 7);
  run('goto 150');
  const count = session.enabled().length;
  expect(count).toBeGreaterThan(20);
  const lines = run('ls');
  expect(lines.length).toBeLessThanOrEqual(20);
  expect(lines.filter((line) => line.length > 80)).toEqual([]);
  expect(lines[0]).toMatch(/^=> +0 +#150 /);
  expect(lines.at(-1)).toBe(`and ${count - 18} more; 'ls all' lists them`);
  expect(run('ls all').filter((line) => /^(=>)? +\d+ /.test(line))).toHaveLength(count);
});

test.each([
  ['break', 'until'],
  ['bt', 'past'],
])('%s points to %s', (command, equivalent) => {
  const hint = expect.stringContaining(`'${equivalent}`);
  expect(() => printed(command)).toThrow(expect.objectContaining({ code: 'E_USAGE', hint }));
});
