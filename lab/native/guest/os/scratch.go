// This file is added to package os. A test runs in an empty directory, so that its log files do not
// land in the user's sources and runs do not meet. It can still read the package's files.

package os

import (
	"internal/filepathlite"
	"runtime"
)

// simSource is the package's directory. The linker sets it, and Chdir clears it.
var simSource string

// simFirstPid is added to the number of a simulated process. No system has such process IDs.
const simFirstPid = 1 << 30

func init() {
	// The number of directories depends on where the sources are, so creating them must take no time.
	defer runtime.SimBeginQuiet().End()
	source := simSource
	simSource = ""
	root, err := MkdirTemp("", "raft-sim-")
	// Testers look for the names of their parent directories.
	scratch := root + source[len(filepathlite.VolumeName(source)):]
	if err == nil {
		err = MkdirAll(scratch, 0o700)
	}
	if err == nil {
		err = Chdir(scratch)
	}
	if err != nil {
		runtime.SimUnsupported("has no temporary directory: " + err.Error())
	}
	simSource = source
}

// simPath returns the path to use for name.
func simPath(name string, isWritten bool) string {
	if simSource == "" || name == "" || filepathlite.IsAbs(name) {
		return name
	}
	if isWritten {
		simMirror(filepathlite.Dir(name))
		return name
	}
	if info, err := statNolog(name); err == nil && !info.IsDir() {
		return name
	}
	original := simSource + string(PathSeparator) + name
	if _, err := statNolog(original); err != nil {
		return name
	}
	return original
}

// simMirror creates a directory if the sources have it.
func simMirror(name string) {
	defer runtime.SimBeginQuiet().End()
	if _, err := statNolog(name); err == nil {
		return
	}
	if info, err := statNolog(simSource + string(PathSeparator) + name); err == nil && info.IsDir() {
		simMirror(filepathlite.Dir(name))
		Mkdir(name, 0o700)
	}
}

// SimProcess returns the handle of a simulated process.
func SimProcess(process uint32) *Process { return &Process{Pid: simFirstPid + int(process)} }
