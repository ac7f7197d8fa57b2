/** The child process of false-alarms.ts. It runs one generated class or pure peer for each message. */
import { firstAlarm, type Alarm } from '../test/first-alarm.ts';
import { hostClass, type Choices } from '../test/generated-classes/choices.ts';
import { peerOf, type Choices as PureChoices } from '../test/generated-peers/choices.ts';

export interface Task {
  readonly folder: string;
  readonly choices: Choices | PureChoices;
  readonly showsLog: boolean;
  readonly runs: number;
  readonly firstSeed: number;
  readonly scenario: string;
}

export interface Findings {
  readonly alarm: Alarm | null;
  readonly wrongAnswers: readonly unknown[];
}

async function perform({
  folder,
  choices,
  showsLog,
  runs,
  firstSeed,
  scenario,
}: Task): Promise<Findings> {
  if ('edits' in choices)
    return { alarm: firstAlarm(peerOf(choices), runs, firstSeed, scenario), wrongAnswers: [] };
  const peer = await hostClass(folder, choices, showsLog);
  const alarm = firstAlarm(peer, runs, firstSeed, scenario);
  return { alarm, wrongAnswers: peer.adapterTraits!.wrongAnswers!() };
}

process.on('message', (task: Task) => void perform(task).then((found) => process.send!(found)));
