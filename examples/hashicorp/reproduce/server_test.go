// Package reproduce shows the findings in hashicorp/raft without the simulator. Each test runs one
// real server, n1, and plays the others. A test passes if the library has the bug.
package reproduce

import (
	"bytes"
	"errors"
	"io"
	"reflect"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/raft"
)

type (
	appendRequest = raft.AppendEntriesRequest
	appendReply   = raft.AppendEntriesResponse
)

var errInjected = errors.New("injected failure")

type server struct {
	*raft.Raft
	t         *testing.T
	config    *raft.Config
	store     *store
	snapshots *raft.InmemSnapshotStore
	fsm       *machine
	network   *network
	transport raft.Transport
}

// newServer bootstraps n1. No timer fires unless adjust shortens it.
func newServer(t *testing.T, members string, adjust func(*server)) *server {
	c := raft.DefaultConfig()
	c.LocalID, c.LogOutput, c.ShutdownOnRemove = "n1", io.Discard, false
	s := &server{t: t, config: c, store: &store{InmemStore: raft.NewInmemStore()}, snapshots: raft.NewInmemSnapshotStore()}
	s.network = &network{consumer: make(chan raft.RPC)}
	s.transport = s.network
	s.setTimeouts(time.Hour)
	if adjust != nil {
		adjust(s)
	}
	must(raft.BootstrapCluster(c, s.store, s.store, s.snapshots, s.transport, configuration(members)))
	s.restart()
	t.Cleanup(func() { s.Shutdown() })
	return s
}

func (s *server) setTimeouts(d time.Duration) {
	c := s.config
	c.HeartbeatTimeout, c.ElectionTimeout, c.LeaderLeaseTimeout, c.CommitTimeout = d, d, d, d
}

// enable sets a field of raft.Config, and skips the test in a version without it.
func (s *server) enable(name string) {
	field := reflect.ValueOf(s.config).Elem().FieldByName(name)
	if !field.IsValid() {
		s.t.Skip("this version has no", name)
	}
	field.SetBool(true)
}

func (s *server) restart() {
	if s.Raft != nil {
		must(s.Shutdown().Error())
	}
	s.fsm = &machine{}
	r, err := raft.NewRaft(s.config, s.fsm, s.store, s.store, s.snapshots, s.transport)
	must(err)
	s.Raft = r
}

// configuration parses a list such as "n1 n2 n3?", where a question mark means no vote.
func configuration(members string) (c raft.Configuration) {
	for _, each := range strings.Fields(members) {
		name := strings.TrimSuffix(each, "?")
		suffrage := raft.ServerSuffrage(len(each) - len(name))
		c.Servers = append(c.Servers, raft.Server{Suffrage: suffrage, ID: raft.ServerID(name), Address: raft.ServerAddress(name)})
	}
	return c
}

func (s *server) uses(members string) bool {
	future := s.GetConfiguration()
	must(future.Error())
	return reflect.DeepEqual(future.Configuration(), configuration(members))
}

// header has the sender's ID in the versions that send one.
func header(from string) (h raft.RPCHeader) {
	h.ProtocolVersion = raft.ProtocolVersionMax
	for _, name := range []string{"ID", "Addr"} {
		if field := reflect.ValueOf(&h).Elem().FieldByName(name); field.IsValid() {
			field.SetBytes([]byte(from))
		}
	}
	return h
}

func (s *server) deliver(command any, data io.Reader) any {
	responses := make(chan raft.RPCResponse, 1)
	s.network.consumer <- raft.RPC{Command: command, Reader: data, RespChan: responses}
	return (<-responses).Response
}

// append delivers entries that follow prev, given as index and term. It reports success.
func (s *server) append(from string, term uint64, prev [2]uint64, commit uint64, entries ...*raft.Log) bool {
	for i, each := range entries {
		each.Index = prev[0] + 1 + uint64(i)
	}
	request := &appendRequest{RPCHeader: header(from), Leader: []byte(from), Term: term,
		PrevLogEntry: prev[0], PrevLogTerm: prev[1], Entries: entries, LeaderCommitIndex: commit}
	return s.deliver(request, nil).(*appendReply).Success
}

// heartbeat uses the fast path, as NetworkTransport does.
func (s *server) heartbeat(from string, term uint64) {
	request := &appendRequest{RPCHeader: header(from), Leader: []byte(from), Term: term}
	s.network.fastPath(raft.RPC{Command: request, RespChan: make(chan raft.RPCResponse, 1)})
}

// vote reports whether the vote was granted.
func (s *server) vote(from string, term uint64, last [2]uint64) bool {
	request := &raft.RequestVoteRequest{RPCHeader: header(from), Candidate: []byte(from), Term: term, LastLogIndex: last[0], LastLogTerm: last[1]}
	return s.deliver(request, nil).(*raft.RequestVoteResponse).Granted
}

// install delivers a snapshot whose configuration is that of entry 1.
func (s *server) install(from string, term uint64, last [2]uint64, members, state string) {
	request := &raft.InstallSnapshotRequest{RPCHeader: header(from), Leader: []byte(from), Term: term, SnapshotVersion: 1,
		LastLogIndex: last[0], LastLogTerm: last[1], Size: int64(len(state)),
		Configuration: raft.EncodeConfiguration(configuration(members)), ConfigurationIndex: 1}
	s.expect(s.deliver(request, strings.NewReader(state)).(*raft.InstallSnapshotResponse).Success, "the snapshot is installed")
}

func (s *server) timeoutNow() { s.deliver(&raft.TimeoutNowRequest{RPCHeader: header("n2")}, nil) }

// lead makes n1 campaign, and waits until it has committed an entry as leader.
func (s *server) lead() {
	s.timeoutNow()
	s.await(func() bool { return s.State() == raft.Leader }, "n1 leads")
	must(s.Barrier(0).Error())
}

