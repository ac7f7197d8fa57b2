package sim

var (
	applied  uint64
	captures []chan Snapshot
)

// Apply passes a committed entry to the service. It does not block. Entries that are not commands
// may be left out.
func Apply(e Entry) {
	applied = e.Index
	at := begin(outApply, 0, 0)
	putEntries([]Entry{e})
	if end(at); Tracing {
		record("apply", 0, "", 0)
	}
}

// Applied returns the index of the last call of Apply or Restore, or of the snapshot at the start.
func Applied() uint64 { return applied }

// Capture waits for a snapshot of the service. Its index exceeds Applied if entries that were left
// out have reached the service since. The data is valid only for that index.
func Capture() (index uint64, data []byte) {
	result := make(chan Snapshot, 1)
	captures = append(captures, result)
	emit(outCapture, 0, 0, nil)
	s := <-result
	return s.Index, s.Data
}

// Restore replaces the service's state with s, which must be stored. It does nothing while the server
// starts, because the service then begins with the stored snapshot.
func Restore(s Snapshot) {
	if !hasStarted {
		return
	}
	applied = s.Index
	at := begin(outRestore, 0, 0)
	putSnapshot(&s)
	if end(at); Tracing {
		// The adapter's view may count the snapshot as committed, which no later assignment has done.
		noteChanges(0)
		record("apply", 0, "", 0)
	}
}
