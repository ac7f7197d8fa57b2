package main

import (
	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
)

// The library's protocol buffers are values up to 3.6, and pointers with getters since 3.7. The
// adapter reads them as the plain types below. Each version's file (api_*.go) converts between the
// two, and names the library's own types pbEntry, pbMessage, pbSnapshot, pbHardState and pbConfState.

type entry struct {
	Index, Term uint64
	Type        pb.EntryType
	Data        []byte
}

type hardState struct{ Term, Vote, Commit uint64 }

type confState struct {
	Voters, Learners, VotersOutgoing, LearnersNext []uint64
	AutoLeave                                      bool
}

// A snapshot is empty if its Index is 0.
type snapshot struct {
	Index, Term uint64
	State       confState
	Data        []byte
}

// A change is a ConfChangeV2 or, if IsV1 is set, a ConfChange.
type change struct {
	IsV1       bool
	Transition pb.ConfChangeTransition
	Changes    []singleChange
	Context    string
}

type singleChange struct {
	Type   pb.ConfChangeType
	NodeID uint64
}

// A message has the fields of a pbMessage that the adapter reads.
type message struct {
	Type                             pb.MessageType
	To, Term, Index, LogTerm, Commit uint64
	Reject                           bool
	Context                          []byte
	Entries                          []pbEntry
	Snapshot                         pbSnapshot
	// These belong to AsyncStorageWrites.
	Vote      uint64
	Responses []pbMessage
}

type status struct {
	hardState
	raft.SoftState
	Applied, LeadTransferee uint64
}

func statusOf(node *raft.RawNode) status {
	s := node.BasicStatus()
	return status{readHardState(s.HardState), s.SoftState, s.Applied, s.LeadTransferee}
}

func readEntries(entries []pbEntry) []entry {
	result := make([]entry, len(entries))
	for i := range entries {
		result[i] = readEntry(entries[i])
	}
	return result
}
