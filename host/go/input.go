package raftsim

import (
	"errors"
	"fmt"
)

// An InputType says what happened to a server, and which fields of the Input are set.
type InputType string

// A server receives Read, Reconfigure, Transfer, SendFailed and WriteFailed only if its peer lists
// them in `inputs`.
const (
	// Message: Body arrived From another server. It may be late or duplicated.
	Message InputType = "message"
	// Timer: the timer named Timer fired.
	Timer InputType = "timer"
	// Persisted: all writes up to and including Token are durable.
	Persisted InputType = "persisted"
	// Applied: the service has applied the log up to and including Index.
	Applied InputType = "applied"
	// SnapshotTaken: the state of the service at Index is Data.
	SnapshotTaken InputType = "snapshot"
	// Propose: a client proposes Command, as request RequestID.
	Propose InputType = "propose"
	// Read: a client wants to read, as request RequestID. A retry has the same ID.
	Read InputType = "read"
	// Reconfigure: an operator asks for Voters and Learners, as request RequestID.
	Reconfigure InputType = "reconfigure"
	// Transfer: an operator asks for a transfer of leadership To a server.
	Transfer InputType = "transfer"
	// SendFailed: the connection To a server broke, and Body may not have arrived.
	SendFailed InputType = "sendFailed"
	// WriteFailed: the disk rejected write Token and all later ones, for Reason.
	WriteFailed InputType = "writeFailed"
)

// An Input is one event at a server.
type Input struct {
	Type             InputType
	From, To         ID
	Body             JSON
	Timer            string
	Token            Token
	Index            uint64
	Data             JSON
	RequestID        string
	Command          JSON
	Voters, Learners []ID
	// Reason is "full" or "io-error".
	Reason string
	// Random is 32 random bits that are the same in every replay of this step.
	Random uint32
	// Clock is set if the peer lists `clock` in `needs`.
	Clock Clock
	// DeferredTicks has the Random of each tick that fired since the previous input and was not
	// delivered; see Output.QuietTicks. The server must handle them first.
	DeferredTicks []uint32
	// DeferredToken is the Token of the last Persisted input that was not delivered, or 0; see
	// Output.QuietWrites. The server must handle it first, too.
	DeferredToken Token
}

// A Clock bounds the time of a step, in virtual microseconds.
type Clock struct {
	EarliestUs, LatestUs uint64
}

// A Config holds the settings of a starting server and the content of its disk. Durations are
// virtual microseconds.
type Config struct {
	ID ID
	// Peers lists all servers, including this one.
	Peers []ID
	// Bootstrap is the membership until the log or the snapshot holds another.
	Bootstrap                                  Configuration
	ElectionTimeoutMinUs, ElectionTimeoutMaxUs uint64
	HeartbeatUs                                uint64
	// TickUs, ElectionTicks and HeartbeatTicks express those durations for a library that counts
	// ticks. ElectionTicks is the shortest timeout, and exceeds HeartbeatTicks.
	TickUs, ElectionTicks, HeartbeatTicks uint64
	NoopOnElection                        bool
	MaxEntriesPerMessage, MaxInflight     uint64
	ClockDriftPpm                         uint64
	// Options is an object with the value of each option that the peer declares.
	Options JSON
	// Diagnostics is true if the run is recorded. Only Output.Logf and View.State may depend on it.
	Diagnostics bool
	// Sources is true if the run is repeated for a report. Only Output.Source may depend on it.
	Sources bool
	Durable Durable
	// Random and Clock are as in Input.
	Random uint32
	Clock  Clock
}

// Durable is the result of the writes that survived.
type Durable struct {
	Term     uint64
	VotedFor ID
	// CommitIndex is 0 unless Output.SaveCommit has stored one.
	CommitIndex uint64
	// Snapshot is nil until one is stored.
	Snapshot *Snapshot
	// Trailing holds the entries that were kept although Snapshot covers them.
	Trailing []Entry
	// Entries follow Snapshot, or start at index 1 if there is none.
	Entries []Entry
	// Blobs holds what Output.SaveBlob and Output.AppendBlob stored, by key.
	Blobs map[string][]byte
}

