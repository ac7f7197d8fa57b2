package main

import (
	"reflect"
	"unsafe"

	"go.etcd.io/etcd/raft"
)

// A seededTicker makes the election timeout of a RawNode reproducible. This is the only change
// that the adapter makes without the library's public API.
//
// The library draws each timeout from a private generator that cannot be seeded, stores it in
// raft.randomizedElectionTimeout, and reads it only during Tick. Between ticks the field therefore
// holds a marker. If the marker is gone, the library has drawn a new timeout, and the ticker draws
// one from the same range, [ElectionTick, 2*ElectionTick), to replace it. The library still decides
// when to draw and when to reset its timer, but a bug in the draw itself goes unnoticed.
//
// The ticker also reads the counters raft.electionElapsed and raft.heartbeatElapsed, if they exist, to
// tell how many ticks will be quiet.
type seededTicker struct {
	node         *raft.RawNode
	field        *int
	elapsed      *int
	sinceBeat    *int
	electionTick int
	timeout      int
}

// notRedrawn is the marker. The library draws only positive timeouts.
const notRedrawn = -1

func newSeededTicker(node *raft.RawNode, electionTick int) seededTicker {
	field := privateInt(node, "randomizedElectionTimeout")
	if field == nil {
		panic("cannot seed the election timeout: RawNode has no int field raft.randomizedElectionTimeout")
	}
	elapsed, sinceBeat := privateInt(node, "electionElapsed"), privateInt(node, "heartbeatElapsed")
	return seededTicker{node: node, field: field, elapsed: elapsed, sinceBeat: sinceBeat, electionTick: electionTick}
}

// privateField returns a field of node.raft, or an invalid value if there is none.
func privateField(node *raft.RawNode, name string) reflect.Value {
	field := reflect.ValueOf(node).Elem().FieldByName("raft")
	if field.Kind() != reflect.Ptr {
		return reflect.Value{}
	}
	return field.Elem().FieldByName(name)
}

// privateInt returns the address of an int field of node.raft, or nil if there is none.
func privateInt(node *raft.RawNode, name string) *int {
	field := privateField(node, name)
	if field.Kind() != reflect.Int {
		return nil
	}
	return (*int)(unsafe.Pointer(field.UnsafeAddr()))
}

func (t *seededTicker) tick(random uint32) {
	if *t.field != notRedrawn {
		t.timeout = t.electionTick + int(random%uint32(t.electionTick))
	}
	// Tick may draw too, and even the value that the field already has. It does so exactly when it
	// changes the role or the term, apart from the start of a pre-vote.
	before := statusOf(t.node)
	*t.field = t.timeout
	t.node.Tick()
	after := statusOf(t.node)
	if after.Term == before.Term && (after.RaftState == before.RaftState || after.RaftState == raft.StatePreCandidate) {
		*t.field = notRedrawn
	}
}

// quietTicks returns how many of the next ticks will only be counted, at a node that does not lead.
// hasTicked says whether the node's latest input was a tick.
func (t *seededTicker) quietTicks(hasTicked bool) uint64 {
	if t.elapsed == nil || t.sinceBeat == nil {
		return 0
	}
	if *t.field != notRedrawn {
		return ticksBefore(t.electionTick, *t.elapsed)
	}
	if hasTicked && *t.elapsed >= t.timeout {
		// The node has let its timeout pass, so it cannot campaign until it gets another input.
		return uint64(2 * t.electionTick)
	}
	return ticksBefore(t.timeout, *t.elapsed)
}

// quietLeaderTicks is like quietTicks, for a leader.
func (t *seededTicker) quietLeaderTicks(heartbeatTick int) uint64 {
	if t.elapsed == nil || t.sinceBeat == nil {
		return 0
	}
	toCheck, toBeat := ticksBefore(t.electionTick, *t.elapsed), ticksBefore(heartbeatTick, *t.sinceBeat)
	if toCheck < toBeat {
		return toCheck
	}
	return toBeat
}

// ticksBefore returns the number of ticks before the one that reaches timeout.
func ticksBefore(timeout, elapsed int) uint64 {
	if elapsed >= timeout {
		return 0
	}
	return uint64(timeout - elapsed - 1)
}

// quietTick delivers a tick that was announced as quiet, and reports whether it was.
func (t *seededTicker) quietTick(random uint32) bool {
	before, hadReady := statusOf(t.node), t.node.HasReady()
	elapsed, sinceBeat := *t.elapsed, *t.sinceBeat
	t.tick(random)
	after := statusOf(t.node)
	if before.RaftState == raft.StateLeader {
		sinceBeat++
	}
	return *t.elapsed == elapsed+1 && *t.sinceBeat == sinceBeat &&
		after.Term == before.Term && after.SoftState == before.SoftState &&
		after.LeadTransferee == before.LeadTransferee && t.node.HasReady() == hadReady
}
