package main

import (
	"fmt"

	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
)

// maxReadysPerStep is far more than any input causes.
const maxReadysPerStep = 100_000

// checkReady panics if a Ready breaks a promise of the API that the simulator cannot see. count is
// its number within this step.
func (s *server) checkReady(rd *raft.Ready, count int) {
	if count > maxReadysPerStep {
		panic("the library has one Ready after another without any input")
	}
	if rd.SoftState != nil {
		s.loop.soft = *rd.SoftState
	}
	if now := s.node.status().SoftState; now != s.loop.soft {
		panic(fmt.Sprintf("the library has the SoftState %v, but its last one in a Ready was %v", now, s.loop.soft))
	}
	limit := s.library.MaxCommittedSizePerReady
	if limit == 0 {
		limit = s.library.MaxSizePerMsg
	}
	checkSize("MaxCommittedSizePerReady", limit, rd.CommittedEntries)
	for _, each := range rd.Messages {
		if m := readMessage(each); m.Type == pb.MsgApp {
			checkSize("MaxSizePerMsg", s.library.MaxSizePerMsg, m.Entries)
		}
	}
}

// checkSize lets a single entry exceed the limit.
func checkSize(name string, limit uint64, entries []pbEntry) {
	if len(entries) < 2 {
		return
	}
	size := 0
	for _, e := range entries {
		size += sizeOf(e)
	}
	if uint64(size) > limit {
		panic(fmt.Sprintf("the library returned %d entries of %d bytes, although %s is %d", len(entries), size, name, limit))
	}
}
