//! An application around `RawNode`, with asynchronous writes.
use std::collections::VecDeque;

use raft::StateRole;
use raft::prelude::*;
use serde_json::{Map, Value, json};
use slog::{Discard, Logger, o};

use crate::logging::Lines;
use crate::store::Store;
use crate::workarounds::Workarounds;
use crate::{members, wire};

pub struct Server {
    node: RawNode<Store>,
    workarounds: Workarounds,
    others: Vec<u64>,
    lines: Lines,
    effects: Vec<Value>,
    /// The numbers of the last write, of the last durable one, and of the last one with a new term.
    written: u64,
    durable: u64,
    write_of_term: u64,
    /// The number of each Ready that is not durable yet, with that of its last write.
    readies: VecDeque<(u64, u64)>,
    /// The service's index, which the library may not know yet.
    applied: u64,
    election_timeout: usize,
    /// Makes the context of each read unique, also across restarts.
    read_serial: u64,
}

impl Server {
    pub fn start(id: u64, init: &Value, random: u64) -> Server {
        let (store, options) = (Store::load(init), &init["options"]);
        let config = Config {
            id,
            applied: store.base(),
            election_tick: wire::number(&init["electionTicks"]) as usize,
            heartbeat_tick: wire::number(&init["heartbeatTicks"]) as usize,
            max_inflight_msgs: wire::number(&init["maxInflight"]) as usize,
            max_size_per_msg: wire::number(&options["maxSizePerMsg"]),
            pre_vote: options["preVote"] == true,
            check_quorum: options["checkQuorum"] == true,
            ..Default::default()
        };
        let lines = Lines::default();
        let logger = match init["diagnostics"] == true {
            true => Logger::root(lines.clone(), o!()),
            false => Logger::root(Discard, o!()),
        };
        Server {
            node: RawNode::new(&config, store, &logger).unwrap(),
            workarounds: Workarounds::new(options["workarounds"] == true),
            others: wire::ids(&init["node_ids"]).into_iter().filter(|&each| each != id).collect(),
            lines,
            effects: Vec::new(),
            written: 0,
            durable: 0,
            write_of_term: 0,
            readies: VecDeque::new(),
            applied: config.applied,
            election_timeout: config.election_tick,
            read_serial: random << 20,
        }
    }

    pub fn handle(&mut self, body: &Value, random: u64) {
        match body["type"].as_str().unwrap() {
            "init" => {}
            "timer" => self.tick(random),
            "persisted" => self.durable = wire::number(&body["token"]),
            "applied" => self.applied = wire::number(&body["index"]),
            "snapshot" => self.compact(wire::number(&body["index"]), &body["data"]),
            "propose" | "reconfigure" => self.propose(body),
            "transfer" => self.node.transfer_leader(wire::id(&body["to"])),
            "read" => {
                self.read_serial += 1;
                self.node.read_index(wire::bytes(&json!([body["id"], self.read_serial])));
            }
            _ => {
                let message = wire::message(body, self.node.raft.id);
                if !self.workarounds.drops(&self.node.raft, &message) {
                    // The library refuses a response from a server that is no longer a member.
                    let _ = self.node.step(message);
                }
            }
        }
        self.report_progress();
        while self.node.has_ready() {
            self.handle_ready();
            self.report_progress();
        }
    }

    fn tick(&mut self, random: u64) {
        let raft = &mut self.node.raft;
        if raft.state != StateRole::Leader && self.workarounds.forbids_campaign(raft) {
            return;
        }
        // The library's own timeout comes from the system's randomness, so replace it each time.
        if raft.election_elapsed == 0 {
            let shortest = raft.election_timeout();
            self.election_timeout = shortest + random as usize % shortest;
        }
        raft.set_randomized_election_timeout(self.election_timeout);
        self.node.tick();
    }

    fn propose(&mut self, request: &Value) {
        let is_accepted = self.node.raft.state == StateRole::Leader
            && match request.get("command") {
                Some(command) => self.node.propose(vec![], wire::bytes(command)).is_ok(),
                None => self.propose_members(request),
            };
        let (raft, id) = (&self.node.raft, &request["id"]);
        let (index, leader) = (raft.raft_log.last_index(), wire::name(raft.leader_id));
        self.effects.push(match is_accepted {
            true => {
                json!({ "type": "proposalAccepted", "id": id, "index": index, "term": raft.term })
            }
            false => json!({ "type": "requestDropped", "id": id, "leader": leader }),
        });
    }

    fn propose_members(&mut self, request: &Value) -> bool {
        let (voters, learners) = (wire::ids(&request["voters"]), wire::ids(&request["learners"]));
        let state = self.node.raft.prs().conf().to_conf_state();
        // The library would turn a change that it cannot make now into an empty entry, and succeed.
        let is_busy = self.node.raft.has_pending_conf() || !state.voters_outgoing.is_empty();
        if is_busy || voters.is_empty() {
            return false;
        }
        let change = members::change_to(&state, &voters, &learners);
        self.node.propose_conf_change(vec![], change).is_ok()
    }

    fn compact(&mut self, index: u64, data: &Value) {
        if index > self.node.store().base() && index <= self.node.raft.raft_log.applied {
            self.node.mut_store().compact(index, data);
            self.save_snapshot();
        }
    }

