// Package versions has a clerk and a controller of the form that the course has had since 2025.
package versions

import "example.com/daemons/labrpc"

type (
	Err     string
	Version uint64
)

type Message struct {
	Value   string
	Version Version
	Err     Err
}

type Raft struct{ me int }

type KVServer struct {
	me   int
	rf   *Raft
	data Message
}

func StartServer() *KVServer { return &KVServer{rf: &Raft{}, data: Message{Err: "ErrNoKey"}} }

func (kv *KVServer) Serve(args *Message, reply *Message) {
	if *reply = kv.data; args.Value == "" {
		return
	}
	if reply.Err = "ErrVersion"; args.Version == kv.data.Version {
		kv.data, reply.Err = Message{args.Value, args.Version + 1, "OK"}, "OK"
	}
}

type ShardCtrler struct{ me, number int }

func (sck *ShardCtrler) ChangeConfig() { sck.number++ }

// A Clerk sends each Put twice, and answers a refusal with refused.
type Clerk struct {
	end     *labrpc.ClientEnd
	refused Err
}

func (ck *Clerk) Get(key string) (_ string, version Version, _ Err) {
	var reply Message
	ck.end.Call("KVServer.Serve", &Message{}, &reply)
	return reply.Value, reply.Version, reply.Err
}

func (ck *Clerk) Put(key string, value string, version Version) Err {
	var reply Message
	for range 2 {
		ck.end.Call("KVServer.Serve", &Message{Value: value, Version: version}, &reply)
	}
	if reply.Err == "ErrVersion" {
		return ck.refused // refused
	}
	return reply.Err
}
