// This file is added to package net. It keeps Unix sockets in memory, for the tester of 2026. Other
// listeners, such as a profiler's, never get a connection.

package net

import (
	"io"
	"runtime"
	"sync"
	"syscall"
	"time"
)

var (
	simMutex     sync.Mutex
	simListeners = map[string]*simListener{}
)

// simStream is one direction of a connection.
type simStream struct {
	mu       sync.Mutex
	changed  sync.Cond
	data     []byte
	isClosed bool
}

func newSimStream() *simStream {
	s := &simStream{}
	s.changed.L = &s.mu
	return s
}

func (s *simStream) close() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.isClosed = true
	s.changed.Broadcast()
}

type simConn struct {
	in, out *simStream
	address Addr
	// isClosed means that this end was closed. in.mu guards it.
	isClosed bool
}

func (c *simConn) Read(p []byte) (int, error) {
	s := c.in
	s.mu.Lock()
	defer s.mu.Unlock()
	for len(s.data) == 0 && !s.isClosed {
		s.changed.Wait()
	}
	if c.isClosed {
		return 0, &OpError{Op: "read", Net: "unix", Addr: c.address, Err: ErrClosed}
	}
	if len(s.data) == 0 {
		return 0, io.EOF
	}
	n := copy(p, s.data)
	s.data = s.data[n:]
	return n, nil
}

func (c *simConn) Write(p []byte) (int, error) {
	s := c.out
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.isClosed {
		return 0, &OpError{Op: "write", Net: "unix", Addr: c.address, Err: syscall.EPIPE}
	}
	s.data = append(s.data, p...)
	s.changed.Broadcast()
	return len(p), nil
}

func (c *simConn) Close() error {
	c.in.mu.Lock()
	c.isClosed, c.in.data = true, nil
	c.in.mu.Unlock()
	c.in.close()
	c.out.close()
	return nil
}

func (c *simConn) LocalAddr() Addr                    { return c.address }
func (c *simConn) RemoteAddr() Addr                   { return c.address }
func (c *simConn) SetReadDeadline(t time.Time) error  { return c.SetDeadline(t) }
func (c *simConn) SetWriteDeadline(t time.Time) error { return c.SetDeadline(t) }

func (c *simConn) SetDeadline(t time.Time) error {
	if !t.IsZero() {
		runtime.SimUnsupported("sets a deadline on a socket")
	}
	return nil
}

type simListener struct {
	address Addr
	process uint32
	pending chan Conn
	closed  chan struct{}
}

// simAddress returns the address of a TCP listener, as far as it needs no resolver.
func simAddress(address string) *TCPAddr {
	host, service, _ := SplitHostPort(address)
	ip := ParseIP(host)
	if host == "" {
		ip = IPv6unspecified
	} else if ip == nil {
		ip = IPv4(127, 0, 0, 1)
	}
	port, _ := parsePort(service)
	return &TCPAddr{IP: ip, Port: max(port, 1)}
}

func simListen(network, address string) (Listener, error) {
	l := &simListener{
		address: simAddress(address),
		process: runtime.SimProcess(),
		pending: make(chan Conn, 128),
		closed:  make(chan struct{}),
	}
	if network == "unix" {
		l.address = &UnixAddr{Name: address, Net: network}
		simMutex.Lock()
		simListeners[address] = l
		simMutex.Unlock()
	}
	runtime.SimOnKill(l.process, func() { l.Close() })
	return l, nil
}

func (l *simListener) Accept() (Conn, error) {
	select {
	case c := <-l.pending:
		return c, nil
	case <-l.closed:
		return nil, &OpError{Op: "accept", Net: l.address.Network(), Addr: l.address, Err: ErrClosed}
	}
}

func (l *simListener) Addr() Addr { return l.address }

func (l *simListener) Close() error {
	simMutex.Lock()
	defer simMutex.Unlock()
	select {
	case <-l.closed:
		return ErrClosed
	default:
		close(l.closed)
	}
	if name := l.address.String(); simListeners[name] == l {
		delete(simListeners, name)
	}
	return nil
}

func simDial(network, name string) (Conn, error) {
	if network != "unix" {
		runtime.SimUnsupported("needs a real network")
	}
	address := &UnixAddr{Name: name, Net: network}
	simMutex.Lock()
	l := simListeners[name]
	simMutex.Unlock()
	if l == nil {
		return nil, &OpError{Op: "dial", Net: network, Addr: address, Err: syscall.ECONNREFUSED}
	}
	up, down := newSimStream(), newSimStream()
	client := &simConn{in: down, out: up, address: address}
	server := &simConn{in: up, out: down, address: address}
	runtime.SimOnKill(runtime.SimProcess(), func() { client.Close() })
	runtime.SimOnKill(l.process, func() { server.Close() })
	l.pending <- server
	return client, nil
}
