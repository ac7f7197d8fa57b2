/** A process that replays one file for each message, so that hundreds of replays share one start. */
import { run } from '../command-line.ts';

process.on('message', (args: readonly string[]) => {
  void run('replay', ...args).then((outcome) => process.send!(outcome));
});
process.on('disconnect', () => process.exit());
