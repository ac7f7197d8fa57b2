// This file is added to package os/exec. The programs that a tester starts are linked into the test.

package exec

import (
	"errors"
	"os"
	"path/filepath"
	"runtime"
	"strings"
)

func (c *Cmd) simStart() error {
	name := filepath.Base(c.Path)
	main := runtime.SimProgram(strings.TrimSuffix(name, ".exe"))
	if main == nil {
		runtime.SimUnsupported("starts the program " + name)
	}
	process := runtime.SimNewProcess()
	c.Process = os.SimProcess(process)
	c.simEnded = make(chan struct{})
	runtime.SimOnKill(process, func() { close(c.simEnded) })
	go func() {
		runtime.SimBoot(process)
		// A daemon reads its arguments before it first blocks.
		os.Args = c.Args
		main()
		runtime.SimKill(process)
	}()
	return nil
}

func (c *Cmd) simWait() error {
	if c.simEnded == nil {
		return errors.New("exec: not started")
	}
	<-c.simEnded
	return errors.New("signal: killed")
}
