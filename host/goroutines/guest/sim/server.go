// Package sim connects a Raft that is built on goroutines to the simulator. An adapter implements
// the library's transport, storage and state machine with the blocking calls of this package, and
// passes a function that starts a server to Register.
//
// Each server has its own copy of all package variables. Time, math/rand and the order of
// goroutines derive from the seed. Every number that is passed to this package must be below 2^32.
package sim

import (
	"strconv"
	"strings"
	"time"
)

// MaxServers is the size of the largest cluster.
const MaxServers = 15

// An ID names a server, from 1 to Servers. 0 means none.
type ID = int

// A Set has one bit for each ID.
type Set uint32

// Has reports whether id is a member.
func (s Set) Has(id ID) bool { return s>>id&1 != 0 }

// With returns the set with id as a member.
func (s Set) With(id ID) Set { return s | 1<<id }

// IDs lists the members in ascending order.
func (s Set) IDs() (ids []ID) {
	for id := 1; s>>id != 0; id++ {
		if s.Has(id) {
			ids = append(ids, id)
		}
	}
	return ids
}

// A Configuration is a cluster's membership. Outgoing has the old voters of a joint one.
type Configuration struct{ Voters, Outgoing, Learners Set }

// The settings of this server. They are set before it starts.
var (
	Me      ID
	Servers int
	// Bootstrap is the initial configuration. A server that it omits starts outside the cluster.
	Bootstrap Configuration
	// ElectionTimeout is the time on the library's clock that equals the run's shortest election timeout.
	ElectionTimeout time.Duration
	// MaxEntries is the number of entries that one message should have at most.
	MaxEntries int
	// Verbose is set if log lines are kept. Nothing but logging may depend on it.
	Verbose bool

	// options has a line "name=value" for each option.
	options string
)

// String returns the run's value of one of the peer's options. It panics if there is no such option.
func String(name string) string {
	_, rest, found := strings.Cut(options, "\n"+name+"=")
	if !found {
		panic("sim: the peer declares no option " + name)
	}
	value, _, _ := strings.Cut(rest, "\n")
	return value
}

// Int is like String, and also panics if the value is not an integer.
func Int(name string) int { return parseOption(name, strconv.Atoi) }

// Bool is like String, and also panics if the value is not true or false.
func Bool(name string) bool { return parseOption(name, strconv.ParseBool) }

func parseOption[T any](name string, parse func(string) (T, error)) T {
	value, err := parse(String(name))
	if err != nil {
		panic("sim: the option " + name + " cannot be " + String(name))
	}
	return value
}

// Log attaches a line to the current event, as any other output is.
func Log(text string) { println(text) }

// A Server has the functions that the simulator calls. Each call but that of View has its own
// goroutine, and may block. Serve, Propose and View are required, and so are the functions for the
// peer's inputs.
type Server struct {
	// Serve handles a request, and returns the reply or nil. It gets no request twice.
	Serve func(from ID, m *Message) *Message
	// Propose counts as accepted when this server, as leader, stores an entry with the command. If
	// it returns an error before that, or two election timeouts pass, the client is turned away.
	//
	// If the peer declares acknowledges: 'committed', nil means that the command is committed, and
	// Propose, Read, Reconfigure and Transfer must return once faults have stopped. They should then
	// wait for the library's own result, because a timeout in the adapter hides a call that hangs.
	Propose func(command []byte) error
	// Read returns the index that the service must have applied to answer a read.
	Read func() (index uint64, err error)
	// Reconfigure is like Propose, for the first new configuration. One runs at a time.
	Reconfigure func(voters, learners Set) error
	Transfer    func(to ID) error
	// Snapshot suggests that the library takes a snapshot.
	Snapshot func()
	// View fills in a zero View. It must not block, and so must take no lock. All other goroutines
	// are stopped meanwhile.
	View func(v *View)
	// Application replaces Propose and Read if the peer has one.
	Application Application
}

// A Role is a server's part in its term.
type Role uint8

const (
	Follower Role = iota
	Candidate
	Leader
)

// A View is the state that the checks read. They take the vote and the log from the writes.
type View struct {
	Role   Role
	Term   uint64
	Leader ID
	Commit uint64
	// Applied is how far the library has passed on its entries. Those up to it that are not commands
	// reach the service without a call of Apply.
	Applied uint64
	// Configuration is the one in use, or zero for none. It is ignored while a write blocks, or a received
	// snapshot waits for a Lag.
	Configuration Configuration
	// Progress is a leader's knowledge of each server, by ID. Next is 0 if it has none.
	Progress [MaxServers + 1]struct{ Match, Next uint64 }
}

// Register must be called by an init function. start is called whenever the server starts, and must
// return without waiting for time or for the network. Its writes return at once, and messages wait
// until those are durable. The writes of the first start are atomic. For an application, these include
// what its goroutines write before the server's first input or vote.
func Register(start func() Server) { startServer = start }

// Paused reports whether a goroutine is stopped at a scheduling point, where a change of several
// fields may be half done.
func Paused() bool { return len(paused) > 0 }
