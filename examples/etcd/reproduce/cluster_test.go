// Package reproduce shows the bugs that raft-sim finds in etcd/raft 3.4.23, with nothing but the
// library's public API. Each test passes if its bug occurs. Some need 3.6, with the import paths
// replaced, and are skipped with older versions.
package reproduce

import (
	"fmt"
	"io"
	"log"
	"math"
	"reflect"
	"strings"
	"testing"

	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
)

const electionTick = 3

type node struct {
	*raft.RawNode
	config  *raft.Config
	storage *bootstrapped
	state   pb.ConfState
	// reads holds the index that the library returned for each read.
	reads map[string]uint64
	// A node with a slow disk handles no Ready.
	slow bool
}

// bootstrapped is a MemoryStorage with an initial configuration.
type bootstrapped struct {
	*raft.MemoryStorage
	initial pb.ConfState
}

func (b *bootstrapped) InitialState() (pb.HardState, pb.ConfState, error) {
	hard, _, err := b.MemoryStorage.InitialState()
	return hard, b.initial, err
}

// A cluster is a list of nodes, indexed by ID, and the messages in flight between them.
type cluster struct {
	nodes    []*node
	inFlight []pb.Message
}

// newCluster starts nodes 1 to size with the given voters. configure may be nil.
func newCluster(size int, voters []uint64, configure func(*raft.Config)) *cluster {
	c := &cluster{nodes: make([]*node, size+1)}
	for id := 1; id <= size; id++ {
		state := pb.ConfState{Voters: voters}
		storage := &bootstrapped{raft.NewMemoryStorage(), state}
		config := &raft.Config{
			ID: uint64(id), ElectionTick: electionTick, HeartbeatTick: 1, Storage: storage,
			MaxSizePerMsg: math.MaxUint32, MaxInflightMsgs: 16,
			Logger: &raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)},
		}
		if configure != nil {
			configure(config)
		}
		raw, err := raft.NewRawNode(config)
		must(err)
		c.nodes[id] = &node{RawNode: raw, config: config, storage: storage, state: state, reads: map[string]uint64{}}
	}
	return c
}

// restart starts a node again from its storage, in which edit may change the hard state.
func (n *node) restart(edit func(*pb.HardState)) {
	hard, initial, err := n.storage.InitialState()
	must(err)
	edit(&hard)
	must(n.storage.SetHardState(hard))
	n.state = initial
	n.RawNode, err = raft.NewRawNode(n.config)
	must(err)
}

func needs36(t *testing.T) {
	if _, ok := reflect.TypeOf(raft.Config{}).FieldByName("AsyncStorageWrites"); !ok {
		t.Skip("the bug is in 3.6 and later")
	}
}

// handleReady is one iteration of the Ready loop in the library's README.
func (c *cluster) handleReady(n *node) {
	rd := n.Ready()
	if !raft.IsEmptySnap(rd.Snapshot) {
		must(n.storage.ApplySnapshot(rd.Snapshot))
		n.state = rd.Snapshot.Metadata.ConfState
	}
	must(n.storage.Append(rd.Entries))
	if !raft.IsEmptyHardState(rd.HardState) {
		must(n.storage.SetHardState(rd.HardState))
	}
	c.inFlight = append(c.inFlight, rd.Messages...)
	for _, e := range rd.CommittedEntries {
		if e.Type == pb.EntryConfChangeV2 {
			var change pb.ConfChangeV2
			must(change.Unmarshal(e.Data))
			n.state = *n.ApplyConfChange(change)
		}
	}
	for _, read := range rd.ReadStates {
		n.reads[string(read.RequestCtx)] = read.Index
	}
	n.Advance(rd)
}

// settle handles every Ready and delivers the messages that pass, until nothing is left to do. It
// returns the other messages, which are no longer in flight.
func (c *cluster) settle(passes func(pb.Message) bool) (held []pb.Message) {
	for {
		for _, n := range c.nodes[1:] {
			for !n.slow && n.HasReady() {
				c.handleReady(n)
			}
		}
		if len(c.inFlight) == 0 {
			return held
		}
		m := c.inFlight[0]
		c.inFlight = c.inFlight[1:]
		if passes(m) {
			c.deliver(m)
		} else {
			held = append(held, m)
		}
	}
}

// deliver ignores errors: Step rejects responses from nodes that are not members.
func (c *cluster) deliver(messages ...pb.Message) {
	for _, m := range messages {
		_ = c.nodes[m.To].Step(m)
	}
}

func (c *cluster) elect(id uint64, passes func(pb.Message) bool) {
	must(c.nodes[id].Campaign())
	c.settle(passes)
}

func all(pb.Message) bool { return true }

func none(pb.Message) bool { return false }

// without passes the messages that do not involve the node id.
func without(id uint64) func(pb.Message) bool {
	return func(m pb.Message) bool { return m.From != id && m.To != id }
}

// change parses the library's notation: v adds a voter, l adds a learner, and r removes a node.
func change(text string, transition pb.ConfChangeTransition) pb.ConfChangeV2 {
	changes, err := pb.ConfChangesFromString(text)
	must(err)
	return pb.ConfChangeV2{Transition: transition, Changes: changes}
}

func expectPanic(t *testing.T, reason string, run func()) {
	t.Helper()
	defer func() {
		if got := fmt.Sprint(recover()); !strings.Contains(got, reason) {
			t.Errorf("expected the panic %q, got %s", reason, got)
		}
	}()
	run()
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}
