/** A campaign that is killed at any stage resumes to the exit code, failures and reports of one that is not. */
import { existsSync, mkdirSync, readdirSync, watch } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { Sequence } from '../../sim/random/choose.ts';
import { ended, runProgramAlone, startProgram } from '../program.ts';
import { leading, sized } from '../tier.ts';
import { Team } from './team.ts';

const REPORTS = '--reporter console --reporter json=r.json --reporter junit=r.xml --report pages';

/** Each stage has begun once a file's name or the output matches, and lasts for about this many milliseconds. */
const STAGES = {
  search: [/^campaign-.*journal$/, 900],
  shrinking: [/VIOLATION of/, 900],
  reporting: [/^Scenario /m, 60],
};

async function kill(team, args, pattern, delayMs) {
  mkdirSync(join(team.cwd, 'failures'));
  const child = startProgram(args, team);
  let timer;
  const see = (text) =>
    pattern.test(text) && (timer ??= setTimeout(() => child.kill('SIGKILL'), delayMs));
  const watcher = watch(join(team.cwd, 'failures'), (_, name) => see(name));
  child.stdout.on('data', see);
  return ended(child).finally(() => watcher.close());
}

/** Returns all that a campaign has printed and written, apart from its times. */
function reportsOf(team, { code, out }) {
  const files = readdirSync(team.cwd, { recursive: true }).filter((name) =>
    /^(?:failures|pages).*\.(?:json|html)$/.test(name),
  );
  const { elapsedMs: _elapsed, ...json } = JSON.parse(team.read('r.json'));
  return {
    code,
    out,
    json,
    junit: team.read('r.xml').replaceAll(/ time(?:stamp)?="[^"]*"/g, ''),
    files: Object.fromEntries(
      files.map((name) => [name, name.endsWith('.json') && team.read(name)]),
    ),
  };
}

const random = new Sequence({ high: 0, low: 1 }, 'kills');

describe.each(leading(['--max-failures 1', '--max-failures 2 --results failures'], 1, 1))(
  'fuzz %s',
  (options) => {
    const stages = Object.keys(STAGES).flatMap((it) => Array(sized(1)).fill(it));
    const command = `fuzz --runs 80 ${options} ${REPORTS}`;
    const SWITCHES = 'voteCleared figure8';
    let expected;

    test.each(stages.map((stage, at) => [random.int(0, STAGES[stage][1]), stage, 1 + (at % 2)]))(
      'a kill %i ms into the %s, with %i workers',
      async (delayMs, stage, jobs) => {
        const [team, quiet] = [new Team(SWITCHES), new Team(SWITCHES)];
        const argsOf = (text) => `${text} --jobs ${jobs}`.split(' ');
        expected ??= reportsOf(quiet, await runProgramAlone(argsOf(command), quiet));
        expect(expected.code).toBe(1);
        const killed = await kill(team, argsOf(command), STAGES[stage][0], delayMs);
        const resumed = await runProgramAlone(argsOf(`fuzz --resume ${REPORTS}`), team);
        // On a fast machine, the kill may come after the last report.
        const wasDone = resumed.code === 3 && existsSync(join(team.cwd, 'r.xml'));
        expect(reportsOf(team, wasDone ? { ...killed, code: 1 } : resumed)).toEqual(expected);
      },
    );
  },
);
