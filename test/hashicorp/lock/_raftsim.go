package lock

import (
	"encoding/json"
	"errors"

	"github.com/hashicorp/raft"
	"raftsim/sim"
)

func init() {
	sim.RegisterApplication(func(start func(raft.FSM) *raft.Raft) sim.Application {
		bug = sim.String("bug")
		l := &Lock{}
		l.raft = start(l)
		return sim.Application{
			Execute: func(op sim.Operation) (any, error) {
				var c command
				if err := json.Unmarshal(op.JSON, &c); err != nil {
					panic(err)
				}
				answer, err := l.Submit(c)
				if errors.Is(err, raft.ErrNotLeader) {
					return nil, sim.ErrRefused
				}
				text, _ := json.Marshal(answer)
				return json.RawMessage(text), err
			},
			State: func() any { return l.state },
		}
	})
}
