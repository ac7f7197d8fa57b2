// Package lock is examples/lock as an application of hashicorp/raft, with mistakes that bug selects.
package lock

import (
	"encoding/json"
	"io"
	"time"

	"github.com/hashicorp/raft"
)

const leaseMs = 60_000

var bug string

type command struct {
	F            string
	Token, NowMs int64
}

// A state has the last token that was granted, and the holder's token or 0.
type state struct{ Counter, Holder, UntilMs int64 }

type Lock struct {
	raft  *raft.Raft
	state state
	// issued counts the grants of this process.
	issued int64
}

func (l *Lock) Submit(c command) (any, error) {
	c.NowMs = time.Now().UnixMilli()
	data, _ := json.Marshal(c)
	future := l.raft.Apply(data, time.Minute)
	if err := future.Error(); err != nil {
		return nil, err
	}
	return future.Response(), nil
}

func (l *Lock) Apply(entry *raft.Log) any {
	var c command
	if err := json.Unmarshal(entry.Data, &c); err != nil {
		panic(err)
	}
	switch c.F {
	case "acquire":
		return l.acquire(c.NowMs)
	case "renew":
		return l.renew(c.Token, c.NowMs)
	case "release":
		return l.release(c.Token)
	}
	return l.isHeldBy(c.Token)
}

func (l *Lock) isHeldBy(token int64) bool { return token != 0 && token == l.state.Holder }

func (l *Lock) acquire(nowMs int64) any {
	comparedMs := nowMs
	if bug == "early grant" {
		comparedMs += leaseMs / 2
	} else if bug == "own clock" {
		comparedMs = time.Now().UnixMilli()
	}
	if l.state.Holder != 0 && comparedMs < l.state.UntilMs {
		return false
	}
	token := l.state.Counter + 1
	if l.issued++; bug == "repeated token" {
		token = l.issued
	}
	l.state = state{token, token, nowMs + leaseMs}
	return token
}

func (l *Lock) renew(token, nowMs int64) bool {
	if !l.isHeldBy(token) {
		return false
	}
	l.state.UntilMs = max(l.state.UntilMs, nowMs+leaseMs)
	return true
}

func (l *Lock) release(token int64) bool {
	if !l.isHeldBy(token) && bug != "any token" {
		return false
	}
	l.state.Holder = 0
	return true
}

func (l *Lock) Snapshot() (raft.FSMSnapshot, error) {
	copied := l.state
	if bug == "no counter" {
		copied.Counter = 0
	}
	return copied, nil
}

func (l *Lock) Restore(source io.ReadCloser) error { return json.NewDecoder(source).Decode(&l.state) }

func (s state) Persist(sink raft.SnapshotSink) error { return json.NewEncoder(sink).Encode(s) }

func (state) Release() {}
