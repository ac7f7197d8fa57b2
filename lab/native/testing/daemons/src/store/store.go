// Package store has a clerk of the form that the course had before 2025.
package store

import (
	"sync"
	"sync/atomic"

	"example.com/daemons/labrpc"
)

type Request struct{ Method, Key, Value string }

type Reply struct{ Value string }

type KVServer struct {
	mu     sync.Mutex
	dead   int32
	values map[string]string
	// If cached is not nil, reads come from it, and no write clears it.
	cached map[string]string
}

func (kv *KVServer) Serve(args *Request, reply *Reply) {
	kv.mu.Lock()
	reply.Value = kv.values[args.Key]
	kv.mu.Unlock() // between
	kv.mu.Lock()   // again
	defer kv.mu.Unlock()
	switch value, isCached := kv.cached[args.Key]; {
	case atomic.LoadInt32(&kv.dead) != 0:
	case args.Method == "Append":
		kv.values[args.Key] = reply.Value + args.Value // append
	case args.Method != "Get":
		kv.values[args.Key] = args.Value // put
	case isCached:
		reply.Value = value
	case kv.cached != nil:
		kv.cached[args.Key] = reply.Value // cache
	}
}

type Clerk struct{ end *labrpc.ClientEnd }

func MakeClerk(end *labrpc.ClientEnd) *Clerk {
	ck := &Clerk{end}
	ck.call("Get", "configuration", "")
	return ck
}

func (ck *Clerk) call(method, key, value string) string {
	var reply Reply
	ck.end.Call("KVServer.Serve", &Request{method, key, value}, &reply)
	return reply.Value
}

func (ck *Clerk) Get(key string) (value string) {
	return ck.call("Get", key, "") // found
}

func (ck *Clerk) Put(key, value string) { ck.call("Put", key, value) }

// Append calls itself for each part of a long value.
func (ck *Clerk) Append(
	key string,
	value string,
) string {
	if len(value) <= 4 {
		return ck.call("Append", key, value)
	}
	defer ck.Append(key, value[4:])
	return ck.Append(key, value[:4])
}

func (ck *Clerk) Delete(key string) { ck.call("Delete", key, "") }
