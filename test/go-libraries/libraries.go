// Package libraries imports the Raft libraries that the tests run, so that `go mod tidy` keeps them.
package libraries

import (
	_ "github.com/hashicorp/raft"
	_ "go.etcd.io/raft/v3"
)
