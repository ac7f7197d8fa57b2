//! The library's storage: a copy in memory of everything that has been sent to the disk.
use std::cell::Cell;

use raft::prelude::*;
use raft::{Error, GetEntriesContext, Result, StorageError};
use serde_json::{Value, json};

use crate::{members, wire};

pub struct Store {
    pub hard_state: HardState,
    /// Until there is a real one, this has index 0 and the first configuration.
    pub snapshot: Snapshot,
    /// The entries after the snapshot.
    pub entries: Vec<Entry>,
    /// Set when the library needs a newer snapshot, which only the service can take.
    pub wants_snapshot: Cell<bool>,
}

impl Store {
    pub fn load(init: &Value) -> Store {
        let durable = &init["durable"];
        let snapshot = match &durable["snapshot"] {
            Value::Null => wire::snapshot(&json!({ "configuration": init })),
            stored => wire::snapshot(stored),
        };
        let base = snapshot.get_metadata().index;
        let hard_state = HardState {
            term: wire::number(&durable["term"]),
            vote: wire::id(&durable["votedFor"]),
            // A crash may keep a snapshot, and lose the commit index that was written after it.
            commit: wire::number(&durable["commitIndex"]).max(base),
            ..Default::default()
        };
        let entries = wire::entries(&durable["entries"], base);
        Store { hard_state, snapshot, entries, wants_snapshot: Cell::new(false) }
    }

    /// The index of the snapshot.
    pub fn base(&self) -> u64 {
        self.snapshot.get_metadata().index
    }

    fn count_up_to(&self, index: u64) -> usize {
        (index - self.base()) as usize
    }

    /// Replaces the log from the first of `entries` on.
    pub fn append(&mut self, entries: &[Entry]) {
        self.entries.truncate(self.count_up_to(entries[0].index - 1));
        self.entries.extend_from_slice(entries);
    }

    /// Replaces the entries up to `index` by a snapshot with the service's `data`.
    pub fn compact(&mut self, index: u64, data: &Value) {
        let (term, state) = (self.term(index).unwrap(), self.configuration_at(index));
        self.entries.drain(..self.count_up_to(index));
        self.snapshot.data = wire::bytes(data).into();
        let meta = self.snapshot.mut_metadata();
        (meta.index, meta.term) = (index, term);
        meta.set_conf_state(state);
    }

    fn configuration_at(&self, index: u64) -> ConfState {
        let mut state = self.snapshot.get_metadata().get_conf_state().clone();
        for change in self.entries[..self.count_up_to(index)].iter().filter_map(wire::change_in) {
            members::apply(&mut state, &change);
        }
        state
    }

    /// Entries of this log as the simulator takes them.
    pub fn entries_json(&self, entries: &[Entry]) -> Value {
        let complete = |entry: &Entry| {
            let mut value = wire::entry_json(entry);
            if value["kind"] == "config" {
                let state = self.configuration_at(entry.index);
                value["configuration"] = wire::configuration_json(&state);
            }
            value
        };
        entries.iter().map(complete).collect()
    }
}

impl Storage for Store {
    fn initial_state(&self) -> Result<RaftState> {
        Ok(RaftState::new(self.hard_state.clone(), self.configuration_at(self.base())))
    }

    fn entries(
        &self,
        low: u64,
        high: u64,
        max_size: impl Into<Option<u64>>,
        _: GetEntriesContext,
    ) -> Result<Vec<Entry>> {
        if low <= self.base() {
            return Err(Error::Store(StorageError::Compacted));
        }
        let range = self.count_up_to(low - 1)..self.count_up_to(high - 1);
        let mut entries = self.entries[range].to_vec();
        raft::util::limit_size(&mut entries, max_size.into());
        Ok(entries)
    }

    fn term(&self, index: u64) -> Result<u64> {
        match index.checked_sub(self.base()) {
            None => Err(Error::Store(StorageError::Compacted)),
            Some(0) => Ok(self.snapshot.get_metadata().term),
            Some(count) => match self.entries.get(count as usize - 1) {
                Some(entry) => Ok(entry.term),
                None => Err(Error::Store(StorageError::Unavailable)),
            },
        }
    }

    fn first_index(&self) -> Result<u64> {
        Ok(self.base() + 1)
    }

    fn last_index(&self) -> Result<u64> {
        Ok(self.base() + self.entries.len() as u64)
    }

    fn snapshot(&self, _: u64, to: u64) -> Result<Snapshot> {
        // A server refuses a snapshot that is older than its own addition.
        if members::contains(self.snapshot.get_metadata().get_conf_state(), to) {
            return Ok(self.snapshot.clone());
        }
        self.wants_snapshot.set(true);
        Err(Error::Store(StorageError::SnapshotTemporarilyUnavailable))
    }
}
