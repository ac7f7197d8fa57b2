/** The verdict of a branch in the stepper, which the DAP and MCP servers share, and as a saved file. */
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { Cluster } from '../../api/cluster/cluster.ts';
import { QuietStepper } from '../../cli/commands/step/io.ts';
import { scheduleText } from '../../cli/servers/dap/frames.ts';
import { branchOff, Recording, Session } from '../../debugger/index.ts';
import { ExitCode } from '../../lib/node/exit-codes.ts';
import { raft } from '../../raft/index.ts';
import { withDecisions } from '../../sim/to-decisions.ts';
import { run } from '../command-line.ts';
import { recordingOfBug } from '../marked-bugs.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { ciTest } from '../tiered-test.ts';
import { neverElects, STALL } from './peers.ts';

function stepperOf(recording) {
  return new QuietStepper(new Session(recording.peer, recording.schedule, recording));
}

/** Returns the output of the last command. */
function after(stepper, ...commands) {
  return commands.map((command) => stepper.answer(command).join('\n')).at(-1);
}

async function replayed(stepper) {
  const path = join(temporaryFolder(), 'branch.json');
  stepper.answer(`save ${path}`);
  const { code, out } = await run('replay', path);
  expect(out).toContain(stepper.session.recording.result.hash);
  return { code, out };
}

function arrivalsIn({ events, messages }, message) {
  return messages[message].arrivals.map((at) => events[at].name);
}

test('a delayed message and the write that follows it still lead to the violation', async () => {
  const stepper = stepperOf(recordingOfBug('double-vote'));
  const { events, length } = stepper.session.recording;
  const last = events.findLast(
    ({ name }, i) => name === 'deliver' && events[i + 1]?.name === 'persisted',
  );
  expect(after(stepper, `goto ${last.number}`, `delay m${last.message} ${length}`)).toContain(
    'still a violation of Election Safety',
  );
  // The faults of a heal phase could otherwise come first, such as the loss of that server.
  expect(stepper.session.recording.decidedBeforeHeal).toBe(-1);
  expect((await replayed(stepper)).code).toBe(ExitCode.Violation);
});

test('a branch that passes has recovered, and so has its file', async () => {
  const stepper = stepperOf(recordingOfBug('double-vote'));
  expect(after(stepper, 'goto 4', 'drop m0')).toContain('verdict pass');
  const { code, out } = await replayed(stepper);
  expect([code, /Recovery +(\w+)/.exec(out)[1]]).toEqual([ExitCode.Pass, 'recovered']);
});

test('a proposal inside the heal phase of a stall is still a stall', () => {
  const stepper = stepperOf(new Recording(neverElects, STALL));
  expect(after(stepper, 'cause', 'propose n1')).toContain(
    'still a violation of Liveness After Heal',
  );
});

ciTest('a branch does not deliver the snapshot that its parent has lost', () => {
  const parent = recordingOfBug('snapshot-awaited-for-ever');
  expect(after(stepperOf(parent), 'pick 0')).toContain('still a violation of Liveness After Heal');
});

test('messages in flight arrive, except those that a branch or its parent has dropped', () => {
  const cluster = new Cluster(raft, { servers: 5 });
  cluster.timeout(1);
  cluster.persist(1);
  const stepper = stepperOf(new Recording(raft, cluster.schedule()));
  after(stepper, 'goto end', 'drop m0', 'cut', 'drop m1');
  const { session } = stepper;
  const { recording } = session.inject({ kind: 'heal' });
  expect([0, 1, 2, 3].map((message) => arrivalsIn(recording, message).length)).toEqual([
    0, 0, 1, 1,
  ]);
  expect(session.last.name).toBe('heal');
});

test('the pending work ends even if servers answer each other for ever', () => {
  const echo = {
    ...raft,
    step: (config, state, input) =>
      input.type === 'message'
        ? {
            state,
            effects: [{ type: 'send', to: input.from, message: input.message, requires: 0 }],
          }
        : raft.step(config, state, input),
  };
  const config = { ...STALL.config, checks: 'end-to-end' };
  const decisions = [{ do: 'timeout', node: 1, timer: 'election' }];
  const parent = new Recording(echo, withDecisions({ ...STALL, config }, decisions, false));
  const { schedule } = branchOff(parent, 1, { kind: 'heal' });
  expect(schedule.decisions).toHaveLength(1 + 2_000);
});

test.each([0, 4])(
  'a run that is cut at %i has no verdict until its faults stop',
  async (position) => {
    const stepper = stepperOf(recordingOfBug('double-vote'));
    const { session } = stepper;
    const none = 'UNKNOWN: the run was cut by hand, so it has no verdict';
    for (const command of ['cut', 'pick 0', 'crash n1', 'info', 'br'])
      expect(
        after(stepper, command === 'cut' ? `goto ${position}` : 'goto end', command),
      ).toContain(none);
    expect(scheduleText({ session }, session.line.number + 1)).toContain(none);
    const { code, out } = await replayed(stepper);
    expect([code, out.includes('PASS')]).toEqual([ExitCode.Limit, false]);
    const heal = session.enabled().findIndex(({ turn }) => turn.kind === 'heal');
    expect(after(stepper, `pick ${heal}`)).toContain('verdict pass');
    expect(session.recording.result.recovery).toBe('recovered');
  },
);

test('a violation that is reached by hand is an ordinary failure', () => {
  const parent = recordingOfBug('double-vote');
  const session = new Session(parent.peer, parent.schedule, parent);
  session.seek(4);
  session.inject({ kind: 'cut' });
  const { recording } = session.inject({ kind: 'choose', decisions: parent.decisions.slice(4) });
  expect(recording.violation).toEqual(parent.violation);
  expect(new Recording(raft, recording.schedule).result.verdict).toBe('pass');
});
