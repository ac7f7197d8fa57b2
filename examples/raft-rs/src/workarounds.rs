//! What an application must add to avoid the defects of raft-rs 0.7.0 that README.md lists.
use std::collections::HashSet;

use raft::prelude::*;
use raft::{INVALID_ID, StateRole};

use crate::store::Store;

pub struct Workarounds {
    is_on: bool,
    /// The contexts of the forwarded reads that this server has seen.
    reads: HashSet<Vec<u8>>,
}

impl Workarounds {
    pub fn new(is_on: bool) -> Workarounds {
        Workarounds { is_on, reads: HashSet::new() }
    }

    /// A campaign reads the entries that are not applied, and panics if a snapshot has replaced them.
    pub fn forbids_campaign(&self, raft: &Raft<Store>) -> bool {
        self.is_on && raft.raft_log.applied < raft.store().base()
    }

    pub fn drops(&mut self, raft: &Raft<Store>, message: &Message) -> bool {
        match message.msg_type {
            MessageType::MsgTimeoutNow => self.forbids_campaign(raft),
            // Late answers to the heartbeats of the first copy would confirm newer reads.
            MessageType::MsgReadIndex => {
                self.is_on && !self.reads.insert(message.entries[0].data.to_vec())
            }
            _ => false,
        }
    }

    /// The write that a leader's messages wait for. A sole voter leads before its term is stored.
    pub fn write_before_leading(&self, write_of_term: u64) -> u64 {
        if self.is_on { write_of_term } else { 0 }
    }

    /// The library lets a leader go on that is no longer a voter.
    pub fn after_change(&self, raft: &mut Raft<Store>) {
        if self.is_on && raft.state == StateRole::Leader && !raft.promotable() {
            raft.become_follower(raft.term, INVALID_ID);
        }
    }
}
