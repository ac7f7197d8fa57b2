import { expect, test } from '@jest/globals';
import { errorOf } from '../../test/error-of.ts';
import { ProgramPool, type Program } from './program-pool.ts';

/** A pool of programs that reply to the lines since the last `init` with `answer`. */
function poolOf(answer: (lines: string[], program: number) => unknown = (lines) => lines) {
  const programs: Program[] = [];
  const pool = new ProgramPool(() => {
    const number = programs.length;
    let lines: string[] = [];
    const program = {
      isOpen: true,
      takeOutput: () => '',
      ask(line: string): string {
        lines = line === 'init' ? [] : [...lines, line];
        return JSON.stringify(answer(lines, number));
      },
      stop: (): void => void (program.isOpen = false),
    };
    programs.push(program);
    return program;
  }, true);
  const start = (id: number, ...lines: string[]) => {
    const channel = pool.open(id);
    for (const line of ['init', ...lines]) channel.ask(line);
    return channel;
  };
  return { pool, start, open: () => programs.filter(({ isOpen }) => isOpen).length };
}

test('at most two programs serve an ID, however many servers take turns', () => {
  const { start, open } = poolOf();
  const channels = ['a', 'b', 'c', 'd'].map((name) => start(1, name));
  expect(channels.map((channel) => channel.ask('x'))).toEqual(
    ['a', 'b', 'c', 'd'].map((name) => `["${name}","x"]`),
  );
  expect(open()).toBe(2);
});

test('one program that multiplexes serves all IDs, and a second one serves another run', () => {
  const asked: string[] = [];
  let programs = 0;
  const create = (): Program => {
    const number = ++programs;
    const ask = (line: string): string => (asked.push(`${line}@${number}`), '{}');
    return { isOpen: true, ask, takeOutput: () => '', stop() {} };
  };
  const pool = new ProgramPool(create, true, true);
  const [first, second] = ['a', 'b'].map((run) =>
    [1, 2].map((id) => {
      const channel = pool.open(id);
      channel.ask(`${run}${id}`);
      return channel;
    }),
  );
  for (const channel of [...first!, ...second!]) channel.ask('x');
  expect(asked.join(' ')).toBe('a1@1 a2@1 b1@1 b2@1 a1@2 x@2 a2@2 x@2 x@1 x@1');
});

test('a released pool stops its programs, and its servers continue in new ones', () => {
  const { pool, start, open } = poolOf();
  const channel = start(1, 'a');
  start(2);
  pool.release();
  expect(open()).toBe(0);
  expect(channel.ask('b')).toBe('["a","b"]');
});

test('a replay must give the same reply, apart from diagnostics', () => {
  const replayed = (answer: (program: number) => unknown): string => {
    const { pool, start } = poolOf((_, program) => answer(program));
    const channel = start(1, 'a');
    pool.release();
    return channel.ask('b');
  };
  const logged = (n: number) => ({ effects: [{ type: 'log', text: `${n}` }], view: { state: n } });
  expect(replayed(logged)).toBe(JSON.stringify(logged(1)));
  expect(errorOf(() => replayed((term) => ({ view: { term } })))).toMatchObject({
    code: 'E_NONDETERMINISM',
  });
});
