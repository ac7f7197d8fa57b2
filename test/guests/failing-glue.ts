/** A guest whose promise rejects when a command is proposed to the leader. */
import type { Guest, Runtime } from '../../host/realm/runtime.ts';
import glue from './glue.ts';

export default function boot(runtime: Runtime): Guest {
  const guest = glue(runtime);
  return {
    ...guest,
    async propose(command) {
      await Promise.resolve();
      if (guest.show().role === 'leader') throw new TypeError('no such thing');
      return guest.propose(command);
    },
  };
}
