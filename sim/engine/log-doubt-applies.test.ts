import { expect, test } from '@jest/globals';
import { commandOf } from '../node/clients.ts';
import { AppliedCommands } from './log-doubt-applies.ts';

const COMMANDS = { a: commandOf(1, 1), b: commandOf(1, 2), c: commandOf(1, 3) };

/** In `calls`, `2a` applies command a at index 2, `2-` applies no client's command, and `restore` restores. */
function server(id, calls, state = {}) {
  const applies = [];
  let previous = 0;
  for (const call of calls.split(' ')) {
    const index = call === 'restore' ? undefined : Number(call.slice(0, -1));
    if (index !== undefined) applies.push({ index, command: COMMANDS[call.at(-1)], previous });
    previous = index;
  }
  return { id, up: true, blockedOn: 0, view: { term: 1, applies }, ...state };
}

function verdictOn(nodes, applied = new AppliedCommands()) {
  for (const node of nodes) applied.add(node);
  return applied.violation && `n${applied.violation.peer} ${applied.violation.code}`;
}

test.each([
  ['1a 2b', '1a 2c', 'n2 applied-another'],
  ['1a 2b 3c', '1a 3c', 'n2 left-out'],
  ['1a 3c', '1a 2b', 'n1 left-out'],
  ['1a', '1a 2b 2b', 'n2 applied-again'],
  ['1a', 'restore 3c 2b', 'n2 applied-again'],
  ['1a', '9000000000000b', 'n2 left-out'],
  ['1- 2a', '2a', null],
  ['1a 2a 3b', '1a 3b', null],
  ['1a 2b 3c', '1a restore 3c', null],
  ['1a 2b', '1a 2b restore 2b', null],
  // Nobody was seen to apply index 1, so index 3 may repeat it.
  ['restore 2b 3a 4c', 'restore 2b 4c', null],
])('n1 applies %s and n2 applies %s: %s', (first, second, expected) => {
  const nodes = [server(1, first), server(2, second)];
  expect(verdictOn([...nodes, ...nodes])).toBe(expected);
});

test.each([{ blockedOn: 1 }, { up: false }])(
  'the calls of a server with %j do not count',
  (state) => {
    expect(verdictOn([server(1, '1a', state), server(2, '1b')])).toBeNull();
  },
);

test('a copy has the earlier calls, and shares no later ones', () => {
  const applied = new AppliedCommands();
  applied.add(server(1, '1a'));
  expect(verdictOn([server(1, '1a 2b'), server(2, '1c')], applied.clone())).toBe(
    'n2 applied-another',
  );
  expect(verdictOn([server(2, '1a 2c')], applied)).toBeNull();
});
