package main

// As with BoltDB, a write blocks its goroutine until it is durable, and readers see it only then.

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"runtime"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/hashicorp/raft"
	"raftsim/sim"
)

// values is the content of the stable store, and the commit index of the log store.
type values struct {
	term, voteTerm, candidate, commitIndex uint64
	// candidateTerm is the term in which candidate was written. It differs from voteTerm between the
	// two writes of a vote.
	candidateTerm uint64
	// others holds the keys that a fork has added.
	others [][2]string
}

func (v *values) numbers() [4]*uint64 {
	return [...]*uint64{&v.voteTerm, &v.candidate, &v.commitIndex, &v.candidateTerm}
}

func loadValues() values {
	state := sim.LoadState()
	v, data := values{term: state.Term}, state.Own
	next := func() uint64 {
		word, size := binary.Uvarint(data)
		data = data[size:]
		return word
	}
	for _, each := range v.numbers() {
		*each = next()
	}
	for len(data) > 0 {
		var pair [2]string
		for i := range pair {
			size := next()
			pair[i], data = string(data[:size]), data[size:]
		}
		v.others = append(v.others, pair)
	}
	return v
}

// writing admits one writer of the values at a time.
var writing sync.Mutex

// updateValues changes the values durably. Reports call the write what.
func updateValues(what string, change func(*values)) error {
	writing.Lock()
	defer writing.Unlock()
	return saveValues(what, change)
}

func saveValues(what string, change func(*values)) error {
	v := loadValues()
	change(&v)
	state := sim.State{Term: v.term, Says: what}
	if v.voteTerm == v.term && v.candidateTerm == v.term {
		state.Vote = sim.ID(v.candidate)
	}
	for _, each := range v.numbers() {
		state.Own = binary.AppendUvarint(state.Own, *each)
	}
	for _, pair := range v.others {
		state.Own = appendSized(appendSized(state.Own, pair[0]), pair[1])
	}
	return sim.SaveState(state)
}

// mustUpdateValues repeats a write until the disk accepts it, so that it is merely slow.
func mustUpdateValues(what string, change func(*values)) {
	writing.Lock()
	defer writing.Unlock()
	for saveValues(what, change) != nil {
		time.Sleep(sim.ElectionTimeout / 8)
	}
}

type stableStore struct{}

// errNotFound is recognised by its text.
var errNotFound = errors.New("not found")

func (s stableStore) SetUint64(key []byte, value uint64) error {
	switch string(key) {
	case "CurrentTerm":
		// The library panics if this write fails. That is deliberate, and crashes test it already.
		mustUpdateValues("CurrentTerm", func(v *values) { v.term = value })
		return nil
	case "LastVoteTerm":
		return updateValues("LastVoteTerm", func(v *values) { v.voteTerm = value })
	}
	return s.Set(key, strconv.AppendUint(nil, value, 10))
}

func (stableStore) Set(key, value []byte) error {
	return updateValues(string(key), func(v *values) {
		if string(key) == "LastVoteCand" {
			v.candidate, v.candidateTerm = uint64(numberOf(value)), v.term
			return
		}
		others := slices.DeleteFunc(v.others, func(pair [2]string) bool { return pair[0] == string(key) })
		v.others = append(others, [2]string{string(key), string(value)})
	})
}

func (s stableStore) GetUint64(key []byte) (uint64, error) {
	switch string(key) {
	case "CurrentTerm":
		return loadValues().term, nil
	case "LastVoteTerm":
		return loadValues().voteTerm, nil
	}
	value, err := s.Get(key)
	if err != nil {
		return 0, err
	}
	return strconv.ParseUint(string(value), 10, 64)
}

func (stableStore) Get(key []byte) ([]byte, error) {
	v := loadValues()
	if string(key) == "LastVoteCand" && v.candidate != 0 {
		return []byte(names[v.candidate]), nil
	}
	for _, pair := range v.others {
		if pair[0] == string(key) {
			return []byte(pair[1]), nil
		}
	}
	return nil, errNotFound
}

