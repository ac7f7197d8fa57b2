// Package raftsim connects a Raft written in Go to raft-sim. It implements version 2 of the line
// protocol of processPeer: the simulator writes one input per line, and the program answers each
// with one line of effects.
//
// A server must depend only on its inputs. It must not start goroutines, read the clock, use
// ambient randomness or depend on the iteration order of a map. The simulator treats a panic as a
// failure of the run, and reports its reason and stack.
package raftsim

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"runtime"
)

// A Server is one incarnation of a Raft server, from a start to the next crash.
type Server interface {
	// Step handles one input and writes its effects to out. The Input is reused by the next step,
	// but the slices in it are not, so the server may keep them.
	Step(in *Input, out *Output)
}

// A StartFunc builds a server from its disk, at the first start and after every crash. One process
// serves many runs, so the server must share no state with its predecessors. out is the same value
// in every later Step.
type StartFunc func(config *Config, out *Output) Server

// Main serves the simulator on standard input and output, and returns when the input ends. It
// exits with status 2 if a line is malformed or the output cannot be written.
func Main(start StartFunc) {
	// Only one goroutine ever runs.
	runtime.GOMAXPROCS(1)
	if err := Serve(start, stdin, stdout); err != nil {
		fmt.Fprintln(os.Stderr, "raftsim:", err)
		os.Exit(2)
	}
}

// Serve answers each line of r with one line on w until r ends. It returns the first I/O error, or
// an error that describes a malformed line.
func Serve(start StartFunc, r io.Reader, w io.Writer) error {
	session := &session{start: start, slots: map[ID]*slot{}}
	lines := bufio.NewReaderSize(r, 64<<10)
	for {
		// ReadBytes returns a new slice, so inputs can refer to the line without copying.
		line, err := lines.ReadBytes('\n')
		if err == io.EOF && len(line) == 0 {
			return nil
		}
		if err != nil && err != io.EOF {
			return err
		}
		reply, err := session.answer(line)
		if err != nil {
			return err
		}
		if _, err := w.Write(reply); err != nil {
			return err
		}
	}
}

// A session is the state of the protocol between two lines. It holds one server for each
// destination, so a process can serve a whole cluster.
type session struct {
	start StartFunc
	slots map[ID]*slot
	in    Input
}

// A slot holds the running incarnation of a server. server is nil after a panic.
type slot struct {
	server Server
	out    Output
}

// answer returns the reply to line, which is valid until the next call.
func (s *session) answer(line []byte) ([]byte, error) {
	dest, config, err := s.in.decode(line)
	if err != nil {
		return nil, fmt.Errorf("%w in the line %.200s", err, line)
	}
	current := s.slots[dest]
	if current == nil {
		current = &slot{}
		s.slots[dest] = current
	}
	if config == nil && current.server == nil {
		return nil, fmt.Errorf("expected an init line first, found %.200s", line)
	}
	current.out.begin()
	s.step(current, config)
	return current.out.end(), nil
}

// step starts a server if config is not nil, and otherwise passes it the input. It reports a panic
// in the reply, so that the process can serve the next run.
func (s *session) step(current *slot, config *Config) {
	defer func() {
		if reason := recover(); reason != nil {
			current.server = nil
			current.out.reportPanic(reason)
		}
	}()
	if config != nil {
		current.out.reset(config)
		current.server = s.start(config, &current.out)
	} else {
		current.server.Step(&s.in, &current.out)
	}
}
