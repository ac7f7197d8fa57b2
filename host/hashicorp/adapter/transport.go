package main

import (
	"bytes"
	"errors"
	"io"
	"reflect"
	"time"
	"unsafe"

	"github.com/hashicorp/raft"
	"raftsim/sim"
)

// transport behaves as raft.NetworkTransport does: each call has a connection of its own, a
// pipeline keeps its order, and heartbeats may bypass the main goroutine.
type transport struct {
	consumer    chan raft.RPC
	heartbeat   func(raft.RPC)
	hasFastPath bool
	maxInFlight int
}

// An rpc is one kind of call. name and replyName are its kinds of message.
type rpc struct {
	name, replyName   string
	requestType       reflect.Type
	request, response layout
}

var rpcs = map[string]*rpc{}

func newRPC[Request, Response any](name string) *rpc {
	request, response := reflect.TypeOf(new(Request)).Elem(), reflect.TypeOf(new(Response)).Elem()
	rpcs[name] = &rpc{name, name + "Reply", request, layoutOf(request, 0, map[*uint64]bool{}), layoutOf(response, 0, map[*uint64]bool{})}
	return rpcs[name]
}

var (
	appendRPC     = newRPC[raft.AppendEntriesRequest, raft.AppendEntriesResponse]("AppendEntries")
	heartbeatRPC  = newRPC[raft.AppendEntriesRequest, raft.AppendEntriesResponse]("Heartbeat")
	voteRPC       = newRPC[raft.RequestVoteRequest, raft.RequestVoteResponse]("RequestVote")
	snapshotRPC   = newRPC[raft.InstallSnapshotRequest, raft.InstallSnapshotResponse]("InstallSnapshot")
	timeoutNowRPC = newRPC[raft.TimeoutNowRequest, raft.TimeoutNowResponse]("TimeoutNow")
)

// callTimeout is set at each start.
var callTimeout time.Duration

func newTransport() *transport {
	t := &transport{consumer: make(chan raft.RPC), hasFastPath: sim.Bool("fastPath"), maxInFlight: sim.Int("maxRPCsInFlight")}
	if callTimeout = 2 * sim.ElectionTimeout; sim.Bool("shortTimeouts") {
		callTimeout = sim.ElectionTimeout / 2
	}
	// Older versions have no such setting, and buffer 128 requests.
	if !raft.SimHasMaxRPCsInFlight && t.maxInFlight > 1 {
		t.maxInFlight = 130
	}
	return t
}

func (t *transport) Consumer() <-chan raft.RPC                             { return t.consumer }
func (t *transport) SetHeartbeatHandler(handler func(raft.RPC))            { t.heartbeat = handler }
func (*transport) LocalAddr() raft.ServerAddress                           { return addressOf(sim.Me) }
func (*transport) EncodePeer(_ raft.ServerID, a raft.ServerAddress) []byte { return []byte(a) }
func (*transport) DecodePeer(name []byte) raft.ServerAddress               { return raft.ServerAddress(name) }

func (*transport) AppendEntries(_ raft.ServerID, to raft.ServerAddress, request *raft.AppendEntriesRequest, response *raft.AppendEntriesResponse) error {
	return call(kindOfAppend(request), to, request, response, nil)
}

func (*transport) RequestVote(_ raft.ServerID, to raft.ServerAddress, request *raft.RequestVoteRequest, response *raft.RequestVoteResponse) error {
	return call(voteRPC, to, request, response, nil)
}

func (*transport) TimeoutNow(_ raft.ServerID, to raft.ServerAddress, request *raft.TimeoutNowRequest, response *raft.TimeoutNowResponse) error {
	return call(timeoutNowRPC, to, request, response, nil)
}

func (*transport) InstallSnapshot(_ raft.ServerID, to raft.ServerAddress, request *raft.InstallSnapshotRequest, response *raft.InstallSnapshotResponse, source io.Reader) error {
	data, err := io.ReadAll(source)
	if err != nil {
		return err
	}
	return call(snapshotRPC, to, request, response, withChanged(sim.Snapshot{
		Index:         request.LastLogIndex,
		Term:          request.LastLogTerm,
		Configuration: decodeConfiguration(request.Configuration),
		Data:          data,
	}))
}

// kindOfAppend recognises a heartbeat by the same test as NetworkTransport.
func kindOfAppend(a *raft.AppendEntriesRequest) *rpc {
	if a.Term != 0 && a.PrevLogEntry == 0 && a.PrevLogTerm == 0 && len(a.Entries) == 0 && a.LeaderCommitIndex == 0 {
		return heartbeatRPC
	}
	return appendRPC
}

func call[Request, Response any](kind *rpc, to raft.ServerAddress, request *Request, response *Response, snapshot *sim.Snapshot) error {
	m := &sim.Message{Type: kind.name, Snapshot: snapshot}
	kind.request.encode(unsafe.Pointer(request), m)
	reply, err := sim.Call(numberOf(to), m, callTimeout)
	if err != nil {
		return err
	}
	return kind.readReply(reply, unsafe.Pointer(response))
}

func (kind *rpc) readReply(reply *sim.Message, response unsafe.Pointer) error {
	if len(reply.Data) > 0 {
		kind.response.decode(reply, response)
	}
	if reply.Error != "" {
		return errors.New(reply.Error)
	}
	return nil
}

func (t *transport) serve(from sim.ID, m *sim.Message, stable *stableStore) *sim.Message {
	kind, responses := rpcs[m.Type], make(chan raft.RPCResponse, 1)
	command := reflect.New(kind.requestType)
	kind.request.decode(m, command.UnsafePointer())
	request := raft.RPC{Command: command.Interface(), RespChan: responses}
	if m.Snapshot != nil {
		readChanged(m.Snapshot)
		request.Reader = bytes.NewReader(m.Snapshot.Data)
	}
	if kind == heartbeatRPC && t.hasFastPath && t.heartbeat != nil {
		t.heartbeat(request)
	} else {
		t.consumer <- request
	}
	response, reply := <-responses, &sim.Message{Type: kind.replyName}
	if response.Response != nil {
		kind.response.encode(reflect.ValueOf(response.Response).UnsafePointer(), reply)
	}
	if response.Error != nil {
		reply.Error = response.Error.Error()
	} else if reply.OK && (kind == appendRPC || kind == snapshotRPC) {
		reply.Match = m.Index + uint64(len(m.Entries))
	} else if reply.OK && kind == voteRPC {
		stable.showTornVote(reply.Term, from)
	}
	return reply
}
