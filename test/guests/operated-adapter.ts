/**
 * The adapter for SyncRaft with membership changes, transfers and match indices. It adds the three rules
 * that they need for liveness and that the class lacks.
 */
import type { ClassGuest, ClassRuntime } from '../../host/index.ts';
import { connect, nameOf } from './sync-adapter.ts';
import type { Entry, Message } from './sync-raft.ts';

/** A condition that lasts for `ms` after it was last raised. */
function flag(ms: number): { isUp: boolean; raise(): void } {
  let timer: ReturnType<typeof setTimeout> | undefined;
  return {
    isUp: false,
    raise() {
      this.isUp = true;
      clearTimeout(timer);
      timer = setTimeout(() => (this.isUp = false), ms);
    },
  };
}

export default function boot(runtime: ClassRuntime<Entry>): ClassGuest {
  const { raft, guest } = connect(runtime);
  const [hasLeader, isTransferring] = [flag(150), flag(300)];
  return {
    receive(from, message: Message) {
      if (message.kind === 'entries' && message.term >= raft.currentTerm) hasLeader.raise();
      // A removed server must not depose a working leader (dissertation §4.2.3).
      const isOutsider = message.kind === 'ballot' && !raft['voters'].includes(nameOf(from));
      if (isOutsider && (hasLeader.isUp || raft.state === 'LEADER')) return;
      guest.receive!(from, message);
    },
    // The log must not grow during a transfer (dissertation §3.10).
    propose: (command) => !isTransferring.isUp && guest.propose(command),
    reconfigure(voters, learners) {
      if (isTransferring.isUp || voters.length === 0 || learners.length > 0) return false;
      const added = voters.map(nameOf).filter((name) => !raft['voters'].includes(name));
      raft.changeMembers(voters.map(nameOf));
      // A server that joins again may have a new disk.
      for (const name of added) raft.matchIndex[name] = 0;
      return true;
    },
    transfer(to) {
      if (raft.state === 'LEADER') isTransferring.raise();
      raft.handOver(nameOf(to));
    },
    show: () => ({ ...guest.show(), matchIndex: raft.matchIndex }),
  };
}
