//go:build raftsim_prevote

package main

import "github.com/hashicorp/raft"

var preVoteRPC = newRPC[raft.RequestPreVoteRequest, raft.RequestPreVoteResponse]("RequestPreVote")

func (*transport) RequestPreVote(_ raft.ServerID, to raft.ServerAddress, request *raft.RequestPreVoteRequest, response *raft.RequestPreVoteResponse) error {
	return call(preVoteRPC, to, request, response, nil)
}
