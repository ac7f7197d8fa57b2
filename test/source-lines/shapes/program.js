const address = (server) => `http://localhost:${3000 + server}`;

export default async function boot({ id, others, launch }) {
  const { top } = await launch({ address, env: { ID: id, OTHERS: JSON.stringify(others) } });
  return {
    propose: (command) => top.raft.propose(command),
    show: () => ({ ...top.raft.show(), log: top.raft.log, commitIndex: 0 }),
  };
}
