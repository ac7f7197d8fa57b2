package versions

import (
	"testing"

	"example.com/daemons/labrpc"
	_ "example.com/daemons/tester1"
)

func start(refused Err) *Clerk {
	network, kv := labrpc.MakeNetwork(), StartServer()
	network.AddServer(0, &labrpc.Server{Handle: func(args, reply interface{}) {
		kv.Serve(args.(*Message), reply.(*Message))
	}})
	network.Connect("end", 0)
	return &Clerk{network.MakeEnd("end"), refused}
}

func write(ck *Clerk) {
	ck.Get("k")
	ck.Put("k", "a", 0)
	ck.Get("k")
}

func TestRefusesResend(t *testing.T) {
	write(start("ErrVersion"))
	t.Fatal("wrong number of puts")
}

func TestSaysMaybe(t *testing.T) {
	write(start("ErrMaybe"))
	new(ShardCtrler).ChangeConfig()
	t.Fatal("another reason")
}

func TestStartsAgain(t *testing.T) {
	write(start("ErrMaybe"))
	write(start("ErrMaybe"))
	t.Fatal("another reason")
}
