// Command etcd runs etcd/raft's RawNode as a server of raft-sim. It is the application that the
// library's README describes: a ticker, a transport, a write-ahead log and the Ready loop.
//
// etcdPeer builds it against the user's version of the library, and replaces the import path with
// that version's. The build tags etcd36 and etcd37 mark the files for those versions' APIs. A file
// has the language version of the user's module, which may be Go 1.16, unless its build tag raises it.
//
// The only argument is optional: a JSON object with values for fields of raft.Config. The program
// exits with status 2 at once if they are invalid. The flag -every-input disables deferred inputs.
package main

import (
	"flag"
	"fmt"
	"os"

	"raftsim"
)

func main() {
	everyInput := flag.Bool("every-input", false, "take each input when it happens")
	flag.Parse()
	var overrides []byte
	if flag.NArg() > 0 {
		overrides = []byte(flag.Arg(0))
	}
	if err := checkOverrides(overrides); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(2)
	}
	raftsim.Main(func(config *raftsim.Config, out *raftsim.Output) raftsim.Server {
		return start(config, overrides, !*everyInput, out)
	})
}

// must panics on an error that no input can cause unless the library or this program has a bug.
func must(err error) {
	if err != nil {
		panic(err)
	}
}
