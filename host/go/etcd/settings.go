package main

import (
	"bytes"
	"encoding/json"
	"math"

	"go.etcd.io/etcd/raft"

	"raftsim"
)

// options holds the peer options of a run. etcdPeer declares and documents them.
type options struct {
	preVote, checkQuorum, leaseReads bool
	forwardProposals, parallelAppend bool
	autoLeave                        bool
	trailingEntries                  uint64
}

func decodeOptions(text raftsim.JSON) (o options) {
	text.Fields(func(name []byte, value raftsim.JSON) {
		switch string(name) {
		case "preVote":
			o.preVote = value.Bool()
		case "checkQuorum":
			o.checkQuorum = value.Bool()
		case "leaseReads":
			o.leaseReads = value.Bool()
		case "forwardProposals":
			o.forwardProposals = value.Bool()
		case "parallelAppend":
			o.parallelAppend = value.Bool()
		case "autoLeave":
			o.autoLeave = value.Bool()
		case "trailingEntries":
			o.trailingEntries = value.Uint()
		}
	})
	return o
}

// entryBytes is the encoded size of an entry with a command of a simulated client. The simulator
// limits a message in entries and the library in bytes, so the limit is approximate.
const entryBytes = 16

// libraryConfig translates the settings of a run. A tick lasts one heartbeat interval.
func libraryConfig(config *raftsim.Config, o options, overrides []byte) raft.Config {
	// The first tick may follow a reset of the timer at once, so it does not count.
	electionTicks := 1 + (config.ElectionTimeoutMinUs+config.HeartbeatUs-1)/config.HeartbeatUs
	c := raft.Config{
		ID:                        config.ID,
		ElectionTick:              int(electionTicks),
		HeartbeatTick:             1,
		MaxSizePerMsg:             config.MaxEntriesPerMessage * entryBytes,
		MaxCommittedSizePerReady:  math.MaxUint32,
		MaxInflightMsgs:           int(config.MaxInflight),
		PreVote:                   o.preVote,
		CheckQuorum:               o.checkQuorum || o.leaseReads,
		DisableProposalForwarding: !o.forwardProposals,
	}
	if config.MaxEntriesPerMessage == 1 {
		c.MaxSizePerMsg = 0
	}
	if o.leaseReads {
		c.ReadOnlyOption = raft.ReadOnlyLeaseBased
	}
	must(override(&c, overrides))
	return c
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
