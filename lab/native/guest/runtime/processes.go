// This file is added to package runtime. The tester of 2026 starts each server as a process. Here a
// process is a set of goroutines that can be stopped permanently. Process 0 is the test.

package runtime

// SimMaxProcesses is the number of processes that one test may start.
const SimMaxProcesses = 1 << 16

// simStartTime is how long a process takes to start, in nanoseconds.
const simStartTime = 3e6

var (
	simPrograms  map[string]func()
	simProcesses uint32
	simKilled    [SimMaxProcesses]bool
	simOnKill    [SimMaxProcesses][]func()
	// simThreads counts the goroutines as the race detector does.
	simThreads uint32
)

// SimAddProgram makes main the entry point of the program called name.
func SimAddProgram(name string, main func()) {
	if simPrograms == nil {
		simPrograms = map[string]func(){}
	}
	simPrograms[name] = main
}

// SimProgram returns the entry point of a program, or nil.
func SimProgram(name string) func() { return simPrograms[name] }

// SimNewProcess returns the number of a process without goroutines.
func SimNewProcess() uint32 {
	if simProcesses++; simProcesses == SimMaxProcesses {
		SimUnsupported("starts too many processes")
	}
	return simProcesses
}

// SimBoot makes the calling goroutine the first of a process.
func SimBoot(process uint32) {
	simJoin(getg(), process)
	simHold(simStartTime)
}

// SimProcess returns the process of the calling goroutine.
func SimProcess() uint32 { return getg().sim.process }

// SimEnter moves the goroutine of a time.AfterFunc into the process that set the timer. It returns
// false if that has been killed.
func SimEnter(process uint32) bool {
	simJoin(getg(), process)
	return !simKilled[process]
}

// SimOnKill has f called when a process is killed.
func SimOnKill(process uint32, f func()) {
	if process != 0 {
		simOnKill[process] = append(simOnKill[process], f)
	}
}

// SimKill stops the goroutines of a process. Their deferred calls do not run.
func SimKill(process uint32) {
	simKilled[process] = true
	for _, f := range simOnKill[process] {
		f()
	}
	simOnKill[process] = nil
}

func simIsKilled(gp *g) bool { return simKilled[gp.sim.process] }

func simJoin(gp *g, process uint32) {
	gp.sim.process = process
	// Processes share their package variables here, so a race between two of them is not real.
	if raceenabled && process != 0 {
		simBegin("thread")
		simNumber(uint64(gp.sim.thread))
		simNumber(uint64(process))
		simEnd()
	}
}
