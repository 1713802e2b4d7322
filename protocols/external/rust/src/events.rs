//! The contents of events.

use std::collections::BTreeMap;
use std::mem::take;

use serde_json::Value;

use crate::frames::Input;
use crate::wire::Member;
use crate::NodeId;

/// The reason for a boot, and the contents of the disk.
#[derive(Clone, Debug)]
pub struct Boot {
    /// `first`, `restart` or `wiped`.
    pub reason: String,
    /// The intact cells.
    pub cells: BTreeMap<u64, Vec<u8>>,
    /// The keys of the corrupt cells.
    pub corrupt_cells: Vec<u64>,
    /// The index of `log[0]`, or of the next entry if the log is empty.
    pub log_first: u64,
    /// The log entries, in order.
    pub log: Vec<Entry>,
    /// The snapshot, if there is one.
    pub snapshot: Option<Snapshot>,
}

/// A log entry on the disk.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Entry {
    /// The position in the log, from 1.
    pub index: u64,
    /// Two entries with the same index and term must be equal.
    pub term: u64,
    /// A number for the protocol's own use.
    pub tag: u32,
    /// Usually a request's `data`.
    pub data: Vec<u8>,
    /// If set, only `index` is valid.
    pub corrupt: bool,
}

/// The snapshot on the disk.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Snapshot {
    /// The last log index that the snapshot includes.
    pub index: u64,
    /// Usually the result of [`crate::Env::image`].
    pub data: Vec<u8>,
    /// The protocol's own metadata.
    pub header: Vec<u8>,
    /// If set, no other field is valid.
    pub corrupt: bool,
}

/// A message from a node.
#[derive(Clone, Debug)]
pub struct Message {
    /// The sender.
    pub from: NodeId,
    /// The name of the message type.
    pub name: String,
    /// One integer for each declared field.
    pub fields: Vec<u64>,
    /// The payload.
    pub data: Vec<u8>,
}

/// A client's request.
#[derive(Clone, Debug)]
pub struct Request {
    /// Identifies the request in the response.
    pub id: u64,
    /// The command changes nothing.
    pub read: bool,
    /// The command for Ordeal's state machine.
    pub data: Vec<u8>,
    /// With sequential consistency, the index that a node must apply before a local read.
    pub seen_index: u64,
    /// Present if the protocol has a `state_machine` of its own.
    pub operation: Option<Operation>,
}

/// An operation on the state machine `register` or `kv`.
#[derive(Clone, Debug)]
pub struct Operation {
    /// For example `read` or `cas`.
    pub name: String,
    /// The key to read or write.
    pub key: u64,
    /// The value to write.
    pub value: u64,
    /// The condition of `cas` on a `register`.
    pub expected: u64,
    /// The condition of `cas` on a `kv`.
    pub expected_list: Vec<u64>,
}

/// Another group's response to the function `ask`.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Reply {
    /// The sender.
    pub from: NodeId,
    /// The result of `ask`.
    pub id: u64,
    /// `reply`, `redirect`, `refuse`, `abandon` or `notify`.
    pub kind: String,
    /// The target of a redirect.
    pub to: NodeId,
    /// The bytes of a reply or notification.
    pub data: Vec<u8>,
}

/// Returns the ID of the request whose `data` is `command`, or `None` for a no-op.
pub fn request_id(command: &[u8]) -> Option<u64> {
    Some(u64::from_le_bytes(command.get(..8)?.try_into().ok()?))
}

impl Boot {
    pub(crate) fn parse(event: &Value) -> Self {
        let cells = event["cells"].as_array().into_iter().flatten();
        let (corrupt, intact): (Vec<_>, Vec<_>) = cells.partition(|cell| cell["corrupt"] == true);
        Self {
            reason: event["reason"].text().to_owned(),
            cells: intact
                .iter()
                .map(|cell| (cell["key"].integer(), cell["data"].bytes()))
                .collect(),
            corrupt_cells: corrupt.iter().map(|cell| cell["key"].integer()).collect(),
            log_first: event["log_first"].integer(),
            log: event["log"].list(|entry| Entry {
                index: entry["index"].integer(),
                term: entry["term"].integer(),
                tag: entry["tag"].integer() as u32,
                data: entry["data"].bytes(),
                corrupt: entry["corrupt"] == true,
            }),
            snapshot: event.get("snapshot").map(|snapshot| Snapshot {
                index: snapshot["index"].integer(),
                data: snapshot["data"].bytes(),
                header: snapshot["header"].bytes(),
                corrupt: snapshot["corrupt"] == true,
            }),
        }
    }
}

impl Message {
    pub(crate) fn parse(event: &mut Input) -> Self {
        Self {
            from: event.from,
            name: event.type_name.clone(),
            fields: take(&mut event.fields),
            data: take(&mut event.data),
        }
    }
}

impl Reply {
    pub(crate) fn parse(event: &Value) -> Self {
        Self {
            from: event["from"].node(),
            id: event["id"].integer(),
            kind: event["type"].text().to_owned(),
            to: event["to"].node(),
            data: event["data"].bytes(),
        }
    }
}

impl Request {
    pub(crate) fn parse(event: &mut Input) -> Self {
        Self {
            id: event.id,
            read: event.read,
            data: take(&mut event.data),
            seen_index: event.json["seen_index"].integer(),
            operation: event.json.get("op").map(|name| Operation {
                name: name.text().to_owned(),
                key: event.key,
                value: event.json["value"].integer(),
                expected: event.json["expected"].integer(),
                expected_list: event.json["expected_list"].list(Value::integer),
            }),
        }
    }
}