func (s *server) term() uint64 {
	term, err := strconv.ParseUint(s.Stats()["term"], 10, 64)
	must(err)
	return term
}

func (s *server) expect(holds bool, what string) {
	s.t.Helper()
	if !holds {
		s.t.Fatal("expected that", what)
	}
}

func (s *server) await(holds func() bool, what string) {
	s.t.Helper()
	for start := time.Now(); !holds(); time.Sleep(time.Millisecond) {
		s.expect(time.Since(start) < 5*time.Second, what)
	}
}

func command(term uint64, text string) *raft.Log { return &raft.Log{Term: term, Data: []byte(text)} }

func change(term uint64, members string) *raft.Log {
	return &raft.Log{Term: term, Type: raft.LogConfiguration, Data: raft.EncodeConfiguration(configuration(members))}
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}

// A hook is a function that a test may replace while the server runs.
type hook[F any] struct {
	mutex sync.Mutex
	f     F
}

func (h *hook[F]) set(f F) { h.mutex.Lock(); defer h.mutex.Unlock(); h.f = f }
func (h *hook[F]) get() F  { h.mutex.Lock(); defer h.mutex.Unlock(); return h.f }

// network grants every vote and accepts every entry, unless onCall returns an error or blocks.
type network struct {
	consumer chan raft.RPC
	fastPath func(raft.RPC)
	onCall   hook[func(to raft.ServerID, request, response any) error]
}

func (n *network) call(to raft.ServerID, request, response any) error {
	if f := n.onCall.get(); f != nil {
		return f(to, request, response)
	}
	return nil
}

func (n *network) Consumer() <-chan raft.RPC                               { return n.consumer }
func (n *network) SetHeartbeatHandler(f func(raft.RPC))                    { n.fastPath = f }
func (n *network) LocalAddr() raft.ServerAddress                           { return "n1" }
func (n *network) EncodePeer(_ raft.ServerID, a raft.ServerAddress) []byte { return []byte(a) }
func (n *network) DecodePeer(name []byte) raft.ServerAddress               { return raft.ServerAddress(name) }

func (n *network) AppendEntriesPipeline(raft.ServerID, raft.ServerAddress) (raft.AppendPipeline, error) {
	return nil, raft.ErrPipelineReplicationNotSupported
}

func (n *network) AppendEntries(to raft.ServerID, _ raft.ServerAddress, request *appendRequest, response *appendReply) error {
	*response = appendReply{Term: request.Term, Success: true}
	return n.call(to, request, response)
}

func (n *network) RequestVote(to raft.ServerID, _ raft.ServerAddress, request *raft.RequestVoteRequest, response *raft.RequestVoteResponse) error {
	*response = raft.RequestVoteResponse{Term: request.Term, Granted: true}
	return n.call(to, request, response)
}

func (n *network) InstallSnapshot(to raft.ServerID, _ raft.ServerAddress, request *raft.InstallSnapshotRequest, response *raft.InstallSnapshotResponse, _ io.Reader) error {
	*response = raft.InstallSnapshotResponse{Term: request.Term, Success: true}
	return n.call(to, request, response)
}

func (n *network) TimeoutNow(to raft.ServerID, _ raft.ServerAddress, request *raft.TimeoutNowRequest, response *raft.TimeoutNowResponse) error {
	return n.call(to, request, response)
}

// store calls onWrite before each write, with the key or with "entries".
type store struct {
	*raft.InmemStore
	onWrite     hook[func(what string) error]
	isMonotonic bool
	commitIndex uint64
}

func (s *store) write(what string, perform func() error) error {
	if f := s.onWrite.get(); f != nil {
		if err := f(what); err != nil {
			return err
		}
	}
	return perform()
}

// failOnce rejects the next write of that kind.
func (s *store) failOnce(kind string) {
	s.onWrite.set(func(what string) error {
		if what != kind {
			return nil
		}
		s.onWrite.set(nil)
		return errInjected
	})
}

func (s *store) Set(key, value []byte) error {
	return s.write(string(key), func() error { return s.InmemStore.Set(key, value) })
}

func (s *store) SetUint64(key []byte, value uint64) error {
	return s.write(string(key), func() error { return s.InmemStore.SetUint64(key, value) })
}

func (s *store) StoreLogs(logs []*raft.Log) error {
	return s.write("entries", func() error { return s.InmemStore.StoreLogs(logs) })
}

func (s *store) IsMonotonic() bool                   { return s.isMonotonic }
func (s *store) StageCommitIndex(index uint64) error { s.commitIndex = index; return nil }
func (s *store) GetCommitIndex() (uint64, error)     { return s.commitIndex, nil }

// machine concatenates its commands.
type machine struct {
	state hook[string]
	// onPersist is called after a snapshot has been written, and before it is closed.
	onPersist hook[func()]
}

func (m *machine) Apply(log *raft.Log) any {
	m.state.set(m.state.get() + string(log.Data))
	return nil
}

func (m *machine) Snapshot() (raft.FSMSnapshot, error) {
	return capture{m.state.get(), m.onPersist.get()}, nil
}

func (m *machine) Restore(source io.ReadCloser) error {
	var state bytes.Buffer
	_, err := state.ReadFrom(source)
	m.state.set(state.String())
	return err
}

func (s *server) awaitState(state string) {
	s.t.Helper()
	s.await(func() bool { return s.fsm.state.get() == state }, "the state machine holds "+state)
}

type capture struct {
	state     string
	onPersist func()
}

func (capture) Release() {}

func (c capture) Persist(sink raft.SnapshotSink) error {
	_, err := io.WriteString(sink, c.state)
	if c.onPersist != nil {
		c.onPersist()
	}
	return err
}