// decode reads a line into in, and returns its destination and, for an init line, the Config. It
// ignores unknown fields, which later versions of the simulator may add.
func (in *Input) decode(line JSON) (dest ID, config *Config, err error) {
	defer func() {
		switch reason := recover().(type) {
		case nil:
		case SyntaxError:
			err = reason
		default:
			panic(reason)
		}
	}()
	*in = Input{}
	var source, body JSON
	line.Fields(func(name []byte, value JSON) {
		switch string(name) {
		case "src":
			source = value
		case "dest":
			dest = value.ID()
		case "body":
			body = value
		case "random":
			in.Random = uint32(value.Uint())
		case "deferredTicks":
			value.Items(func(random JSON) { in.DeferredTicks = append(in.DeferredTicks, uint32(random.Uint())) })
		case "deferredToken":
			in.DeferredToken = Token(value.Uint())
		case "clock":
			in.Clock = Clock{value.Field("earliestUs").Uint(), value.Field("latestUs").Uint()}
		}
	})
	if source == nil || body == nil {
		return dest, nil, errors.New("expected the fields src and body")
	}
	if string(source) != `"sim"` {
		in.Type, in.From, in.Body = Message, source.ID(), body
		return dest, nil, nil
	}
	body.Fields(in.decodeField)
	if in.Type != "init" {
		return dest, nil, nil
	}
	if version := body.Field("protocol"); string(version) != "2" {
		return dest, nil, fmt.Errorf("expected protocol 2, found %q", version)
	}
	config = &Config{Random: in.Random, Clock: in.Clock}
	config.Bootstrap = Configuration{Voters: in.Voters, Learners: in.Learners}
	body.Fields(config.decodeField)
	return dest, config, nil
}

func (in *Input) decodeField(name []byte, value JSON) {
	switch string(name) {
	case "type":
		in.Type = InputType(value.Text())
	case "timer":
		in.Timer = value.Text()
	case "token":
		in.Token = Token(value.Uint())
	case "index":
		in.Index = value.Uint()
	case "data":
		in.Data = value
	case "id":
		in.RequestID = value.Text()
	case "command":
		in.Command = value
	case "voters":
		in.Voters = value.IDs()
	case "learners":
		in.Learners = value.IDs()
	case "to":
		in.To = value.ID()
	case "message":
		in.Body = value
	case "reason":
		in.Reason = value.Text()
	}
}

func (c *Config) decodeField(name []byte, value JSON) {
	switch string(name) {
	case "node_id":
		c.ID = value.ID()
	case "node_ids":
		c.Peers = value.IDs()
	case "electionTimeoutMinUs":
		c.ElectionTimeoutMinUs = value.Uint()
	case "electionTimeoutMaxUs":
		c.ElectionTimeoutMaxUs = value.Uint()
	case "heartbeatUs":
		c.HeartbeatUs = value.Uint()
	case "tickUs":
		c.TickUs = value.Uint()
	case "electionTicks":
		c.ElectionTicks = value.Uint()
	case "heartbeatTicks":
		c.HeartbeatTicks = value.Uint()
	case "noopOnElection":
		c.NoopOnElection = value.Bool()
	case "maxEntriesPerMessage":
		c.MaxEntriesPerMessage = value.Uint()
	case "maxInflight":
		c.MaxInflight = value.Uint()
	case "clockDriftPpm":
		c.ClockDriftPpm = value.Uint()
	case "options":
		c.Options = value
	case "diagnostics":
		c.Diagnostics = value.Bool()
	case "sources":
		c.Sources = value.Bool()
	case "durable":
		value.Fields(c.Durable.decodeField)
	}
}

func (d *Durable) decodeField(name []byte, value JSON) {
	switch string(name) {
	case "term":
		d.Term = value.Uint()
	case "votedFor":
		d.VotedFor = value.ID()
	case "commitIndex":
		d.CommitIndex = value.Uint()
	case "snapshot":
		d.Snapshot = decodeSnapshot(value)
	case "trailing":
		d.Trailing = decodeEntries(value)
	case "entries":
		d.Entries = decodeEntries(value)
	case "bytes":
		d.Blobs = map[string][]byte{}
		value.Fields(func(key []byte, data JSON) { d.Blobs[string(key)] = data.Bytes() })
	}
}
