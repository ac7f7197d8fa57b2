// Server 2 runs the clients against server 1, and prints their outcomes.
const address = (server) => `http://127.0.0.1:${3000 + server}`;

export default async function boot({ id, options, launch }) {
  await launch({
    address,
    env: { PORT: 3000 + id, FRAMEWORK: options.framework, NODE_ENV: 'test' },
  });
  const { default: runClients } = await import('./clients.cjs');
  if (id === 2) await fetch(`${address(id)}/self`);
  if (id === 2) console.log(await runClients(address(1)));
  return { propose: () => false, show: () => ({}) };
}
