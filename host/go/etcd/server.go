package main

import (
	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"

	"raftsim"
)

const tickTimer = "tick"

// A server drives one RawNode. Like raft.Node, it has at most one Ready in flight and keeps stepping
// the node while that Ready is being written.
type server struct {
	config    *raftsim.Config
	options   options
	library   raft.Config
	out       *raftsim.Output
	node      *raft.RawNode
	ticker    seededTicker
	storage   *storage
	transport transport
	requests  requests
	view      view

	// ready is in flight if inFlight is set. It waits for the write awaited.
	ready            raft.Ready
	inFlight         bool
	awaited, durable raftsim.Token
	// The last entry passed to the service.
	appliedIndex, appliedTerm uint64
	// defersInputs allows the server to announce quiet inputs.
	defersInputs bool
}

func start(config *raftsim.Config, overrides []byte, defersInputs bool, out *raftsim.Output) *server {
	s := &server{
		config:  config,
		options: decodeOptions(config.Options),
		out:     out,
		storage: openStorage(config, out),
	}
	s.defersInputs = defersInputs
	s.library = libraryConfig(config, s.options, overrides)
	s.transport = transport{out: out, snapshotTicks: s.library.ElectionTick, sending: make([]int, len(config.Peers)+1)}
	s.requests = requests{out: out, readTimeoutTicks: 3 * s.library.ElectionTick}
	s.library.Storage = s.storage
	s.library.Logger = logger{out, config.Diagnostics}
	s.appliedIndex = s.storage.snapshotIndex()
	s.startNode()
	// The tickers of different servers are not in phase.
	out.SetTimer(tickTimer, 1, tickUs(config))
	s.processReady()
	s.show()
	return s
}

func (s *server) startNode() {
	config := s.library
	config.Applied = s.appliedIndex
	node, err := raft.NewRawNode(&config)
	must(err)
	s.node, s.ticker = node, newSeededTicker(node, config.ElectionTick)
}

// Step implements raftsim.Server.
func (s *server) Step(in *raftsim.Input, out *raftsim.Output) {
	s.takeDeferredInputs(in)
	switch in.Type {
	case raftsim.Message:
		// Step fails for a response from a server that is no longer a member, and for a forwarded
		// proposal that it drops. Both are equivalent to a lost message.
		if err := s.node.Step(decodeMessage(in.Body)); err != nil {
			out.Logf("Step: %v", err)
		}
	case raftsim.Timer:
		s.requests.ticks++
		s.transport.tick(s.node)
		s.ticker.tick(in.Random)
		out.SetTimer(tickTimer, tickUs(s.config), tickUs(s.config))
	case raftsim.Persisted:
		s.durable = in.Token
	case raftsim.SnapshotTaken:
		s.storage.compact(in.Index, in.Data, s.options.trailingEntries)
	case raftsim.Propose:
		s.propose(in.RequestID, in.Command)
	case raftsim.Read:
		s.read(in.RequestID)
	case raftsim.Reconfigure:
		s.reconfigure(in.RequestID, in.Voters, in.Learners)
	case raftsim.Transfer:
		s.node.TransferLeader(in.To)
	case raftsim.SendFailed:
		s.transport.reportFailure(s.node, decodeMessage(in.Body))
	}
	isReadyNew := s.processReady()
	s.requests.steps++
	s.requests.expireReads(s.node.BasicStatus().Lead)
	s.show()
	if s.defersInputs {
		s.announceQuietInputs(in.Type == raftsim.Timer, isReadyNew)
	}
}

func (s *server) propose(id string, command []byte) {
	if s.requests.hasProposal(id) {
		return
	}
	status := s.node.BasicStatus()
	switch {
	case s.node.Propose(command) != nil:
		s.out.RequestDropped(id, status.Lead)
	case status.RaftState == raft.StateLeader:
		s.requests.addProposal(id, pb.Entry{Term: status.Term, Data: command})
	default:
		s.out.ProposalForwarded(id, status.Lead)
	}
}

// read uses the request's ID as its context, so a retry repeats the context.
func (s *server) read(id string) {
	if s.node.BasicStatus().Lead == raft.None {
		s.requests.dropRead(id, raft.None)
		return
	}
	s.requests.addRead(id)
	s.node.ReadIndex([]byte(id))
}

