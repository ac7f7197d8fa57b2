package main

import (
	"errors"
	"fmt"
	"io"
	"math/rand"
	"time"

	"github.com/hashicorp/raft"
	"raftsim/sim"
)

// progress is what the adapter's state machine has in common with that of an application.
type progress struct {
	snapshots *snapshotStore
	// restored is the highest index of a restored snapshot.
	restored uint64
	isSlow   bool
	lag      sim.Lag
}

// wait lets Apply take time.
func (p *progress) wait() {
	if p.isSlow {
		p.lag.Stall()
	}
}

// waitToPersist lets the state machine apply further entries before a snapshot is written.
func waitToPersist() {
	if sim.Bool("slowStateMachine") {
		time.Sleep(time.Duration(rand.Intn(4)) * sim.ElectionTimeout / 4)
	}
}

// read returns the snapshot that the library has opened as source.
func (p *progress) read(source io.Reader) (sim.Snapshot, error) {
	// The library's main goroutine waits for Restore, so a stall would be a fault.
	if p.isSlow {
		p.lag.Wait()
	}
	data, err := io.ReadAll(source)
	if err != nil {
		return sim.Snapshot{}, err
	}
	return p.snapshots.justRead(data), nil
}

func (p *progress) restore(stored sim.Snapshot) {
	p.restored = max(p.restored, stored.Index)
	sim.Restore(stored)
}

// stateMachine passes commands to the simulator's service. The host adds the other entries.
type stateMachine struct {
	*progress
	// commandIndex is the index of the last command or restored snapshot, and highest its maximum.
	commandIndex, highest uint64
}

// A result is what the state machine returns for a command.
type result struct {
	index   uint64
	command string
}

// checkResult panics unless a future that has succeeded has the state machine's result for command.
func checkResult(future raft.ApplyFuture, command []byte) {
	got, isResult := future.Response().(result)
	if !isResult {
		panic(fmt.Sprintf("the future of Apply has succeeded with the response %v, which the state machine never returned", future.Response()))
	} else if got != (result{future.Index(), string(command)}) {
		panic("the future of Apply has succeeded with the index or the response of another entry")
	}
}

// checkBarrier panics unless the state machine has applied all commands before a barrier that has succeeded.
func (f *stateMachine) checkBarrier(future raft.Future) {
	barrier, hasIndex := future.(raft.IndexFuture)
	for index := f.highest + 1; hasIndex && index < barrier.Index(); index++ {
		if e, ok := sim.Get(index); ok && e.Kind == sim.Command {
			panic("the future of Barrier has succeeded before the state machine had applied the earlier commands")
		}
	}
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
	results := make([]any, len(logs))
	for i, log := range logs {
		if log.Type == raft.LogCommand {
			results[i] = f.Apply(log)
		}
	}
	return results
}

func (f *stateMachine) Apply(log *raft.Log) any {
	f.wait()
	f.commandIndex, f.highest = log.Index, max(f.highest, log.Index)
	sim.Apply(fromLog(log))
	return result{log.Index, string(log.Data)}
}

func (f *stateMachine) Restore(source io.ReadCloser) error {
	stored, err := f.read(source)
	if err != nil {
		return err
	}
	f.commandIndex, f.highest = stored.Index, max(f.highest, stored.Index)
	f.restore(stored)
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
	waitToPersist()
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
