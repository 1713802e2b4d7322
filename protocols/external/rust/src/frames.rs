//! The section "Binary frames" of `protocols/external/frames.md`, and the same members as JSON.

use std::io::Write;

use serde_json::{json, Value};

use crate::wire::{encode, Member};
use crate::NodeId;

/// The value of an effect's member.
#[derive(Clone, Copy)]
pub(crate) enum Item<'a> {
    Integer(u64),
    Flag(bool),
    Name(&'a str),
    Bytes(&'a [u8]),
    List(&'a [u64]),
}

impl Item<'_> {
    /// Appends a binary member. Once it is inlined, most sizes are constants.
    #[inline(always)]
    pub fn write_binary(self, name: &str, out: &mut Vec<u8>) {
        let (kind, size) = match self {
            Self::Integer(_) => (1, 8),
            Self::Flag(_) => (4, 8),
            Self::Name(text) => (5, text.len()),
            Self::Bytes(data) => (6, data.len()),
            Self::List(values) => (7, 8 * values.len()),
        };
        out.extend_from_slice(&[kind, name.len() as u8 + 1]);
        out.extend_from_slice(&(size as u32).to_le_bytes());
        out.extend_from_slice(name.as_bytes());
        out.push(0);
        match self {
            Self::Integer(value) => out.extend_from_slice(&value.to_le_bytes()),
            Self::Flag(value) => out.extend_from_slice(&u64::from(value).to_le_bytes()),
            Self::Name(text) => out.extend_from_slice(text.as_bytes()),
            Self::Bytes(data) => out.extend_from_slice(data),
            Self::List(values) => {
                for value in values {
                    out.extend_from_slice(&value.to_le_bytes());
                }
            }
        }
        out.push(0);
    }

    /// Appends a member of a JSON object.
    pub fn write_json(self, name: &str, out: &mut Vec<u8>) {
        let value = match self {
            Self::Integer(value) => json!(value),
            Self::Flag(value) => json!(value),
            Self::Name(text) => json!(text),
            Self::Bytes(data) => json!(encode(data)),
            Self::List(values) => json!(values),
        };
        write!(out, "\"{name}\":{value}").expect("a vector accepts all bytes");
    }
}

/// An event. Its frequent members are fields, which are zero or empty if the event lacks them.
#[derive(Default)]
pub(crate) struct Input {
    /// The member `event`.
    pub kind: String,
    pub node: NodeId,
    pub from: NodeId,
    pub read: bool,
    pub group: u64,
    pub now: u64,
    pub wall: i64,
    pub key: u64,
    pub id: u64,
    pub digest: u64,
    pub up: Vec<NodeId>,
    pub fields: Vec<u64>,
    pub name: String,
    /// The member `type`.
    pub type_name: String,
    pub data: Vec<u8>,
    /// The other members. For a kind that frames do not number, it has all members.
    pub json: Value,
}

fn parse(text: &[u8]) -> Value {
    serde_json::from_slice(text).expect("an event is not JSON")
}

fn word(bytes: &[u8]) -> u64 {
    u64::from_le_bytes(bytes[..8].try_into().expect("the slice has 8 bytes"))
}

fn assign(target: &mut String, name: &[u8]) {
    if target.as_bytes() != name {
        target.clear();
        target.push_str(std::str::from_utf8(name).expect("a name is not UTF-8"));
    }
}

impl Input {
    /// Replaces the event with that of a JSON object.
    pub fn read_json(&mut self, text: &[u8]) {
        let json = parse(text);
        *self = Self {
            kind: json["event"].text().to_owned(),
            node: json["node"].node(),
            from: json["from"].node(),
            read: json["read"] == true,
            group: json["group"].integer(),
            now: json["now"].integer(),
            wall: json["wall"].as_i64().unwrap_or_default(),
            key: json["key"].integer(),
            id: json["id"].integer(),
            digest: json["digest"].integer(),
            up: json["up"].list(Value::node),
            fields: json["fields"].list(Value::integer),
            name: json["name"].text().to_owned(),
            type_name: json["type"].text().to_owned(),
            data: json["data"].bytes(),
            json,
        };
    }

    /// Replaces the event with that of a frame.
    pub fn read_frame(&mut self, frame: &[u8]) {
        const KINDS: [&str; 6] = ["", "message", "timer", "durable", "request", "monitor"];
        let (head, rest) = frame.split_at(64);
        if head[0] == 0 {
            return self.read_json(rest);
        }
        let slot = |i: usize| word(&head[8 * i..]);
        let (fields, rest) = rest.split_at(8 * usize::from(head[5]));
        let (name, rest) = rest.split_at(head[6].into());
        let (type_name, rest) = rest.split_at(head[7].into());
        let (data, rest) = rest.split_at(slot(7) as usize);

        KINDS[usize::from(head[0])].clone_into(&mut self.kind);
        (self.node, self.from) = (head[1].into(), head[2].into());
        (self.read, self.group) = (head[3] != 0, head[4].into());
        (self.now, self.wall) = (slot(1), slot(2) as i64);
        (self.key, self.id, self.digest) = (slot(3), slot(4), slot(5));
        let mut up = slot(6);
        self.up.clear();
        while up != 0 {
            self.up.push(up.trailing_zeros() as NodeId);
            up &= up - 1;
        }
        self.fields = fields.chunks_exact(8).map(word).collect();
        assign(&mut self.name, name);
        assign(&mut self.type_name, type_name);
        self.data = data.to_vec();
        self.json = match rest {
            [] => Value::Null,
            text => parse(text),
        };
    }
}
