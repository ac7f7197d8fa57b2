package raftsim

import "fmt"

// A Token identifies a write. The writes of one incarnation are numbered from 1 and become durable
// in that order. A crash may keep any prefix of the writes that are in flight.
type Token uint64

// An Output collects the effects of a step. The simulator carries them out in order after the step.
// Its methods copy their arguments.
type Output struct {
	// reply is the line so far, without the effect that is being built.
	reply        []byte
	effect, item Object
	view         viewPatch
	writes       Token
	quietTicks   uint64
	quietWrites  bool
	diagnostics  bool
	// sources is nil unless they are wanted.
	sources []JSON
	// panic is the report of a panic in this step, or nil.
	panic JSON
}

// SaveHardState stores the term and the vote atomically.
func (o *Output) SaveHardState(term uint64, votedFor ID) Token {
	o.add("saveHardState").Uint("term", term).ID("votedFor", votedFor)
	return o.write()
}

// SaveCommit stores the term, the vote and the commit index atomically. Call it after the writes of
// the entries up to that index. It requires the design `stored-commit`.
func (o *Output) SaveCommit(term uint64, votedFor ID, commitIndex uint64) Token {
	o.add("saveHardState").Uint("term", term).ID("votedFor", votedFor).Uint("commitIndex", commitIndex)
	return o.write()
}

// AppendEntries truncates the stored log after the index after, and then appends entries. A crash
// may keep any prefix of them.
func (o *Output) AppendEntries(after uint64, entries []Entry) Token {
	o.addEntries(o.add("appendEntries").Uint("after", after), entries)
	return o.write()
}

// SaveSnapshot stores a snapshot and drops the entries that it covers, except for the last keep of
// them. Later entries stay only if the log agrees with the snapshot. A keep above 0 requires the
// design `trailing-entries`.
func (o *Output) SaveSnapshot(snapshot Snapshot, keep uint64) Token {
	effect := o.add("saveSnapshot").Raw("snapshot", snapshot.encode(&o.item))
	if keep > 0 {
		effect.Uint("keep", keep)
	}
	return o.write()
}

// SaveBlob replaces the file named key atomically. The peer must declare `storage`.
func (o *Output) SaveBlob(key string, data []byte) Token {
	o.add("saveBlob").Text("key", key).Bytes("bytes", data)
	return o.write()
}

// AppendBlob appends to the file named key. A crash may keep any prefix of data.
func (o *Output) AppendBlob(key string, data []byte) Token {
	o.add("saveBlob").Text("key", key).Bytes("bytes", data).Bool("append", true)
	return o.write()
}

// LastWrite returns the token of the latest write, or 0 if there is none.
func (o *Output) LastWrite() Token { return o.writes }

// Send sends body, an object with a string field "type", once the writes up to requires are
// durable. With 0 it is sent at once.
func (o *Output) Send(to ID, body JSON, requires Token) {
	o.add("send").ID("dest", to).Raw("body", body).Uint("requires", uint64(requires))
}

// SetTimer starts or restarts a timer, with a delay from minUs to maxUs virtual microseconds.
func (o *Output) SetTimer(name string, minUs, maxUs uint64) {
	o.add("setTimer").Text("timer", name).Uint("minUs", minUs).Uint("maxUs", maxUs)
}

// CancelTimer stops a timer, if it is running.
func (o *Output) CancelTimer(name string) {
	o.add("cancelTimer").Text("timer", name)
}

// Apply passes committed entries to the service. The first of them has the index first.
func (o *Output) Apply(first uint64, entries []Entry) {
	o.addEntries(o.add("apply").Uint("first", first), entries)
}

// ApplySnapshot replaces the state of the service.
func (o *Output) ApplySnapshot(snapshot Snapshot) {
	o.add("applySnapshot").Raw("snapshot", snapshot.encode(&o.item))
}

// RequestSnapshot asks the service for a SnapshotTaken input.
func (o *Output) RequestSnapshot() {
	o.add("requestSnapshot")
}

// ProposalAccepted reports that a proposal or a configuration was appended at index in term.
func (o *Output) ProposalAccepted(requestID string, index, term uint64) {
	o.add("proposalAccepted").Text("id", requestID).Uint("index", index).Uint("term", term)
}

