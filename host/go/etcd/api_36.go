//go:build etcd36

package main

import "go.etcd.io/etcd/raft"

const commitsUnstableEntries = false

const appendThread, applyThread = raft.LocalAppendThread, raft.LocalApplyThread

func readChangedFields(m *pbMessage) (s pbSnapshot, vote uint64, responses []pbMessage) {
	if m.Snapshot != nil {
		s = *m.Snapshot
	}
	return s, m.Vote, m.Responses
}
