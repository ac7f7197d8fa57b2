/**
 * Tells whether the servers of a trial run have elected a leader and committed everywhere. A shortfall
 * is only a suspicion, because a correct class may be slower than the trial. An ordinary run decides.
 */
import { withPrimitives } from '../realm/copy.ts';
import type { ClassServer, Conventions } from './class-server.ts';

/** Returns the first thing that is missing, as a clause. `command` is one that was proposed. */
export function findShortfall(
  servers: readonly ClassServer[],
  command: number,
  { executes, isProgram }: Conventions,
): string | undefined {
  const views = servers.map((server) => server.view());
  const leaders = views.filter(({ role }) => role === 'leader');
  if (leaders.length !== 1) return `${leaders.length} servers showed the role of leader`;
  const leader = leaders[0]!;
  const { lastIndex } = leader.log;
  const holdsCommand = (value: unknown): boolean =>
    JSON.stringify(withPrimitives(value ?? null)).includes(String(command));

  function shortfallOf({ hidesLog, applies }: ClassServer, at: number): string | null {
    const { commitIndex, log } = views[at]!;
    if (!hidesLog && (commitIndex !== lastIndex || lastIndex === 0))
      return `had commit index ${commitIndex}, while the leader's log ended at index ${lastIndex}`;
    if (executes || isProgram) return null;
    const applied = applies!.find((each) => holdsCommand(each.command));
    if (applied === undefined) return 'never passed a proposed command to `apply`';
    const { index } = applied;
    if (index === null || hidesLog || index <= log.snapshotIndex) return null;
    return holdsCommand(log.entryAt(index))
      ? null
      : `passed index ${index} to \`apply\`, with a command that is not at that index of its log`;
  }

  const shortfalls = servers.map(shortfallOf);
  const at = shortfalls.findIndex((each) => each !== null);
  // The report shows another run, in which the servers may have other roles.
  return at < 0 ? undefined : `a ${views[at]!.role} ${shortfalls[at]}`;
}