    /// Tells the library what the disk and the service have finished.
    fn report_progress(&mut self) {
        while let Some(&(number, _)) = self.readies.front().filter(|each| each.1 <= self.durable) {
            self.node.on_persist_ready(number);
            self.readies.pop_front();
        }
        // The service may install a snapshot before it is durable, but the library must not hear that.
        let log = &self.node.raft.raft_log;
        if self.applied > log.applied && self.applied <= log.persisted {
            self.node.advance_apply_to(self.applied);
        }
    }

    fn handle_ready(&mut self) {
        let mut ready = self.node.ready();
        self.persist(&ready);
        let early = self.workarounds.write_before_leading(self.write_of_term);
        let mut sends: Vec<_> =
            ready.take_messages().into_iter().map(|each| (each, early)).collect();
        sends.extend(ready.take_persisted_messages().into_iter().map(|each| (each, self.written)));
        for read in ready.read_states() {
            let id = &wire::parse(&read.request_ctx)[0];
            self.effects.push(json!({ "type": "readReady", "id": id, "index": read.index }));
        }
        let committed = ready.take_committed_entries();
        self.readies.push_back((ready.number(), self.written));
        // Nothing may change the node between `ready` and this call.
        self.node.advance_append_async(ready);
        for (message, requires) in sends {
            self.send(&message, requires);
        }
        self.apply(&committed);
    }

    /// A crash may keep any prefix of these writes. The commit index therefore follows the entries that
    /// it covers, and precedes the others, which may hold the next membership change.
    fn persist(&mut self, ready: &Ready) {
        let state = self.node.raft.hard_state();
        self.save_hard_state(HardState {
            commit: self.node.store().hard_state.commit,
            ..state.clone()
        });
        if !ready.snapshot().is_empty() {
            let store = self.node.mut_store();
            store.snapshot = ready.snapshot().clone();
            store.entries.clear();
            let snapshot = self.save_snapshot();
            self.effects.push(json!({ "type": "applySnapshot", "snapshot": snapshot }));
        }
        let covered = ready.entries().partition_point(|entry| entry.index <= state.commit);
        self.append(&ready.entries()[..covered]);
        self.save_hard_state(state);
        self.append(&ready.entries()[covered..]);
    }

    fn write(&mut self, effect: Value) {
        self.written += 1;
        self.effects.push(effect);
    }

    fn save_hard_state(&mut self, state: HardState) {
        let old = std::mem::replace(&mut self.node.mut_store().hard_state, state.clone());
        if state != old {
            self.write(json!({
                "type": "saveHardState",
                "term": state.term,
                "votedFor": wire::name(state.vote),
                "commitIndex": state.commit,
            }));
        }
        if state.term != old.term {
            self.write_of_term = self.written;
        }
    }

    fn save_snapshot(&mut self) -> Value {
        let snapshot = wire::snapshot_json(&self.node.store().snapshot);
        self.write(json!({ "type": "saveSnapshot", "snapshot": snapshot }));
        snapshot
    }

    fn append(&mut self, entries: &[Entry]) {
        let Some(first) = entries.first() else { return };
        self.node.mut_store().append(entries);
        let entries = self.node.store().entries_json(entries);
        self.write(
            json!({ "type": "appendEntries", "after": first.index - 1, "entries": entries }),
        );
    }

    fn send(&mut self, message: &Message, requires: u64) {
        let (dest, body) = (wire::name(message.to), wire::message_json(message));
        self.effects
            .push(json!({ "type": "send", "dest": dest, "body": body, "requires": requires }));
        // The library waits for this report. If the snapshot is lost, its next probe is rejected.
        if message.has_snapshot() {
            self.node.report_snapshot(message.to, SnapshotStatus::Finish);
        }
    }

    fn apply(&mut self, committed: &[Entry]) {
        let Some(first) = committed.first() else { return };
        let entries = self.node.store().entries_json(committed);
        self.effects.push(json!({ "type": "apply", "first": first.index, "entries": entries }));
        for change in committed.iter().filter_map(wire::change_in) {
            self.node.apply_conf_change(&change).unwrap();
            self.workarounds.after_change(&mut self.node.raft);
        }
    }

    /// The effects of the last input, and the view after it.
    pub fn reply(&mut self) -> Value {
        let log = |text| json!({ "type": "log", "text": text });
        let mut effects: Vec<Value> = self.lines.take().into_iter().map(log).collect();
        effects.append(&mut self.effects);
        if self.node.store().wants_snapshot.take() {
            effects.push(json!({ "type": "requestSnapshot" }));
        }
        let raft = &self.node.raft;
        let mut view = json!({
            "role": match raft.state {
                StateRole::Follower | StateRole::PreCandidate => "follower",
                StateRole::Candidate => "candidate",
                StateRole::Leader => "leader",
            },
            "preCandidate": raft.state == StateRole::PreCandidate,
            "term": raft.term,
            "votedFor": wire::name(raft.vote),
            "leader": wire::name(raft.leader_id),
            "commitIndex": raft.raft_log.committed,
            "configuration": wire::configuration_json(&raft.prs().conf().to_conf_state()),
        });
        if raft.state == StateRole::Leader {
            let indices =
                |of: &Progress| json!({ "matchIndex": of.matched, "nextIndex": of.next_idx });
            let member = |&id: &u64| (format!("n{id}"), json!(raft.prs().get(id).map(indices)));
            view["progress"] = self.others.iter().map(member).collect::<Map<_, _>>().into();
        }
        json!({ "effects": effects, "view": view })
    }
}
