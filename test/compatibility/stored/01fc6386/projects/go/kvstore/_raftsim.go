// This file connects the store to raft-sim, which compiles it as part of this package. Go's own tools
// ignore it, because its name begins with an underscore. Put a copy beside your own raft.FSM.
package kvstore

import (
	"errors"

	"github.com/hashicorp/raft"
	"raftsim/sim"
)

func init() { sim.RegisterApplication(openForSimulation) }

// openForSimulation runs at each start of a server. start takes the place of raft.NewRaft.
func openForSimulation(start func(raft.FSM) *raft.Raft) sim.Application {
	s := New()
	s.Raft = start(s)
	return sim.Application{
		Execute: func(op sim.Operation) (answer any, err error) {
			switch op.F {
			case "read":
				answer, err = s.Get(op.Key)
			case "write":
				err = s.Set(op.Key, op.Value)
			case "delete":
				err = s.Delete(op.Key)
			}
			// Only an operation that certainly had no effect is refused.
			if errors.Is(err, ErrNotLeader) {
				err = sim.ErrRefused
			}
			return answer, err
		},
		// This must be equal on all servers that have applied the same entries.
		State: func() any { return s.data },
	}
}
