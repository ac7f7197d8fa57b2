package main

import (
	"errors"
	"io"

	"github.com/hashicorp/raft"
	"raftsim/sim"
)

// stateMachine passes commands to the simulator's service. The host adds the other entries.
type stateMachine struct {
	snapshots *snapshotStore
	// commandIndex is the index of the last command or restored snapshot.
	commandIndex uint64
	// restored is the highest index of a restored snapshot.
	restored uint64
}

type configurationStore struct{ *stateMachine }

type batchingFSM struct{ *stateMachine }

// withInterface adds an optional interface, each of which takes another path through the library.
func (f *stateMachine) withInterface(name string) raft.FSM {
	switch name {
	case "ConfigurationStore":
		return configurationStore{f}
	case "BatchingFSM":
		return batchingFSM{f}
	}
	return f
}

func (configurationStore) StoreConfiguration(uint64, raft.Configuration) {}

func (f batchingFSM) ApplyBatch(logs []*raft.Log) []any {
	for _, log := range logs {
		if log.Type == raft.LogCommand {
			f.Apply(log)
		}
	}
	return make([]any, len(logs))
}

func (f *stateMachine) Apply(log *raft.Log) any {
	f.commandIndex = log.Index
	sim.Apply(fromLog(log))
	return nil
}

func (f *stateMachine) Restore(source io.ReadCloser) error {
	data, err := io.ReadAll(source)
	if err != nil {
		return err
	}
	stored := f.snapshots.opened[string(data)].stored
	f.commandIndex, f.restored = stored.Index, max(f.restored, stored.Index)
	sim.Restore(stored)
	return nil
}

// A capture is the state of the service at index. No command lies between commandIndex and index.
type capture struct {
	commandIndex, index uint64
	data                []byte
}

func (f *stateMachine) Snapshot() (raft.FSMSnapshot, error) {
	index, data := sim.Capture()
	return capture{f.commandIndex, index, data}, nil
}

func (capture) Release() {}

func (c capture) Persist(sink raft.SnapshotSink) error {
	// The service also counts the entries that the library withholds from a state machine. A snapshot
	// that differs from the capture by a command is stored, so that the checks see it.
	if own, ok := sink.(*snapshot); ok && c.differsWithoutCommand(own.meta.Index) {
		return errors.New("adapter: skipped, because the service counts entries that are not commands")
	}
	_, err := sink.Write(c.data)
	return err
}

func (c capture) differsWithoutCommand(index uint64) bool {
	for at := c.index + 1; at <= index; at++ {
		if e, ok := sim.Get(at); ok && e.Kind == sim.Command {
			return false
		}
	}
	return index != c.index && index >= c.commandIndex
}
