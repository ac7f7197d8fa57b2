//go:build !etcd36 && !etcd37

package main

// A leader counts its own entries before they are stored.
const commitsUnstableEntries = true

// 3.4 and 3.5 have no AsyncStorageWrites, so no message goes to these.
const appendThread, applyThread = ^uint64(0), ^uint64(1)

func readChangedFields(m *pbMessage) (_ pbSnapshot, vote uint64, responses []pbMessage) {
	return m.Snapshot, 0, nil
}
