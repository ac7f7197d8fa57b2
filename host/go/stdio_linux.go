package raftsim

import (
	"io"
	"syscall"
	"unsafe"
)

var stdin, stdout = rawFile(0), rawFile(1)

// A rawFile is a blocking file descriptor that is used without notifying the Go scheduler. With
// os.Stdin, every read that blocks also wakes the runtime's monitor thread, which costs more than
// most steps. No other goroutine can run during a read, and a server has none.
type rawFile uintptr

func (f rawFile) Read(p []byte) (int, error) {
	n, err := f.call(syscall.SYS_READ, p)
	if n == 0 && err == nil && len(p) > 0 {
		return 0, io.EOF
	}
	return n, err
}

func (f rawFile) Write(p []byte) (int, error) {
	written := 0
	for written < len(p) {
		n, err := f.call(syscall.SYS_WRITE, p[written:])
		if err != nil {
			return written, err
		}
		written += n
	}
	return written, nil
}

func (f rawFile) call(trap uintptr, p []byte) (int, error) {
	if len(p) == 0 {
		return 0, nil
	}
	for {
		n, _, errno := syscall.RawSyscall(trap, uintptr(f), uintptr(unsafe.Pointer(&p[0])), uintptr(len(p)))
		if errno == 0 {
			return int(n), nil
		}
		if errno != syscall.EINTR {
			return 0, errno
		}
	}
}
