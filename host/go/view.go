package raftsim

import (
	"bytes"
	"strconv"
)

// A Role is the role of a server.
type Role int

// The roles. A server that collects pre-votes is a Follower with View.PreCandidate set.
const (
	Follower Role = iota
	Candidate
	Leader
)

func (r Role) String() string {
	return [...]string{"follower", "candidate", "leader"}[r]
}

// A View is the state of a server that invariants and debuggers read. The log in the view is the
// one that the server has written, whether or not the writes are durable.
type View struct {
	Role             Role
	Term             uint64
	VotedFor, Leader ID
	CommitIndex      uint64
	// Configuration is the membership in use. If it is nil, the view keeps the previous one.
	Configuration *Configuration
	// Progress is what a leader knows about each server, including itself.
	Progress []Progress
	// PreCandidate requires the design `pre-candidates`.
	PreCandidate bool
	// TickLease says that the server measures a lease by counting ticks.
	TickLease bool
	// State is any object, for debuggers. It is worth computing only if Config.Diagnostics is set.
	State JSON
}

// Progress is what a leader knows about one server.
type Progress struct {
	ID                    ID
	MatchIndex, NextIndex uint64
}

// A viewPatch computes the fields of a view that the simulator does not know yet.
type viewPatch struct {
	known                  View
	fields, progress, slot Object
}

func (p *viewPatch) reset() {
	p.known = View{}
}

func (p *viewPatch) update(view *View) {
	known, fields := &p.known, &p.fields
	if !fields.isEmpty() {
		panic("raftsim: Show was called twice in one step")
	}
	if view.Role != known.Role || view.Term != known.Term {
		known.Role, known.Term = view.Role, view.Term
		fields.Text("role", view.Role.String()).Uint("term", view.Term)
		// The simulator forgets the progress when either changes.
		known.Progress = known.Progress[:0]
	}
	if view.VotedFor != known.VotedFor {
		known.VotedFor = view.VotedFor
		fields.ID("votedFor", view.VotedFor)
	}
	if view.Leader != known.Leader {
		known.Leader = view.Leader
		fields.ID("leader", view.Leader)
	}
	if view.CommitIndex != known.CommitIndex {
		known.CommitIndex = view.CommitIndex
		fields.Uint("commitIndex", view.CommitIndex)
	}
	if c := view.Configuration; c != nil && (known.Configuration == nil || !c.equals(known.Configuration)) {
		known.Configuration = c.clone()
		fields.Raw("configuration", c.encode())
	}
	p.updateProgress(view.Progress)
	if view.PreCandidate != known.PreCandidate {
		known.PreCandidate = view.PreCandidate
		fields.Bool("preCandidate", view.PreCandidate)
	}
	if view.TickLease != known.TickLease {
		known.TickLease = view.TickLease
		fields.Bool("tickLease", view.TickLease)
	}
	if !bytes.Equal(view.State, known.State) {
		known.State = append(known.State[:0], view.State...)
		fields.Raw("state", view.State)
	}
}

func (p *viewPatch) updateProgress(all []Progress) {
	p.progress.Reset()
	for _, now := range all {
		if before := progressOf(now.ID, p.known.Progress); before == nil || *before != now {
			p.slot.Reset().Uint("matchIndex", now.MatchIndex).Uint("nextIndex", now.NextIndex)
			p.progress.Raw(nameOf(now.ID), p.slot.JSON())
		}
	}
	for _, before := range p.known.Progress {
		if progressOf(before.ID, all) == nil {
			p.progress.Raw(nameOf(before.ID), nil)
		}
	}
	if !p.progress.isEmpty() {
		p.known.Progress = append(p.known.Progress[:0], all...)
		p.fields.Raw("progress", p.progress.JSON())
	}
}

func progressOf(id ID, all []Progress) *Progress {
	for i := range all {
		if all[i].ID == id {
			return &all[i]
		}
	}
	return nil
}

func nameOf(id ID) string {
	return "n" + strconv.FormatUint(id, 10)
}
