/** Tells a student when a counterexample needs a delay that the course's tester seldom causes. */
import type { CourseTiming } from '../../contract/course-timing.ts';
import type { Peer } from '../../contract/peer.ts';
import { signatureOf } from '../../sim/check/signature.ts';
import { withNotes, type Violation } from '../../sim/check/violation.ts';
import { runSchedule } from '../../sim/run.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';

const DELAYS: Readonly<Partial<Record<CourseTiming, string>>> = {
  'late-service': 'a service that is late',
  'long-pauses': 'a goroutine that pauses for up to 100 ms',
};

/** Repeats the run without each of its delays, and adds a note on those without which `violation` is gone. */
export function withNeededDelays(peer: Peer, schedule: Schedule, violation: Violation): Violation {
  const { courseTiming = [] } = schedule.config;
  const needed = courseTiming.filter((delay) => {
    if (DELAYS[delay] === undefined) return false;
    const config = { ...schedule.config, courseTiming: courseTiming.filter((it) => it !== delay) };
    const other = runSchedule(peer, { ...schedule, config }).violation;
    return other === null || signatureOf(other) !== signatureOf(violation);
  });
  if (needed.length === 0) return violation;
  return withNotes(violation, {
    code: 'course-delay',
    text: `This run needs ${needed.map((each) => DELAYS[each]).join(' and ')}. The course's tester seldom causes that, but the mistake is real all the same, and other runs may show it without.`,
  });
}
