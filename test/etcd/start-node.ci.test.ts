/** The Ready loop of examples/etcd-node, bootstrapped with `raft.StartNode`. */
import { expect, jest, test } from '@jest/globals';
import { etcdTest, IS_DEBIAN } from '../go-libraries/tools.ts';
import { editedLoop } from './edited-loop.ts';
import { firstFailure } from '../hashicorp/first-failure.ts';
import { sized } from '../tier.ts';

const EDITS = [
  ['raft.RestartNode(', 's.startNode(raft.IsEmptyHardState(hard), '],
  // Only the entries and the snapshots tell the membership.
  ['Storage:         s.storage,', 'Storage: s.storage.MemoryStorage,'],
  ['isCommand := len(entry.GetData()) > 0', '$& && !s.changesMembers(entry)'],
  // The first snapshot covers only entries of the bootstrap.
  ['if isCommand && s.applied', 'if (isCommand || entry.GetTerm() == 1) && s.applied'],
];

const ADDED = `
func (s *Server) startNode(isNew bool, c *raft.Config) raft.Node {
	if !isNew { return raft.RestartNode(c) }
	var peers []raft.Peer
	for _, id := range s.config.Voters { peers = append(peers, raft.Peer{ID: id}) }
	if sim.Bool("alone") { peers = []raft.Peer{{ID: c.ID}} }
	return raft.StartNode(c, peers)
}

func (s *Server) changesMembers(entry *pb.Entry) bool {
	if entry.GetType() != pb.EntryConfChange { return false }
	change := &pb.ConfChange{}
	must(proto.Unmarshal(entry.GetData(), change))
	s.Node.ApplyConfChange(change)
	return true
}
`;

// An application needs a Go module.
if (IS_DEBIAN) test.todo('StartNode of etcd/raft 3.4');
else
  etcdTest('StartNode passes, unless each server starts a cluster of its own', async () => {
    const built = await editedLoop(
      EDITS.map((edit) => ['server.go', ...edit]),
      ADDED,
    );
    const init = jest.fn((...args) => built.init(...args));
    const violation = (alone, seeds) =>
      firstFailure(
        { ...built, init, options: { ...built.options, alone: { default: alone } } },
        seeds,
      ).failure?.violation;
    expect(violation(false, sized(8))).toBeUndefined();
    expect(violation(true, 5)).toMatchObject({ property: 'Elected By Majority' });
    // A first start writes its bootstrap at once, and leaves what it has applied to the next step.
    const types = init.mock.results[0].value.effects.map(({ type }) => type);
    expect(types).toContain('appendEntries');
    expect(types).not.toContain('apply');
  });
