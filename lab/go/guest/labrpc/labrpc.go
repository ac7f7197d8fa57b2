// Package labrpc replaces the course's network with the simulator's.
package labrpc

import "lab/raftsim/host"

// ClientEnd is the endpoint through which a server calls one of its peers.
type ClientEnd = host.ClientEnd