// reconfigure forwards nothing. A change is a difference, and only the leader's configuration is
// known to be the one that it will be applied to.
func (s *server) reconfigure(id string, voters, learners []uint64) {
	if s.requests.hasProposal(id) {
		return
	}
	status := s.node.BasicStatus()
	if status.RaftState != raft.StateLeader || len(voters) == 0 {
		s.out.RequestDropped(id, status.Lead)
		return
	}
	change := changeTo(s.storage.configuration(), voters, learners, s.config.Peers, s.options.autoLeave)
	if s.node.ProposeConfChange(change) != nil {
		s.out.RequestDropped(id, status.Lead)
		return
	}
	data, err := change.Marshal()
	must(err)
	s.requests.addProposal(id, pb.Entry{Type: pb.EntryConfChangeV2, Term: status.Term, Data: data})
}

// processReady runs the Ready loop until it has to wait for the disk or for an input. It
// reports whether it began a Ready.
func (s *server) processReady() (began bool) {
	for {
		if s.inFlight {
			if s.durable < s.awaited {
				return began
			}
			s.finishReady()
		}
		if !s.node.HasReady() {
			if s.completeChange(); !s.node.HasReady() {
				return began
			}
		}
		s.beginReady()
		began = true
	}
}

// beginReady issues the writes of the next Ready, and the messages that wait for them.
func (s *server) beginReady() {
	s.ready, s.inFlight = s.node.Ready(), true
	rd := &s.ready
	before, lastWrite := s.storage.hard, s.out.LastWrite()
	s.storage.save(rd)
	if s.out.LastWrite() != lastWrite {
		s.awaited = s.out.LastWrite()
	}
	s.requests.answerProposals(rd.Entries, s.node.BasicStatus().Lead)
	// A leader may replicate while it writes (dissertation §10.2.1), unless the messages reveal a
	// term or a commit index that depends on these writes.
	hard := s.storage.hard
	parallel := s.options.parallelAppend && hard.Term == before.Term &&
		len(rd.Entries) > 0 && hard.Commit < rd.Entries[0].Index
	for i := range rd.Messages {
		if m := &rd.Messages[i]; parallel && m.Type == pb.MsgApp {
			s.transport.send(m, 0)
		} else {
			s.transport.send(m, s.awaited)
		}
	}
}

// finishReady applies the Ready whose writes have become durable, and advances the node.
func (s *server) finishReady() {
	rd := &s.ready
	if !raft.IsEmptySnap(rd.Snapshot) {
		s.out.ApplySnapshot(toSnapshot(rd.Snapshot))
		s.appliedIndex, s.appliedTerm = rd.Snapshot.Metadata.Index, rd.Snapshot.Metadata.Term
	}
	if len(rd.CommittedEntries) > 0 {
		s.out.Apply(rd.CommittedEntries[0].Index, s.storage.toEntries(rd.CommittedEntries))
	}
	for _, e := range rd.CommittedEntries {
		if isChange(e) {
			state := s.node.ApplyConfChange(decodeChange(e))
			s.storage.applied = append(s.storage.applied, configurationAt{e.Index, *state})
		}
		s.appliedIndex, s.appliedTerm = e.Index, e.Term
	}
	s.requests.steps += len(rd.CommittedEntries)
	s.requests.answerReads(rd.ReadStates)
	s.node.Advance(*rd)
	s.inFlight = false
}

// completeChange does what the library leaves to the application after a configuration change. The
// node must have no Ready.
func (s *server) completeChange() {
	status := s.node.BasicStatus()
	if status.RaftState != raft.StateLeader {
		return
	}
	state := s.storage.configuration()
	if !isVoter(state, s.config.ID) {
		// A leader that is no longer a voter keeps sending heartbeats, which prevents an election.
		// A restart is the only way to make it step down in every version.
		s.out.Logf("restarting the node, because it leads but is not a voter")
		s.startNode()
		return
	}
	// The library refuses a change unless it has applied all earlier terms and the previous change.
	mayChange := s.appliedTerm == status.Term && s.storage.logged.last().index <= s.appliedIndex
	if isJoint(state) && !state.AutoLeave && mayChange {
		// During a transfer of leadership this fails, and a later step tries again.
		_ = s.node.ProposeConfChange(pb.ConfChangeV2{})
	}
}