// showTornVote is called before a granted vote is sent. If the second write of a vote was lost, the
// library takes the previous candidate for its vote in the new term. That vote is on the disk, so
// the simulator must see it there.
func (stableStore) showTornVote(term uint64, candidate sim.ID) {
	isTorn := func(v *values) bool {
		return v.term == term && v.voteTerm == term && v.candidate == uint64(candidate) && v.candidateTerm != term
	}
	if v := loadValues(); !isTorn(&v) {
		return
	}
	sim.Log("adapter: LastVoteTerm was stored without LastVoteCand, which still names the candidate of an earlier term")
	mustUpdateValues("LastVoteCand", func(v *values) {
		if isTorn(v) {
			v.candidateTerm = term
		}
	})
}

type logStore struct {
	isMonotonic bool
	// stagedIndex is the commit index to store with the next entries.
	stagedIndex uint64
}

func newLogStore() raft.LogStore {
	store := &logStore{isMonotonic: raft.SimHasMonotonicLogStore && sim.Bool("monotonicLogs")}
	// LogCache does not pass on the methods that RestoreCommittedLogs needs.
	if !sim.Bool("logCache") || sim.Bool("restoreCommittedLogs") {
		return store
	}
	cache, err := raft.NewLogCache(4, store)
	must(err)
	return cache
}

func (s *logStore) IsMonotonic() bool               { return s.isMonotonic }
func (*logStore) FirstIndex() (uint64, error)       { return sim.FirstIndex(), nil }
func (*logStore) LastIndex() (uint64, error)        { return sim.LastIndex(), nil }
func (*logStore) DeleteRange(from, to uint64) error { return sim.Delete(from, to) }
func (s *logStore) StoreLog(log *raft.Log) error    { return s.StoreLogs([]*raft.Log{log}) }

func (*logStore) GetLog(index uint64, log *raft.Log) error {
	e, ok := sim.Get(index)
	if !ok {
		return raft.ErrLogNotFound
	}
	*log = toLog(e)
	return nil
}

func (s *logStore) StoreLogs(logs []*raft.Log) error {
	if len(logs) == 0 {
		return nil
	}
	if last := sim.LastIndex(); s.isMonotonic && last != 0 && logs[0].Index != last+1 {
		return fmt.Errorf("non-monotonic log entries: index %d after %d", logs[0].Index, last)
	}
	if err := sim.Store(fromLogs(logs)); err != nil {
		return err
	}
	// The index follows the entries in a write of its own. Losing it leaves an older one, which is safe.
	if index := min(s.stagedIndex, sim.LastIndex()); index > 0 && index != loadValues().commitIndex {
		_ = updateValues("its commit index", func(v *values) { v.commitIndex = index })
	}
	return nil
}

func (s *logStore) StageCommitIndex(index uint64) error {
	s.stagedIndex = index
	return nil
}

func (*logStore) GetCommitIndex() (uint64, error) {
	return min(loadValues().commitIndex, sim.LastIndex()), nil
}

// snapshotStore lists the snapshot with the highest index, and can open all of this incarnation.
type snapshotStore struct {
	byID map[string]*snapshot
	// lastRead has the snapshot that each goroutine has read last. Restore gets only a reader, which
	// the library may have wrapped, and two snapshots may have the same content.
	lastRead map[uint64]*snapshot
}

// lastChanged has, by ID, the index of the last entry that the application got before a snapshot. Its
// state is compared at that index. The Meta of a sim.Snapshot carries it to the disk and to followers.
// It stays empty without an application.
var lastChanged = map[string]uint64{}

type snapshot struct {
	store  *snapshotStore
	meta   raft.SnapshotMeta
	stored sim.Snapshot
	// isDone is set by the first Close or Cancel.
	isDone, isCancelled bool
}

