package main

import (
	"fmt"
	"strings"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
	"raftsim/sim"
)

// logger attaches the library's log lines to their events. The embedded logger discards, and
// provides the methods that differ between versions.
type logger struct{ hclog.Logger }

func newLogger() hclog.Logger { return logger{hclog.NewNullLogger()} }

func (l logger) With(...any) hclog.Logger      { return l }
func (logger) Debug(text string, pairs ...any) { logLine("[DEBUG] ", text, pairs) }
func (logger) Info(text string, pairs ...any)  { logLine("[INFO] ", text, pairs) }
func (logger) Warn(text string, pairs ...any)  { logLine("[WARN] ", text, pairs) }
func (logger) Error(text string, pairs ...any) { logLine("[ERROR] ", text, pairs) }

func logLine(level, text string, pairs []any) {
	if !sim.Verbose {
		return
	}
	var line strings.Builder
	line.WriteString(level + text)
	for i := 0; i+1 < len(pairs); i += 2 {
		switch value := pairs[i+1].(type) {
		case *raft.Raft:
			// Its String method has scheduling points, so calling it would change the run.
		case raft.Server:
			fmt.Fprintf(&line, " %v=%v", pairs[i], value.ID)
		case hclog.Format:
			fmt.Fprintf(&line, " %v=%s", pairs[i], fmt.Sprintf(value[0].(string), value[1:]...))
		default:
			fmt.Fprintf(&line, " %v=%v", pairs[i], value)
		}
	}
	sim.Log(line.String())
}
