//! Custom invariants.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::fmt::Display;
use std::time::Duration;

use serde_json::{json, Value};

use crate::frames::{Input, Item};
use crate::wire::{Channel, Member};
use crate::NodeId;

/// A type of event for [`crate::Env::report`].
#[derive(Clone, Debug, Default)]
pub struct EventType {
    /// The name in traces and in [`Event::name`].
    pub name: &'static str,
    /// The names of its integers.
    pub fields: &'static [&'static str],
    /// The event waits for the syncs that the node has requested, and a crash discards it.
    pub durable: bool,
}

/// An event that a node or the simulator reported.
#[derive(Clone, Debug)]
pub struct Event {
    /// The name of its type.
    pub name: String,
    /// The node that reported it.
    pub node: NodeId,
    /// Its integers, in the order of their declaration.
    pub fields: Vec<u64>,
    /// Its bytes.
    pub data: Vec<u8>,
    /// Of `data`, or of the command of a built-in event; 0 if there is none.
    pub digest: u64,
    /// True simulated time.
    pub time: Duration,
    id: u64,
}

/// When the requirements of an invariant must be true.
#[derive(Clone, Copy, Debug)]
pub enum InvariantKind {
    /// Every time.
    Always,
    /// In one call of [`Invariant::check`] after the heal.
    Eventually,
    /// At least once in a search.
    Sometimes,
}

/// A checker of your own. Each run creates one value with `default()`, which receives events from
/// all nodes and survives their crashes. It must not share data with a node.
#[allow(unused_variables)]
pub trait Invariant: Default + 'static {
    /// Lower-case letters, digits and hyphens.
    const NAME: &'static str;
    /// The property, in one sentence.
    const SUMMARY: &'static str;
    /// When the requirements must be true.
    const KIND: InvariantKind = InvariantKind::Always;
    /// The types to receive. The default is all of [`crate::Protocol::events`].
    const EVENTS: &'static [&'static str] = &[];
    /// One value covers all groups of the protocol.
    const ACROSS_GROUPS: bool = false;

    /// Handles an event.
    fn on_event(&mut self, monitor: &mut Monitor, event: &Event);

    /// For [`InvariantKind::Eventually`]: is called after the heal, until all its requirements are
    /// true. For the other kinds it is optional, and is called after each `on_event`.
    fn check(&mut self, monitor: &mut Monitor) {
        if matches!(Self::KIND, InvariantKind::Eventually) {
            unimplemented!("check")
        }
    }
}

/// An item of [`crate::Protocol::invariants`].
#[derive(Clone, Debug)]
pub struct InvariantDeclaration {
    name: &'static str,
    hello: Value,
    start: fn() -> Handler,
}

/// Delivers an event to an invariant. Without an event, it only calls `check`.
type Handler = Box<dyn FnMut(&mut Monitor, Option<&Event>)>;

/// Returns the declaration of `I`, for [`crate::Protocol::invariants`].
pub fn invariant<I: Invariant>() -> InvariantDeclaration {
    let kind = match I::KIND {
        InvariantKind::Always => "always",
        InvariantKind::Eventually => "eventually",
        InvariantKind::Sometimes => "sometimes",
    };
    InvariantDeclaration {
        name: I::NAME,
        hello: json!({
            "name": I::NAME, "summary": I::SUMMARY, "kind": kind, "events": I::EVENTS,
            "across_groups": I::ACROSS_GROUPS,
        }),
        start: || {
            let mut invariant = I::default();
            Box::new(move |monitor, event| {
                if let Some(event) = event {
                    invariant.on_event(monitor, event);
                    monitor.call.event = None;
                }
                if event.is_none() || !matches!(I::KIND, InvariantKind::Eventually) {
                    invariant.check(monitor);
                }
            })
        },
    }
}

thread_local! {
    /// For [`Monitor::inspect`]. As a field, it would remove `Send` and `Sync` from `Monitor`.
    static CHANNEL: RefCell<Option<Channel>> = RefCell::default();
}

/// An invariant's access to the run.
#[derive(Default)]
pub struct Monitor {
    /// The monitored nodes.
    pub members: Vec<NodeId>,
    /// The running nodes. For [`InvariantKind::Eventually`], `check` sees only healed ones.
    pub up: Vec<NodeId>,
    /// True simulated time.
    pub now: Duration,
    /// The options, as a JSON object. Times are in nanoseconds.
    pub options: Value,