func newSnapshotStore() *snapshotStore {
	s := &snapshotStore{byID: map[string]*snapshot{}, lastRead: map[uint64]*snapshot{}}
	if stored := sim.LoadSnapshot(); stored != nil {
		meta := readChanged(stored)
		at, size := binary.Uvarint(meta)
		loaded := s.newSnapshot(stored.Index, stored.Term, orderedConfiguration(stored.Configuration, meta[size:]), at)
		loaded.stored, loaded.meta.Size = *stored, int64(len(stored.Data))
		s.byID[loaded.meta.ID] = loaded
	}
	return s
}

// withChanged returns given with its entry of lastChanged at the start of its Meta.
func withChanged(given sim.Snapshot) *sim.Snapshot {
	if sim.HasApplication {
		given.Meta = append(binary.AppendUvarint(nil, lastChanged[snapshotID(given.Term, given.Index)]), given.Meta...)
	}
	return &given
}

// readChanged records what withChanged has added, and returns the rest of the Meta.
func readChanged(given *sim.Snapshot) []byte {
	if !sim.HasApplication {
		return given.Meta
	}
	changed, size := binary.Uvarint(given.Meta)
	lastChanged[snapshotID(given.Term, given.Index)] = changed
	return given.Meta[size:]
}

func snapshotID(term, index uint64) string {
	return strconv.FormatUint(term, 10) + "-" + strconv.FormatUint(index, 10)
}

func (s *snapshotStore) newSnapshot(index, term uint64, c raft.Configuration, at uint64) *snapshot {
	meta := raft.SnapshotMeta{Version: 1, ID: snapshotID(term, index), Index: index, Term: term, Configuration: c, ConfigurationIndex: at}
	return &snapshot{store: s, meta: meta}
}

func (s *snapshotStore) Create(_ raft.SnapshotVersion, index, term uint64, c raft.Configuration, at uint64, _ raft.Transport) (raft.SnapshotSink, error) {
	sink := s.newSnapshot(index, term, c, at)
	meta := binary.AppendUvarint(nil, at)
	for _, each := range c.Servers {
		meta = append(meta, byte(numberOf(each.ID)))
	}
	sink.stored = sim.Snapshot{Index: index, Term: term, Configuration: fromConfiguration(c), Meta: meta}
	return sink, nil
}

func (s *snapshotStore) List() ([]*raft.SnapshotMeta, error) {
	newest := sim.LoadSnapshot()
	if newest == nil {
		return nil, nil
	}
	meta := s.byID[snapshotID(newest.Term, newest.Index)].meta
	return []*raft.SnapshotMeta{&meta}, nil
}

func (s *snapshotStore) Open(id string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	found := s.byID[id]
	if found == nil {
		return nil, nil, errNotFound
	}
	meta := found.meta
	return &meta, io.NopCloser(snapshotReader{found, bytes.NewReader(found.stored.Data)}), nil
}

type snapshotReader struct {
	of   *snapshot
	data io.Reader
}

func (r snapshotReader) Read(into []byte) (int, error) {
	r.of.store.lastRead[runtime.SimGoroutine()] = r.of
	return r.data.Read(into)
}

// justRead returns the snapshot from which the calling goroutine has read data.
func (s *snapshotStore) justRead(data []byte) sim.Snapshot {
	last := s.lastRead[runtime.SimGoroutine()]
	if last == nil || !bytes.Equal(data, last.stored.Data) {
		panic("the library has passed other bytes to Restore than those of a stored snapshot")
	}
	return last.stored
}

func (s *snapshot) ID() string { return s.meta.ID }

func (s *snapshot) Write(data []byte) (int, error) {
	s.stored.Data = append(s.stored.Data, data...)
	s.meta.Size += int64(len(data))
	return len(data), nil
}

func (s *snapshot) Cancel() error {
	if !s.isDone {
		s.isDone, s.isCancelled = true, true
	}
	return nil
}

func (s *snapshot) Close() error {
	if s.isDone {
		return nil
	}
	s.isDone = true
	s.stored = *withChanged(s.stored)
	// List may run as soon as the write is durable, before this goroutine continues.
	s.store.byID[s.meta.ID] = s
	return sim.SaveSnapshot(s.stored)
}
