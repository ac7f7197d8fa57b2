// Two of three servers cannot elect a leader: votes must exceed half the cluster, rounded up.
import gaggle from 'gaggle';

const servers = ['a', 'b'].map((id) =>
  gaggle({
    id,
    clusterSize: 3,
    channel: { name: 'memory' },
    electionTimeout: { min: 30, max: 90 },
  }),
);
setTimeout(() => {
  const leaders = servers.filter((server) => server.isLeader()).length;
  console.log(`2 of 3 servers are up: ${leaders} leaders after 3 s`);
  process.exit(leaders === 0 ? 0 : 1);
}, 3000);
