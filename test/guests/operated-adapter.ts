/** The adapter for SyncRaft with membership changes, transfers and match indices. */
import type { ClassGuest, ClassRuntime } from '../../host/index.ts';
import { connect, nameOf } from './sync-adapter.ts';
import type { Entry } from './sync-raft.ts';

export default function boot(runtime: ClassRuntime<Entry>): ClassGuest {
  const { raft, guest } = connect(runtime);
  return {
    ...guest,
    reconfigure: (voters, learners) =>
      learners.length === 0 && raft.changeMembers(voters.map(nameOf)),
    transfer: (to) => raft.handOver(nameOf(to)),
    show: () => ({ ...guest.show(), matchIndex: raft.matchIndex }),
  };
}
