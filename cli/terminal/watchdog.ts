/**
 * Ends the process when the code under test never comes back, and says where it was. The thread that hangs cannot do that
 * itself, so another one watches it: once this thread has neither answered nor begun a step for a while, the other stops it by
 * the inspector's protocol and asks where it is. A run that goes on is left alone, however long it takes.
 *
 * It only ever ends the process, and decides nothing in a run. It is off while a debugger is attached.
 *
 * Meanwhile it says now and then that a run goes on, to a person who waits for one: this thread cannot until it is over.
 */
import { closeSync, writeSync } from 'node:fs';
import { url } from 'node:inspector';
import { Worker } from 'node:worker_threads';
import { lossWords, PATIENCE_HINT } from '../../campaign/watchdog/watchdog.ts';
import { whereaboutsAt, type Whereabouts } from '../../campaign/watchdog/status.ts';
import { NONE } from '../../contract/peer.ts';
import { printable } from '../../lib/errors.ts';
import { closeTasks, countStepsIn, leaveStep } from '../../sim/peer/purity-guard.ts';
import { ExitCode } from './exit-codes.ts';
import { countLinesIn } from './terminal.ts';

const QUESTION = 'raft-sim: who is at work?';

/** The other thread. Plain JavaScript, as it runs without any loader. */
const WATCHER = `
const { workerData: { beats, patienceS, question, isWatched } } = require('node:worker_threads');
const { Session } = require('node:inspector');
const { writeSync } = require('node:fs');
let last = '';
let silentS = 0;
let signs = '';
let quietS = 0;
/** Whoever waits sees nothing: this thread neither prints nor answers, so it shows no progress of its own. */
function tell() {
  const seen = Atomics.load(beats, 0) + ' ' + Atomics.load(beats, 2);
  quietS = seen === signs ? quietS + 1 : 0;
  signs = seen;
  if (quietS < 2 || quietS % 5 !== 2) return;
  const steps = Atomics.load(beats, 1);
  const count = String(steps).replace(/\\B(?=(?:[0-9]{3})+$)/g, ',');
  const done = steps === 0 ? '' : '; servers have taken ' + count + ' steps';
  try {
    writeSync(2, 'raft-sim: at work for ' + quietS + ' s' + done + '\\n');
  } catch {}
}
setInterval(() => {
  if (isWatched) tell();
  // It answers, or its steps go on.
  const beat = Atomics.load(beats, 0) + ' ' + Atomics.load(beats, 1);
  silentS = beat === last ? silentS + 1 : 0;
  last = beat;
  if (silentS < patienceS) return;
  silentS = 0;
  const session = new Session();
  session.connectToMainThread();
  session.on('Debugger.paused', ({ params }) => {
    const expression = 'process.emit(' + JSON.stringify(question) + ', new Error("here"))';
    // A hosted guest has a process of its own: then whoever called it is asked.
    const ask = ([frame, ...others]) => {
      if (frame === undefined) return session.post('Debugger.resume', () => session.disconnect());
      const { callFrameId } = frame;
      session.post('Debugger.evaluateOnCallFrame', { callFrameId, expression }, (error, answer) => {
        const isHeard = answer?.result.value === true;
        ask(isHeard ? [] : others);
      });
    };
    ask(params.callFrames);
  });
  session.post('Debugger.enable', () => session.post('Debugger.pause'));
}, 1000);
`;

/**
 * Watches this thread until the returned function is called. `command`: what it is at, for the report; `patienceS`: 0 waits
 * for ever.
 */
export function watchForHangs(command: string, patienceS: number): () => void {
  if (patienceS === 0 || url() !== undefined) return () => {};
  const beats = new Int32Array(new SharedArrayBuffer(12));
  countStepsIn(beats.subarray(1, 2));
  countLinesIn(beats.subarray(2));
  const heart = setInterval(() => Atomics.add(beats, 0, 1), 500);
  heart.unref();
  const workerData = { beats, patienceS, question: QUESTION, isWatched: process.stderr.isTTY };
  const watcher = new Worker(WATCHER, { eval: true, workerData, execArgv: [] });
  watcher.unref();
  const answer = (here: unknown): void => {
    // Our own work, such as writing a large page, may take its time.
    const where = whereaboutsAt(here);
    if (where.server !== NONE || where.place !== '') giveUp(command, where, patienceS);
  };
  const events: NodeJS.EventEmitter = process;
  events.on(QUESTION, answer);
  return () => {
    clearInterval(heart);
    events.off(QUESTION, answer);
    void watcher.terminate();
  };
}

function giveUp(command: string, where: Whereabouts, patienceS: number): never {
  const found = lossWords({ stuckMs: 1_000 * patienceS, where: { ...where, place: '' } });
  // It must not hold us back from ending the process.
  leaveStep();
  closeTasks();
  const lines = [
    `raft-sim: E_WORKER_LIMIT: ${command}: found ${found}, expected steps that end`,
    ...(where.place === '' ? [] : [`  It is at ${where.place}.`]),
    `  ${PATIENCE_HINT}`,
  ];
  writeSync(2, `${lines.map((line) => printable(line)).join('\n')}\n`);
  // Node would add that it waits for a debugger, which is only our other thread.
  closeSync(2);
  return process.exit(ExitCode.Limit);
}
