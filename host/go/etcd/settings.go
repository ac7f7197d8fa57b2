package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"reflect"

	"go.etcd.io/etcd/raft"

	"raftsim"
)

// options holds the peer options of a run. etcdPeer declares and documents them.
type options struct {
	PreVote, CheckQuorum, LeaseReads, ForwardProposals bool
	AsyncStorageWrites, StepDownOnRemoval              bool
	ValidateChanges                                    bool
	MaxCommittedSizePerReady                           uint64
	MaxUncommittedEntriesSize, MaxInflightBytes        uint64

	Writes, AppliedAtRestart                            string
	ParallelAppend, SendUnsavedCommit, HoldVoteRequests bool
	ApplyDuringWrite, AwaitService, SlowSnapshots       bool
	TrailingEntries                                     uint64

	AutoLeave, VariedChanges, RejectChanges bool
	Campaigns, ReuseReadContexts            bool
}

// entryBytes is the encoded size of an entry with a command of a simulated client. The simulator
// limits a message in entries and the library in bytes, so the limit is approximate.
const entryBytes = 16

// settings translates the settings of a run. The options that it returns describe the result: they
// follow overrides, and are off if this version of the library lacks their field.
func settings(config *raftsim.Config, overrides []byte) (c raft.Config, o options) {
	must(json.Unmarshal(config.Options, &o))
	c = raft.Config{
		ID:                        config.ID,
		ElectionTick:              int(config.ElectionTicks),
		HeartbeatTick:             int(config.HeartbeatTicks),
		MaxSizePerMsg:             config.MaxEntriesPerMessage * entryBytes,
		MaxCommittedSizePerReady:  o.MaxCommittedSizePerReady,
		MaxUncommittedEntriesSize: o.MaxUncommittedEntriesSize,
		MaxInflightMsgs:           int(config.MaxInflight),
		PreVote:                   o.PreVote,
		CheckQuorum:               o.CheckQuorum || o.LeaseReads,
		DisableProposalForwarding: !o.ForwardProposals,
	}
	if config.MaxEntriesPerMessage == 1 {
		c.MaxSizePerMsg = 0
	}
	if o.LeaseReads {
		c.ReadOnlyOption = raft.ReadOnlyLeaseBased
	}
	async := newerField(&c, "AsyncStorageWrites", o.AsyncStorageWrites)
	stepDown := newerField(&c, "StepDownOnRemoval", o.StepDownOnRemoval)
	unvalidated := newerField(&c, "DisableConfChangeValidation", !o.ValidateChanges)
	inflight := newerField(&c, "MaxInflightBytes", o.MaxInflightBytes)
	must(override(&c, overrides))
	if limit := inflight.Uint(); limit != 0 && limit < c.MaxSizePerMsg {
		// The library demands room for one message.
		inflight.SetUint(c.MaxSizePerMsg)
	}
	o.AsyncStorageWrites, o.StepDownOnRemoval, o.ValidateChanges = async.Bool(), stepDown.Bool(), !unvalidated.Bool()
	return c, o
}

// newerField sets and returns a field that 3.6 has added. It returns a zero if c has no such field.
func newerField(c *raft.Config, name string, value interface{}) reflect.Value {
	field := reflect.ValueOf(c).Elem().FieldByName(name)
	if !field.IsValid() {
		return reflect.Zero(reflect.TypeOf(value))
	}
	field.Set(reflect.ValueOf(value))
	return field
}

// override sets the fields of c that the JSON object text names. text may be nil.
func override(c *raft.Config, text []byte) error {
	if text == nil {
		return nil
	}
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.DisallowUnknownFields()
	return decoder.Decode(c)
}

// checkOverrides returns an error if text names an unknown field, or has values that the library
// rejects whatever the other fields are.
func checkOverrides(text []byte) (err error) {
	if text == nil {
		return nil
	}
	c := raft.Config{
		ID: 1, Storage: raft.NewMemoryStorage(), Logger: logger{new(tracer)},
		ElectionTick: 1 << 20, HeartbeatTick: 1, MaxInflightMsgs: 1, MaxCommittedSizePerReady: 1,
	}
	if err := override(&c, text); err != nil {
		return err
	}
	// settings raises this limit to fit.
	newerField(&c, "MaxInflightBytes", uint64(0))
	defer func() {
		if reason := recover(); reason != nil {
			err = fmt.Errorf("that NewRawNode panics with %q", fmt.Sprint(reason))
		}
	}()
	_, err = raft.NewRawNode(&c)
	return err
}
