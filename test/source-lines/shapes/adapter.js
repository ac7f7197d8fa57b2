import { Raft } from './raft.js';

export default async function boot({ id, others, call }) {
  const raft = new Raft({ id, others, call });
  await raft.start();
  return { receive: (_, request) => raft.handle(request), show: () => raft.show() };
}
