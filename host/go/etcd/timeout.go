package main

import (
	"reflect"
	"unsafe"

	"go.etcd.io/etcd/raft"
)

// A seededTicker makes the election timeout of a RawNode reproducible. This file is the only place
// that uses more than the library's public API.
//
// The library draws each timeout from a private generator that cannot be seeded, stores it in
// raft.randomizedElectionTimeout, and reads it only during Tick. Between ticks the field therefore
// holds a marker. If the marker is gone, the library has drawn a new timeout, and the ticker draws
// one from the same range, [ElectionTick, 2*ElectionTick), to replace it. The library still decides
// when to draw and when to reset its timer, but a bug in the draw itself goes unnoticed.
type seededTicker struct {
	node         *raft.RawNode
	field        *int
	electionTick int
	timeout      int
}

// notRedrawn is the marker. The library draws only positive timeouts.
const notRedrawn = -1

func newSeededTicker(node *raft.RawNode, electionTick int) seededTicker {
	field := reflect.ValueOf(node).Elem().FieldByName("raft")
	if field.Kind() == reflect.Ptr {
		field = field.Elem().FieldByName("randomizedElectionTimeout")
	}
	if field.Kind() != reflect.Int {
		panic("cannot seed the election timeout: RawNode has no int field raft.randomizedElectionTimeout")
	}
	return seededTicker{node: node, field: (*int)(unsafe.Pointer(field.UnsafeAddr())), electionTick: electionTick}
}

func (t *seededTicker) tick(random uint32) {
	if *t.field != notRedrawn {
		t.timeout = t.electionTick + int(random%uint32(t.electionTick))
	}
	// Tick may draw too, and even the value that the field already has. It does so exactly when it
	// changes the role or the term, apart from the start of a pre-vote.
	before := t.node.BasicStatus()
	*t.field = t.timeout
	t.node.Tick()
	after := t.node.BasicStatus()
	if after.Term == before.Term && (after.RaftState == before.RaftState || after.RaftState == raft.StatePreCandidate) {
		*t.field = notRedrawn
	}
}
