//go:build go1.21

package raftsim

import "slices"

// An ID identifies a server, from 1 to the size of the cluster.
type ID = uint64

// None is the ID of no server.
const None ID = 0

// A Configuration is the membership of the cluster. It is joint if Outgoing is not empty.
type Configuration struct {
	Voters, Outgoing, Learners []ID
}

// An Entry is an entry of the log: a command, a configuration, or a no-op if it has neither.
type Entry struct {
	Term    uint64
	Command JSON
	// Configuration is the whole membership that results from this entry.
	Configuration *Configuration
	// Context may accompany a configuration. The simulator stores it without interpreting it.
	Context JSON
}

// A Snapshot is the state of the service after the entry with the given index and term.
type Snapshot struct {
	Index, Term uint64
	// Configuration is the membership as of Index; nil means the initial one.
	Configuration *Configuration
	// Data comes from a Snapshot input, here or at another server.
	Data JSON
	// Context is optional. The simulator stores it without interpreting it.
	Context JSON
}

func decodeConfiguration(text JSON) *Configuration {
	c := &Configuration{}
	text.Fields(func(name []byte, value JSON) {
		switch string(name) {
		case "voters":
			c.Voters = value.IDs()
		case "outgoing":
			c.Outgoing = value.IDs()
		case "learners":
			c.Learners = value.IDs()
		}
	})
	return c
}

func (c *Configuration) encode() JSON {
	var o Object
	return o.IDs("voters", c.Voters).IDs("outgoing", c.Outgoing).IDs("learners", c.Learners).JSON()
}

func (c *Configuration) equals(other *Configuration) bool {
	return slices.Equal(c.Voters, other.Voters) && slices.Equal(c.Outgoing, other.Outgoing) &&
		slices.Equal(c.Learners, other.Learners)
}

func (c *Configuration) clone() *Configuration {
	return &Configuration{slices.Clone(c.Voters), slices.Clone(c.Outgoing), slices.Clone(c.Learners)}
}

func decodeEntries(text JSON) (entries []Entry) {
	text.Items(func(item JSON) {
		var e Entry
		item.Fields(func(name []byte, value JSON) {
			switch string(name) {
			case "term":
				e.Term = value.Uint()
			case "command":
				e.Command = value
			case "configuration":
				e.Configuration = decodeConfiguration(value)
			case "context":
				e.Context = value
			}
		})
		entries = append(entries, e)
	})
	return entries
}

func (e *Entry) encode(o *Object) JSON {
	o.Reset().Uint("term", e.Term)
	switch {
	case e.Configuration != nil:
		o.Text("kind", "config").Raw("configuration", e.Configuration.encode())
	case len(e.Command) > 0:
		o.Raw("command", e.Command)
	default:
		o.Text("kind", "noop")
	}
	if len(e.Context) > 0 {
		o.Raw("context", e.Context)
	}
	return o.JSON()
}

func decodeSnapshot(text JSON) *Snapshot {
	if text.IsNull() {
		return nil
	}
	s := &Snapshot{}
	text.Fields(func(name []byte, value JSON) {
		switch string(name) {
		case "index":
			s.Index = value.Uint()
		case "term":
			s.Term = value.Uint()
		case "configuration":
			s.Configuration = decodeConfiguration(value)
		case "data":
			s.Data = value
		case "context":
			s.Context = value
		}
	})
	return s
}

func (s *Snapshot) encode(o *Object) JSON {
	o.Reset().Uint("index", s.Index).Uint("term", s.Term).Raw("data", s.Data)
	if s.Configuration != nil {
		o.Raw("configuration", s.Configuration.encode())
	}
	if len(s.Context) > 0 {
		o.Raw("context", s.Context)
	}
	return o.JSON()
}
