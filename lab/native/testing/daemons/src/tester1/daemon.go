// Package tester starts servers as processes, and talks to them over Unix sockets.
package tester

import (
	"encoding/gob"
	"net"
	"os/exec"
	"time"
)

// starts is written by every daemon, which is no race between real processes.
var starts int

// InitDaemon answers each request with the result of handle.
func InitDaemon(socket string, handle func() int) {
	starts++
	listener, err := net.Listen("unix", socket)
	for err == nil {
		var conn net.Conn
		if conn, err = listener.Accept(); err == nil {
			go serve(conn, handle)
		}
	}
}

func serve(conn net.Conn, handle func() int) {
	in, out := gob.NewDecoder(conn), gob.NewEncoder(conn)
	for in.Decode(new(bool)) == nil {
		out.Encode(handle())
	}
}

// Daemon is a running server.
type Daemon struct {
	command *exec.Cmd
	socket  string
	in      *gob.Decoder
	out     *gob.Encoder
}

// Start starts a program of main/.
func Start(program, socket string) *Daemon {
	d := &Daemon{command: exec.Command("../main/"+program, socket), socket: socket}
	if err := d.command.Start(); err != nil {
		panic(err)
	}
	return d
}

// Call connects if necessary, and returns the server's answer.
func (d *Daemon) Call() (answer int, err error) {
	for d.in == nil {
		time.Sleep(100 * time.Millisecond)
		if conn, err := net.Dial("unix", d.socket); err == nil {
			d.in, d.out = gob.NewDecoder(conn), gob.NewEncoder(conn)
		}
	}
	if err = d.out.Encode(true); err == nil {
		err = d.in.Decode(&answer)
	}
	return answer, err
}

// Kill ends the process.
func (d *Daemon) Kill() {
	d.command.Process.Kill()
	d.command.Wait()
}