// ProposalForwarded reports that a request was passed on to leader. It requires the design
// `forwarded-proposals`.
func (o *Output) ProposalForwarded(requestID string, leader ID) {
	o.add("proposalForwarded").Text("id", requestID).ID("leader", leader)
}

// ReadReady allows the service to answer a read once it has applied the log up to index.
func (o *Output) ReadReady(requestID string, index uint64) {
	o.add("readReady").Text("id", requestID).Uint("index", index)
}

// RequestDropped rejects a request. leader is the server to try next, or None.
func (o *Output) RequestDropped(requestID string, leader ID) {
	o.add("requestDropped").Text("id", requestID).ID("leader", leader)
}

// TransferResult reports the end of a transfer of leadership to the server to. It is optional.
func (o *Output) TransferResult(to ID, succeeded bool) {
	o.add("transferResult").ID("to", to).Bool("succeeded", succeeded)
}

// Stop shuts the server down after this step. It requires the design `stops-when-removed`.
func (o *Output) Stop() {
	o.add("stop")
}

// Logf attaches a line to this event in traces and debuggers. It does nothing unless
// Config.Diagnostics is set.
func (o *Output) Logf(format string, args ...interface{}) {
	if o.diagnostics {
		text := fmt.Sprintf(format, args...)
		o.add("log").Text("text", text)
	}
}

// Show tells the simulator the state of the server. Call it at most once per step, after the
// effects. A step without a call leaves the view unchanged.
func (o *Output) Show(view *View) {
	o.view.update(view)
}

// QuietTicks announces that, unless another input comes first, the next count firings of the timer
// "tick" will only set it again as the last one did. The simulator may then save the time of asking,
// and pass them in the next Input's DeferredTicks instead. It holds until the next step.
func (o *Output) QuietTicks(count uint64) {
	o.quietTicks = count
}

// QuietWrites announces that, unless another input comes first, Persisted inputs will have no effect
// and leave the view unchanged. The simulator may then pass the last of them in the next Input's
// DeferredToken instead. It holds until the next step.
func (o *Output) QuietWrites() {
	o.quietWrites = true
}

// add starts an effect, to which the caller adds the fields.
func (o *Output) add(kind string) *Object {
	if o.flush() {
		o.reply = append(o.reply, ',')
	}
	return o.effect.Text("type", kind)
}

// flush moves the effect that is being built to the reply, and reports whether there was one.
func (o *Output) flush() bool {
	if o.effect.isEmpty() {
		return false
	}
	o.reply = append(o.reply, o.effect.JSON()...)
	o.effect.Reset()
	return true
}

func (o *Output) addEntries(effect *Object, entries []Entry) {
	effect.list("entries", len(entries), func(text []byte, i int) []byte {
		return append(text, entries[i].encode(&o.item)...)
	})
}

func (o *Output) write() Token {
	o.writes++
	return o.writes
}

// reset prepares for a new incarnation.
func (o *Output) reset(config *Config) {
	o.writes, o.diagnostics, o.sources = 0, config.Diagnostics, nil
	if config.Sources {
		o.sources = []JSON{}
	}
	o.view.reset()
}

func (o *Output) begin() {
	o.reply = append(o.reply[:0], `{"effects":[`...)
}

// end completes the reply and returns it.
func (o *Output) end() []byte {
	o.flush()
	reply := Object{append(o.reply, ']')}
	if !o.view.fields.isEmpty() {
		reply.Raw("view", o.view.fields.JSON())
		o.view.fields.Reset()
	}
	if o.quietTicks > 0 {
		reply.Uint("quietTicks", o.quietTicks)
		o.quietTicks = 0
	}
	if o.quietWrites {
		reply.Bool("quietWrites", true)
		o.quietWrites = false
	}
	if o.sources != nil {
		reply.list("sources", len(o.sources), func(text []byte, i int) []byte { return append(text, o.sources[i]...) })
		o.sources = o.sources[:0]
	}
	if o.panic != nil {
		reply.Raw("panic", o.panic)
		o.panic = nil
	}
	o.reply = append(reply.JSON(), '\n')
	return o.reply
}
