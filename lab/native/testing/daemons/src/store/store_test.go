package store

import (
	"fmt"
	"sync"
	"testing"
	"time"

	"example.com/daemons/labrpc"
)

var kv *KVServer

func start(network *labrpc.Network, cached map[string]string) *labrpc.ClientEnd {
	kv = &KVServer{values: map[string]string{}, cached: cached}
	network.AddServer(0, &labrpc.Server{Handle: func(args, reply interface{}) {
		kv.Serve(args.(*Request), reply.(*Reply))
	}})
	network.Connect("end", 0)
	return network.MakeEnd("end")
}

// readStale makes a stale read. keys other keys are written before it, and later calls follow it.
func readStale(keys, later int) {
	network := labrpc.MakeNetwork()
	ck := MakeClerk(start(network, map[string]string{}))
	for i := range keys {
		ck.Put(fmt.Sprint(i), "other")
	}
	ck.Put("colour", "blue")
	ck.Put("colour", "red")
	ck.Get("colour")
	ck.Put("0", "another")
	ck.Put("colour", "blue")
	ck.Get("colour")
	time.Sleep(20 * time.Second)
	for i := range later {
		ck.Put("0", fmt.Sprint(i))
	}
}

func TestReadsStale(t *testing.T) {
	readStale(100, 10)
	t.Fatal("history is not linearizable")
}

func TestGoesOnForLong(t *testing.T) {
	readStale(0, 45_000)
	t.Fatal("history is not linearizable")
}

func TestHangsLater(t *testing.T) {
	readStale(0, 10)
	select {}
}

func TestLosesAppend(t *testing.T) {
	end := start(labrpc.MakeNetwork(), nil)
	var clients sync.WaitGroup
	for _, value := range []string{"a", "b"} {
		clients.Add(1)
		go func() {
			defer clients.Done()
			for i := range 20 {
				time.Sleep(time.Duration(1+i%3) * time.Millisecond)
				MakeClerk(end).Append("k", value)
			}
		}()
	}
	clients.Wait()
	if len(MakeClerk(end).Get("k")) != 40 {
		t.Fatal("an Append is missing")
	}
}

// failAfter reads a key after change has altered it, which is legal, and then fails for no reason.
func failAfter(t *testing.T, change func(*labrpc.Network, *Clerk)) {
	network := labrpc.MakeNetwork()
	ck := MakeClerk(start(network, nil))
	ck.Put("k", "a")
	ck.Get("k")
	change(network, ck)
	ck.Get("k")
	t.Fatal("another reason")
}

func TestNests(t *testing.T) {
	failAfter(t, func(_ *labrpc.Network, ck *Clerk) { ck.Append("k", "a long \"välue\"\x1f") })
}

func TestDeletes(t *testing.T) {
	failAfter(t, func(_ *labrpc.Network, ck *Clerk) { ck.Delete("k") })
}

func TestBypassesClerk(t *testing.T) {
	failAfter(t, func(_ *labrpc.Network, ck *Clerk) {
		ck.end.Call("KVServer.Serve", &Request{"Put", "k", "b"}, &Reply{})
	})
}

func TestCallsHandler(t *testing.T) {
	failAfter(t, func(*labrpc.Network, *Clerk) { kv.Serve(&Request{"Put", "k", "b"}, &Reply{}) })
}

func TestPanics(t *testing.T) {
	failAfter(t, func(_ *labrpc.Network, ck *Clerk) { ck.end = nil })
}

func TestRestarts(t *testing.T) {
	failAfter(t, func(network *labrpc.Network, _ *Clerk) { start(network, nil) })
}

func TestStartsHandler(t *testing.T) {
	failAfter(t, func(*labrpc.Network, *Clerk) {
		go kv.Serve(&Request{"Put", "k", "b"}, &Reply{})
		time.Sleep(time.Second)
	})
}
