// Package raft is your implementation of figures 2 and 13 of the Raft paper.
//
// raft-sim supplies the packages labrpc and labgob when it builds this directory. In the course's
// own tree, the same imports find the course's packages.
package raft

import (
	"math/rand"
	"sync"
	"time"

	"6.5840/labrpc"
)

// An ApplyMsg gives the service either a committed command or a snapshot. Send them on applyCh in
// log order, from one goroutine, and without holding the lock: the service may call Snapshot.
type ApplyMsg struct {
	CommandValid bool
	Command      interface{}
	CommandIndex int

	SnapshotValid bool
	Snapshot      []byte
	SnapshotTerm  int
	SnapshotIndex int
}

// Raft is one server.
type Raft struct {
	mu        sync.Mutex
	peers     []*labrpc.ClientEnd // all servers, including this one
	me        int                 // this server's position in peers
	persister *Persister
	applyCh   chan ApplyMsg

	// TODO(3A, 3B): add the state of figure 2.
}

// Make starts a server, both the first time and after a crash. It must return at once, so it does
// its long-running work in goroutines.
func Make(peers []*labrpc.ClientEnd, me int, persister *Persister, applyCh chan ApplyMsg) *Raft {
	rf := &Raft{peers: peers, me: me, persister: persister, applyCh: applyCh}
	// TODO(3C): restore what persist has stored, with labgob.NewDecoder from "6.5840/labgob".
	go rf.ticker()
	return rf
}

// GetState returns the current term, and whether this server believes that it is the leader.
func (rf *Raft) GetState() (int, bool) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	// TODO(3A)
	return 0, false
}

// Start appends a command to the log if this server is the leader, and returns without waiting for
// it to commit. The results are the command's index, the current term, and whether it is the leader.
func (rf *Raft) Start(command interface{}) (int, int, bool) {
	// TODO(3B)
	return -1, -1, false
}

// Snapshot tells the server that snapshot holds the service's state up to and including index, so
// that the log up to there can be dropped.
func (rf *Raft) Snapshot(index int, snapshot []byte) {
	// TODO(3D)
}

// persist stores the term, the vote and the log. Call it before a change to them becomes visible to
// another server.
func (rf *Raft) persist() {
	// TODO(3C): encode them with labgob.NewEncoder, and pass the bytes to rf.persister.Save.
}

// RequestVoteArgs is a candidate's request. Only capitalised fields are sent.
type RequestVoteArgs struct {
	Term int
	// TODO(3A, 3B)
}

// RequestVoteReply is a voter's answer.
type RequestVoteReply struct {
	Term int
	// TODO(3A)
}

// RequestVote is an RPC handler. Another server calls it with
//
//	ok := rf.peers[server].Call("Raft.RequestVote", &args, &reply)
//
// Call returns false if the request or the reply is lost, which may take seconds.
func (rf *Raft) RequestVote(args *RequestVoteArgs, reply *RequestVoteReply) {
	// TODO(3A, 3B)
}

func (rf *Raft) ticker() {
	for {
		time.Sleep(time.Duration(300+rand.Intn(300)) * time.Millisecond)
		// TODO(3A): start an election unless a leader has been heard from.
	}
}
