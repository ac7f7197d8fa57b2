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

// tickUs returns the period of the ticker: the heartbeat interval, or a third of the minimum
// election timeout if that is shorter. With longer ticks, timeouts would take few distinct values
// and far exceed the scenario's, and a correct cluster could miss its deadline for recovery.
func tickUs(config *raftsim.Config) uint64 {
	if third := divideUp(config.ElectionTimeoutMinUs, 3); third < config.HeartbeatUs {
		return third
	}
	return config.HeartbeatUs
}

func divideUp(a, b uint64) uint64 { return (a + b - 1) / b }

// libraryConfig translates the settings of a run.
func libraryConfig(config *raftsim.Config, o options, overrides []byte) raft.Config {
	// The first tick may follow a reset of the timer at once, so it does not count.
	electionTicks := 1 + divideUp(config.ElectionTimeoutMinUs, tickUs(config))
	heartbeatTicks := config.HeartbeatUs / tickUs(config)
	if electionTicks <= heartbeatTicks {
		// The library demands this, even of a scenario whose heartbeats are too rare.
		electionTicks = heartbeatTicks + 1
	}
	c := raft.Config{
		ID:                        config.ID,
		ElectionTick:              int(electionTicks),
		HeartbeatTick:             int(heartbeatTicks),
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
