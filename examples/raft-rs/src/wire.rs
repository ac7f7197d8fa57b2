//! Converts between the library's types and the JSON of the line protocol.
use protobuf::{Message as _, ProtobufEnum};
use raft::prelude::*;
use serde_json::{Value, json};

use crate::members;

/// 0 if the field is absent.
pub fn number(value: &Value) -> u64 {
    value.as_u64().unwrap_or(0)
}

/// Empty if the field is absent.
pub fn list(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}

/// 3 for `"n3"`, and the library's 0 for null.
pub fn id(name: &Value) -> u64 {
    name.as_str().map_or(0, |name| name[1..].parse().unwrap())
}

pub fn ids(names: &Value) -> Vec<u64> {
    list(names).iter().map(id).collect()
}

pub fn name(id: u64) -> Value {
    json!((id != 0).then(|| format!("n{id}")))
}

fn names(ids: &[u64]) -> Value {
    let mut sorted = ids.to_vec();
    sorted.sort_unstable();
    sorted.into_iter().map(name).collect()
}

/// Commands, snapshot data and the contexts of reads are JSON, which the library holds as text.
pub fn bytes(value: &Value) -> Vec<u8> {
    value.to_string().into_bytes()
}

pub fn parse(bytes: &[u8]) -> Value {
    serde_json::from_slice(bytes).unwrap()
}

pub fn configuration_json(state: &ConfState) -> Value {
    json!({
        "voters": names(&state.voters),
        "outgoing": names(&state.voters_outgoing),
        "learners": names(&state.learners),
    })
}

/// The membership change in an entry, if it is one.
pub fn change_in(entry: &Entry) -> Option<ConfChangeV2> {
    (entry.entry_type == EntryType::EntryConfChangeV2)
        .then(|| ConfChangeV2::parse_from_bytes(&entry.data).unwrap())
}

/// An entry without the `configuration` that the simulator needs for a stored or applied change.
pub fn entry_json(entry: &Entry) -> Value {
    if let Some(change) = change_in(entry) {
        let pair = |each: &ConfChangeSingle| json!([each.change_type.value(), each.node_id]);
        let context: Value = change.changes.iter().map(pair).collect();
        json!({ "term": entry.term, "kind": "config", "context": context })
    } else if entry.data.is_empty() {
        json!({ "term": entry.term, "kind": "noop" })
    } else {
        json!({ "term": entry.term, "command": parse(&entry.data) })
    }
}

/// The entries that follow the index `after`.
pub fn entries(values: &Value, after: u64) -> Vec<Entry> {
    list(values).iter().zip(after + 1..).map(|(value, index)| entry(value, index)).collect()
}

fn entry(value: &Value, index: u64) -> Entry {
    let mut entry = Entry { term: number(&value["term"]), index, ..Default::default() };
    if value["kind"] == "config" {
        let mut change = ConfChangeV2::default();
        for pair in list(&value["context"]) {
            let kind = ConfChangeType::from_i32(number(&pair[0]) as i32).unwrap();
            change.changes.push(members::single(kind, number(&pair[1])));
        }
        entry.entry_type = EntryType::EntryConfChangeV2;
        entry.data = change.write_to_bytes().unwrap().into();
    } else if value["kind"] != "noop" {
        entry.data = bytes(&value["command"]).into();
    }
    entry
}

pub fn snapshot_json(snapshot: &Snapshot) -> Value {
    let (meta, state) = (snapshot.get_metadata(), snapshot.get_metadata().get_conf_state());
    json!({
        "index": meta.index,
        "term": meta.term,
        "configuration": configuration_json(state),
        "context": { "learnersNext": names(&state.learners_next), "autoLeave": state.auto_leave },
        "data": parse(&snapshot.data),
    })
}

pub fn snapshot(value: &Value) -> Snapshot {
    let mut snapshot = Snapshot { data: bytes(&value["data"]).into(), ..Default::default() };
    let meta = snapshot.mut_metadata();
    (meta.index, meta.term) = (number(&value["index"]), number(&value["term"]));
    meta.set_conf_state(ConfState {
        voters: ids(&value["configuration"]["voters"]),
        voters_outgoing: ids(&value["configuration"]["outgoing"]),
        learners: ids(&value["configuration"]["learners"]),
        learners_next: ids(&value["context"]["learnersNext"]),
        auto_leave: value["context"]["autoLeave"] == true,
        ..Default::default()
    });
    snapshot
}

/// `from` is not always the sender: a forwarded request names the server that it is about.
pub fn message_json(message: &Message) -> Value {
    let mut value = json!({
        "type": format!("{:?}", message.msg_type),
        "from": name(message.from),
        "term": message.term,
    });
    for (field, number) in [
        ("index", message.index),
        ("logTerm", message.log_term),
        ("commit", message.commit),
        ("commitTerm", message.commit_term),
        ("rejectHint", message.reject_hint),
    ] {
        if number != 0 {
            value[field] = json!(number);
        }
    }
    if message.reject {
        value["reject"] = json!(true);
    }
    if !message.context.is_empty() {
        value["context"] = json!(String::from_utf8_lossy(&message.context));
    }
    if !message.entries.is_empty() {
        value["entries"] = message.entries.iter().map(entry_json).collect();
    }
    if message.has_snapshot() {
        value["snapshot"] = snapshot_json(message.get_snapshot());
    }
    value
}

pub fn message(value: &Value, to: u64) -> Message {
    let is_named = |kind: &&MessageType| value["type"] == format!("{kind:?}");
    let index = number(&value["index"]);
    Message {
        msg_type: *MessageType::values().iter().find(is_named).expect("an unknown input"),
        from: id(&value["from"]),
        to,
        term: number(&value["term"]),
        index,
        log_term: number(&value["logTerm"]),
        commit: number(&value["commit"]),
        commit_term: number(&value["commitTerm"]),
        reject_hint: number(&value["rejectHint"]),
        reject: value["reject"] == true,
        context: value["context"].as_str().unwrap_or("").to_owned().into(),
        entries: entries(&value["entries"], index).into(),
        snapshot: value.get("snapshot").map(snapshot).into(),
        ..Default::default()
    }
}
