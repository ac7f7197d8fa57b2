// The files of this directory are added to the package of each kind of guest, which provides step
// and isBlocked. ../../machine.ts calls the exported functions.

package host

import (
	"encoding/binary"
	"math"
	"runtime"
	"slices"
	"unsafe"
)

const (
	headerSize = 32
	recordSize = 24
	// origin is the initial value of runtime.SimNow.
	origin = 1e9
)

// Inputs and outputs that all guests have. The others count from 0.
const (
	inStacks = 64 + iota
	inTrace
	inFrame
	outText
	outWarning
	inVariant
	// traced is added to an input whose actions are to be recorded.
	traced = 1 << 8
)

var (
	input  = make([]byte, 1<<12)
	output = make([]byte, headerSize, 1<<12)
	// mayObserve is set while an output should make runtime.SimAwaitQuiet return.
	mayObserve bool
	warned     = map[string]bool{}
)

func init() { runtime.SimInit() }

//go:wasmexport bottom
func exportedBottom() uint32 { return uint32(runtime.SimBottom()) }

//go:wasmexport top
func exportedTop() uint32 { return uint32(runtime.SimTop()) }

// exportedInput returns the address of a buffer of at least size bytes, for the data of later steps.
//
//go:wasmexport input
func exportedInput(size int32) unsafe.Pointer {
	if int(size) > len(input) {
		input = make([]byte, 2*size)
	}
	return unsafe.Pointer(&input[0])
}

// exportedStep handles one input. It returns the address of a header, which the outputs follow.
//
//go:wasmexport step
func exportedStep(kind int32, a, b float64, size int32, nowNs float64, seed uint32) unsafe.Pointer {
	output = output[:headerSize]
	Tracing = kind&traced != 0
	switch kind {
	case inStacks:
		text := make([]byte, 1<<20)
		emit(outText, 0, 0, text[:runtime.Stack(text, true)])
	case inTrace:
		emit(outText, 0, 0, trace)
	case inFrame:
		emit(outText, 0, 0, appendFrame(nil, uintptr(a)))
	case inVariant:
		variant = runtime.SimStream(a)
	default:
		step(int(kind&^traced), int(a), int(b), input[:size], origin+int64(nowNs), seed)
	}
	return finish()
}

// variant changes the pauses and the order of goroutines, and no random number of the server's own.
var variant runtime.SimStream

// seedStep begins a step.
func seedStep(seed uint32) {
	runtime.SimSeed(seed)
	runtime.SimOrder += variant
}

// resume continues the goroutines that paused in an earlier step, after the input has had its turn.
func resume(resumed []chan struct{}) {
	if len(resumed) == 0 {
		return
	}
	settle(0)
	// The server catches up now. Further pauses would add up to a delay that no machine has.
	mayPause = false
	for _, each := range resumed {
		close(each)
	}
}

// conclude ends a step at the time until. Garbage is normally collected here.
func conclude(until int64) {
	runtime.SimNow = max(runtime.SimNow, until)
	if runtime.SimHasGarbage() {
		runtime.GC()
		settle(0)
	}
}

var nextTimer int64

func settle(until int64) { nextTimer = runtime.SimSettle(until) }

func finish() unsafe.Pointer {
	next := math.Inf(1)
	if len(paused) > 0 {
		next = float64(runtime.SimNow - origin)
	} else if nextTimer != 0 {
		next = float64(nextTimer - origin)
	}
	*(*[4]float64)(unsafe.Pointer(&output[0])) = [4]float64{
		float64(len(output)), next, float64(runtime.SimNow - origin), float64(bit(isBlocked())),
	}
	return unsafe.Pointer(&output[0])
}

// begin starts an output record, whose data the caller appends before it calls end.
func begin(kind, a, b int) int {
	at := len(output)
	runtime.SimObserves = mayObserve
	if cap(output)-at < recordSize {
		output = slices.Grow(output, recordSize)
	}
	output = output[:at+recordSize]
	binary.LittleEndian.PutUint32(output[at:], uint32(kind))
	binary.LittleEndian.PutUint64(output[at+8:], math.Float64bits(float64(a)))
	binary.LittleEndian.PutUint64(output[at+16:], math.Float64bits(float64(b)))
	return at
}

func end(at int) {
	binary.LittleEndian.PutUint32(output[at+4:], uint32(len(output)-at-recordSize))
}

func emit(kind, a, b int, data []byte) {
	at := begin(kind, a, b)
	if len(data) > 0 {
		output = append(output, data...)
	}
	end(at)
}

func bit(is bool) int {
	if is {
		return 1
	}
	return 0
}

// Warn reports a likely mistake, once.
func Warn(text string) {
	if !warned[text] {
		warned[text] = true
		emit(outWarning, 0, 0, []byte(text))
	}
}
