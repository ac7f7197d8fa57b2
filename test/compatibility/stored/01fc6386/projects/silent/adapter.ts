import type { ProgramBoot } from 'raft-sim/host';

const address = (server: number): string => `http://localhost:${3000 + server}`;

const boot: ProgramBoot = async ({ id, others, launch }) => {
  const env = { PORT: 3000 + id, PEERS: others.map(address) };
  const { post, top } = await launch({ address, env });
  return {
    propose: (command) => post('/keys/x', { value: command }),
    show() {
      const { role, term, votedFor, log, commitIndex, matchIndex } = top;
      return { role, term, votedFor, log, commitIndex, matchIndex };
    },
  };
};

export default boot;
