"""Raft in Python, as a program for raft-sim (see its docs/reference/lines.md).

Reads one line of JSON per input, and answers with one line: its effects and its view.
It has elections, replication and persistence, but no snapshots. Section numbers refer
to the Raft paper.
"""

import json
import os
import sys

MISTAKE = os.environ.get("MISTAKE")  # votes-twice


class Raft:
    def __init__(self, init):
        self.id = init["node_id"]
        self.others = [node for node in init["node_ids"] if node != self.id]
        self.majority = len(init["node_ids"]) // 2 + 1
        self.election_us = (init["electionTimeoutMinUs"], init["electionTimeoutMaxUs"])
        self.heartbeat_us = init["heartbeatUs"]
        self.diagnostics = init.get("diagnostics")
        durable = init["durable"]
        self.term = durable["term"]
        self.voted_for = durable["votedFor"]
        self.log = [{"term": 0}, *durable["entries"]]  # the first entry has index 1
        self.role = "follower"
        self.leader = None
        self.commit_index = 0
        self.votes = set()
        self.next = {}  # by follower: the index to send next
        self.match = {}  # by server: the last index at which its log matches ours
        self.writes = 0
        self.in_flight = {}  # by write: the last index, once it is durable
        self.effects = []
        self.await_leader()

    @property
    def last(self):
        return len(self.log) - 1

    # Effects

    def do(self, type, **details):
        self.effects.append({"type": type, **details})

    def send(self, dest, type, **details):
        """The message leaves once all that was written before is durable."""
        self.do("send", dest=dest, body={"type": type, "term": self.term, **details})

    def save_vote(self, term, voted_for):
        self.term, self.voted_for = term, voted_for
        self.writes += 1
        self.do("saveHardState", term=term, votedFor=voted_for)

    def write(self, after, entries):
        """Truncates the log to index `after`, then appends."""
        self.log[after + 1 :] = entries
        self.writes += 1
        self.in_flight[self.writes] = self.last
        self.do("appendEntries", after=after, entries=entries)

    def await_leader(self):
        low, high = self.election_us
        self.do("setTimer", timer="election", minUs=low, maxUs=high)

    # Elections (§5.2)

    def on_timer(self, src, body):
        if body["timer"] == "heartbeat":
            self.replicate()
            return
        self.role, self.leader, self.votes = "candidate", None, {self.id}
        self.save_vote(self.term + 1, self.id)
        self.await_leader()
        for node in self.others:
            self.send(node, "request_vote", last=self.last, last_term=self.log[-1]["term"])
        self.count_votes()

    def on_request_vote(self, src, body):
        is_complete = (body["last_term"], body["last"]) >= (self.log[-1]["term"], self.last)  # §5.4.1
        is_free = self.voted_for in (None, src) or MISTAKE == "votes-twice"
        granted = body["term"] == self.term and is_complete and is_free
        if granted:
            self.save_vote(self.term, src)
            self.await_leader()
        self.send(src, "vote", granted=granted)

    def on_vote(self, src, body):
        if self.role != "candidate" or body["term"] < self.term or not body["granted"]:
            return
        self.votes.add(src)
        self.count_votes()

    def count_votes(self):
        if len(self.votes) >= self.majority:
            self.role, self.leader = "leader", self.id
            if self.diagnostics:
                print(f"elected in term {self.term} by {sorted(self.votes)}", file=sys.stderr)
            self.next = {node: self.last + 1 for node in [self.id, *self.others]}
            self.match = {node: 0 for node in [self.id, *self.others]}
            self.in_flight = {}
            self.do("cancelTimer", timer="election")
            self.write(self.last, [{"term": self.term, "kind": "noop"}])  # §8
            self.replicate()

    def follow(self, term, leader):
        if term > self.term:
            self.save_vote(term, None)
        if self.role == "leader":
            self.do("cancelTimer", timer="heartbeat")
            self.await_leader()
        self.role, self.leader = "follower", leader

    # Replication (§5.3)

    def replicate(self):
        for node in self.others:
            self.send_entries(node)
        self.do("setTimer", timer="heartbeat", minUs=self.heartbeat_us, maxUs=self.heartbeat_us)

    def send_entries(self, node):
        previous = self.next[node] - 1
        known = {"previous": previous, "previous_term": self.log[previous]["term"]}
        self.send(node, "append", **known, entries=self.log[previous + 1 :], commit=self.commit_index)

    def on_append(self, src, body):
        previous, entries = body["previous"], body["entries"]
        if body["term"] < self.term:
            self.send(src, "appended", ok=False, index=0)
            return
        self.follow(body["term"], src)
        self.await_leader()
        if previous > self.last or self.log[previous]["term"] != body["previous_term"]:
            self.send(src, "appended", ok=False, index=min(previous - 1, self.last))
            return
        for index, entry in enumerate(entries, previous + 1):
            if index > self.last or self.log[index]["term"] != entry["term"]:
                self.write(index - 1, entries[index - previous - 1 :])
                break
        held = previous + len(entries)
        self.send(src, "appended", ok=True, index=held)
        self.commit(min(body["commit"], held))

    def on_appended(self, src, body):
        if self.role != "leader" or body["term"] < self.term:
            return
        if body["ok"]:
            self.holds(src, body["index"])
        elif self.match[src] <= body["index"] < self.next[src] - 1:
            self.next[src] = body["index"] + 1
            self.send_entries(src)

    def on_persisted(self, src, body):
        for write in [write for write in self.in_flight if write <= body["token"]]:
            last = self.in_flight.pop(write)
            if self.role == "leader":
                self.holds(self.id, last)

    def holds(self, node, index):
        """What a majority holds is committed, if it is of this term (§5.4.2)."""
        self.match[node] = max(self.match[node], index)
        self.next[node] = self.match[node] + 1
        held = sorted(self.match.values(), reverse=True)[self.majority - 1]
        if self.log[held]["term"] == self.term:
            self.commit(held)

    def commit(self, index):
        if index > self.commit_index:
            first, self.commit_index = self.commit_index + 1, index
            self.do("apply", first=first, entries=self.log[first : index + 1])

    def on_propose(self, src, body):
        if self.role != "leader":
            self.do("requestDropped", id=body["id"], leader=self.leader)
            return
        self.write(self.last, [{"term": self.term, "command": body["command"]}])
        self.do("proposalAccepted", id=body["id"], index=self.last, term=self.term)
        for node in self.others:
            self.send_entries(node)

    # The line protocol

    def handle(self, src, body):
        """Ignores the inputs for which this Raft has no method."""
        if body.get("term", 0) > self.term:
            self.follow(body["term"], None)
        getattr(self, "on_" + body["type"], lambda *_: None)(src, body)

    def answer(self):
        effects, self.effects = self.effects, []
        view = {"role": self.role, "term": self.term, "votedFor": self.voted_for, "leader": self.leader}
        view["commitIndex"] = self.commit_index
        if self.role == "leader":
            view["progress"] = {node: {"matchIndex": self.match[node], "nextIndex": self.next[node]} for node in self.match}
        if self.diagnostics:
            view["state"] = {"votes": sorted(self.votes), "writes": self.writes}
        return {"effects": effects, "view": view}


for line in sys.stdin:
    event = json.loads(line)
    if event["body"]["type"] == "init":
        raft = Raft(event["body"])
    else:
        raft.handle(event["src"], event["body"])
    print(json.dumps(raft.answer()), flush=True)