    firsts: BTreeMap<Vec<u64>, Event>,
    call: Call,
}

/// One call of `on_event` or `check`.
#[derive(Default)]
struct Call {
    event: Option<Event>,
    passed: u64,
    failure: Option<Value>,
    linked: Vec<u64>,
    /// The number of links that apply to all requirements of the call.
    lasting: usize,
}

impl Monitor {
    /// Counts one check, and returns the condition. If that is false, `message` describes the
    /// violation. For [`InvariantKind::Sometimes`], one true condition is enough.
    pub fn require(&mut self, condition: bool, message: impl Display) -> bool {
        let call = &mut self.call;
        if condition {
            call.passed += 1;
        } else if call.failure.is_none() {
            let (text, list) = (message.to_string(), &call.linked);
            call.failure = Some(json!({"do": "assert", "ok": false, "text": text, "list": list}));
        }
        call.linked.truncate(call.lasting);
        condition
    }

    /// Adds an earlier event to the report of the next [`Monitor::require`].
    pub fn link(&mut self, event: &Event) {
        self.call.linked.push(event.id);
    }

    /// Returns the first event that had this key, and links it to a violation in this call of
    /// `on_event`. If there is none, it stores the current event.
    pub fn first(&mut self, key: &[u64]) -> Option<Event> {
        let current = self.call.event.as_ref();
        let current = current.expect("first() is allowed only in on_event()");
        let first = self.firsts.get(key).cloned();
        match &first {
            Some(event) => {
                self.link(event);
                self.call.lasting = self.call.linked.len();
            }
            None => {
                self.firsts.insert(key.to_vec(), current.clone());
            }
        }
        first
    }

    /// Returns the value of a node's inspector, or 0 if the node is not in `up`.
    pub fn inspect(&self, node: NodeId, name: &str) -> u64 {
        let channel = CHANNEL.with(|it| it.borrow().clone());
        let channel = channel.expect("only the thread that called serve() can inspect a node");
        let query = json!({"do": "get", "function": "inspect", "name": name, "fields": [node]});
        channel.query(query)["fields"][0].integer()
    }
}

impl EventType {
    pub(crate) fn encode(&self) -> Value {
        json!({"name": self.name, "fields": self.fields, "durable": self.durable})
    }
}

impl InvariantDeclaration {
    pub(crate) fn encode(&self) -> Value {
        self.hello.clone()
    }
}

/// The monitors of the current run, by the invariant's position and the group.
#[derive(Default)]
pub(crate) struct Monitors(BTreeMap<(usize, u64), (Monitor, Handler)>);

impl Monitors {
    pub fn dispatch(
        &mut self,
        declared: &[InvariantDeclaration],
        input: &mut Input,
        channel: &Channel,
    ) {
        let found = declared.iter().position(|it| it.name == input.name);
        let key = (found.expect("an undeclared invariant"), input.group);
        if input.json["start"] == true {
            CHANNEL.with(|it| it.replace(Some(channel.clone())));
            let monitor = Monitor {
                members: input.json["members"].list(Value::node),
                options: input.json["options"].clone(),
                ..Monitor::default()
            };
            self.0.insert(key, (monitor, (declared[key.0].start)()));
        }
        let (monitor, handler) = self.0.get_mut(&key).expect("a monitor was not started");
        monitor.up.clone_from(&input.up);
        monitor.now = Duration::from_nanos(input.now);
        let event = (input.kind == "monitor").then(|| Event {
            name: input.type_name.clone(),
            node: input.node,
            fields: std::mem::take(&mut input.fields),
            data: std::mem::take(&mut input.data),
            digest: input.digest,
            time: monitor.now,
            id: input.id,
        });
        monitor.call.event = event.clone();
        handler(monitor, event.as_ref());
        let call = std::mem::take(&mut monitor.call);
        let passed = Item::Integer(call.passed);
        channel.emit("assert", &[("ok", Item::Flag(true)), ("value", passed)]);
        if let Some(failure) = call.failure {
            channel.push(failure);
        }
    }
}
