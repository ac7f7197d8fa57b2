package main

import (
	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"

	"raftsim"
)

// A server drives one RawNode. This file passes it the inputs; ready.go handles its output.
type server struct {
	config    *raftsim.Config
	options   options
	library   raft.Config
	out       *raftsim.Output
	node      *node
	storage   *storage
	transport transport
	requests  requests
	changes   changes
	loop      readyLoop
	view      view

	// wantsCampaign makes the server call Campaign after its next tick.
	wantsCampaign bool
	// defersInputs allows the server to announce quiet inputs.
	defersInputs bool
}

func start(config *raftsim.Config, overrides []byte, defersInputs bool, out *raftsim.Output) *server {
	s := &server{config: config, out: out, defersInputs: defersInputs}
	s.library, s.options = settings(config, overrides)
	s.node = &node{tracer: tracer{out: out, logs: config.Diagnostics, locates: config.Sources}}
	s.storage = openStorage(config, s.options, out)
	s.transport = newTransport(out, len(config.Peers), s.options, s.library.ElectionTick)
	s.requests = newRequests(config, s.options, out)
	s.library.Storage, s.library.Logger = s.storage, logger{&s.node.tracer}
	if config.Sources {
		s.library.Storage = tracedStorage{s.storage, &s.node.tracer}
	}
	s.wantsCampaign = s.options.Campaigns && config.Random%4 == 0

	s.loop.appliedIndex = s.storage.snapshotIndex
	switch s.options.AppliedAtRestart {
	case "snapshot":
		s.library.Applied = s.loop.appliedIndex
	case "commit":
		s.restoreService()
		s.library.Applied = s.loop.appliedIndex
	}
	s.node.start(s.library)
	s.processReady()
	s.show()
	return s
}

// restoreService applies the committed entries without the library, as if the state machine had
// been durable.
func (s *server) restoreService() {
	first, last := s.storage.snapshotIndex+1, s.storage.hard.Commit
	if last < first {
		return
	}
	stored, err := s.storage.Entries(first, last+1, ^uint64(0))
	must(err)
	entries := readEntries(stored)
	s.out.Apply(first, s.storage.toEntries(entries))
	s.storage.applied = append(history(nil), s.storage.logged.upTo(last)...)
	s.loop.appliedIndex, s.loop.appliedTerm = last, entries[len(entries)-1].Term
}

// Step implements raftsim.Server.
func (s *server) Step(in *raftsim.Input, out *raftsim.Output) {
	s.takeDeferredInputs(in)
	switch in.Type {
	case raftsim.Message:
		s.receive(decodeMessage(in.Body))
	case raftsim.Timer:
		s.tick(in.Random)
	case raftsim.Persisted:
		s.loop.durable = in.Token
	case raftsim.Applied:
		s.loop.markServed(in.Index)
	case raftsim.SnapshotTaken:
		s.loop.taken = snapshot{Index: in.Index, Data: in.Data}
		s.compact()
	case raftsim.Propose:
		s.propose(in.RequestID, in.Command)
	case raftsim.Read:
		s.read(in.RequestID)
	case raftsim.Reconfigure:
		s.reconfigure(in.RequestID, in.Voters, in.Learners, in.Random)
	case raftsim.Transfer:
		s.transfer(in.To, in.Random)
	case raftsim.SendFailed:
		s.sendFailed(readMessage(decodeMessage(in.Body)), in.Random)
	}
	isReadyNew := s.processReady()
	s.show()
	if s.defersInputs {
		s.announceQuietInputs(in.Type == raftsim.Timer, isReadyNew)
	}
}

func (s *server) receive(m pbMessage) {
	received := readSnapshot(readMessage(m).Snapshot)
	mayRestore := received.Index > 0 && received.Index > s.node.status().Commit && !s.storage.holds(received)
	s.node.step(m)
	if mayRestore && s.node.status().Commit == received.Index {
		s.changes.restoredAt = received.Index
	}
}

func (s *server) tick(random uint32) {
	s.transport.tick(s.node)
	s.node.tick(random)
	s.changes.ticks++
	if s.wantsCampaign {
		s.wantsCampaign = false
		s.node.campaign()
	}
}

func (s *server) propose(id string, command []byte) {
	status := s.node.status()
	switch {
	case s.node.propose(command) != nil:
		s.out.RequestDropped(id, status.Lead)
	case status.RaftState == raft.StateLeader:
		s.requests.addProposal(id, entry{Term: status.Term, Type: pb.EntryNormal, Data: command})
	default:
		s.out.ProposalForwarded(id, status.Lead)
	}
}

func (s *server) read(id string) {
	if s.node.status().Lead == raft.None {
		s.out.RequestDropped(id, raft.None)
		return
	}
	s.node.readIndex(s.requests.addRead(id))
}

// transfer moves the leadership in one of the ways that the API offers. A leader must ignore the
// other two.
func (s *server) transfer(to uint64, random uint32) {
	if s.options.Campaigns && random%3 == 0 {
		s.node.forgetLeader()
	} else if s.options.Campaigns && random%3 == 1 {
		s.node.campaign()
	}
	s.node.transferLeader(to)
}

// sendFailed also serves as a failure detector.
func (s *server) sendFailed(m message, random uint32) {
	s.transport.reportFailure(s.node, m)
	if s.options.Campaigns && m.To == s.node.status().Lead {
		s.node.forgetLeader()
		s.wantsCampaign = random%2 == 0
	}
}
