/** This adapter reports every proposal as refused, even one that is committed. */
import boot from './adapter.ts';

export default async (runtime) => {
  const guest = await boot(runtime);
  return { ...guest, propose: (command) => guest.propose(command).then(() => runtime.refused) };
};
