//! A node's access to the simulator.

use std::collections::VecDeque;
use std::ops::RangeInclusive;
use std::rc::Rc;
use std::time::Duration;

use serde_json::{json, Value};

use crate::declarations::Declarations;
use crate::frames::Input;
use crate::frames::Item::{Bytes, Flag, Integer, List, Name};
use crate::protocol::nanoseconds;
use crate::wire::{encode, Channel, Member};
use crate::{Entry, NodeId, Request, Snapshot};

/// A node's access to the simulator. The methods record effects, which Ordeal performs in order
/// after the handler returns.
pub struct Env {
    /// This node.
    pub id: NodeId,
    /// All nodes of the group.
    pub members: Vec<NodeId>,
    /// The initial voters.
    pub voters: Vec<NodeId>,
    /// The seed for the node's random generator. Use no other source of randomness.
    pub seed: u64,
    /// The monotonic clock.
    pub now: Duration,
    /// The wall clock in nanoseconds. Faults can step it.
    pub wall: i64,

    channel: Channel,
    declared: Rc<Declarations>,
    options: Value,
    bugs: Vec<String>,
    enabled_points: Vec<String>,
    syncs: VecDeque<u64>,
    atomic_depth: u32,
    /// The next write is atomic with the previous one.
    joined: bool,
}

/// The result of an operation on a state machine of your own.
#[derive(Clone, Copy, Debug)]
pub enum Response<'a> {
    /// Whether a write took effect.
    Ok(bool),
    /// The result of `read` on a `register`.
    Value(u64),
    /// The result of `get` on a `kv`.
    List(&'a [u64]),
}

/// The panic payload with which [`Env::exit`] leaves a handler.
pub(crate) struct Exited;

/// Returns the bit set of the nodes, for use as a field.
pub fn set(nodes: &[NodeId]) -> u64 {
    nodes.iter().fold(0, |set, node| set | 1 << node)
}

/// The configuration. An `option_` method panics if the option is undeclared or has another type.
impl Env {
    /// Returns the members except this node.
    pub fn peers(&self) -> Vec<NodeId> {
        let members = self.members.iter().copied();
        members.filter(|&member| member != self.id).collect()
    }

    /// Returns whether the planted bug is enabled.
    pub fn bug(&self, name: &str) -> bool {
        self.bugs.iter().any(|bug| bug == name)
    }

    /// Returns the value of a flag.
    pub fn option_flag(&self, name: &str) -> bool {
        self.option(name, Value::as_bool)
    }

    /// Returns the value of a count.
    pub fn option_count(&self, name: &str) -> u64 {
        self.option(name, Value::as_u64)
    }

    /// Returns the value of a duration.
    pub fn option_duration(&self, name: &str) -> Duration {
        Duration::from_nanos(self.option_count(name))
    }

    /// Returns the value of a range.
    pub fn option_range(&self, name: &str) -> RangeInclusive<Duration> {
        let bound = |i: usize| Duration::from_nanos(self.option(name, |range| range[i].as_u64()));
        bound(0)..=bound(1)
    }

    /// Returns the value of a choice.
    pub fn option_choice(&self, name: &str) -> &str {
        self.option(name, Value::as_str)
    }
}

/// The network and timers.
impl Env {
    /// Sends a message at once, even if earlier writes are not durable.
    #[track_caller]
    pub fn send(&mut self, to: NodeId, name: &str, fields: &[u64], data: &[u8]) {
        self.declared.messages.require(name, fields.len());
        let members = [
            ("to", Integer(to as u64)),
            ("type", Name(name)),
            ("fields", List(fields)),
            ("data", Bytes(data)),
        ];
        self.channel.emit("send", &members);
    }

    /// Sets a timer that expires once, or moves the timer with the same name and key.
    #[track_caller]
    pub fn set_timer(&mut self, name: &str, key: u64, after: Duration) {
        self.set_timer_between(name, key, after..=after);
    }

    /// Sets a timer with a delay that Ordeal samples from the range.
    #[track_caller]
    pub fn set_timer_between(&mut self, name: &str, key: u64, delay: RangeInclusive<Duration>) {
        self.declared.timers.require(name, 0);
        let members = [
            ("name", Name(name)),
            ("key", Integer(key)),
            ("after", Integer(nanoseconds(*delay.start()))),
            ("latest", Integer(nanoseconds(*delay.end()))),
        ];
        self.channel.emit("timer", &members);
    }

    /// Cancels a timer if it is set.
    #[track_caller]
    pub fn cancel_timer(&mut self, name: &str, key: u64) {
        self.declared.timers.require(name, 0);
        let members = [("name", Name(name)), ("key", Integer(key))];
        self.channel.emit("cancel", &members);
    }
}

/// The disk. A crash can lose any write that has not been synced.
impl Env {
    /// Writes a log entry, after removing any entries from its index on.
    pub fn append(&mut self, entry: &Entry) {
        let members = [
            ("index", Integer(entry.index)),
            ("term", Integer(entry.term)),
            ("tag", Integer(entry.tag.into())),
            ("data", Bytes(&entry.data)),
            ("joined", Flag(self.begin_write())),
        ];
        self.channel.emit("append", &members);
    }

    /// Removes the log entries from `index` on.
    pub fn truncate(&mut self, index: u64) {
        self.write(json!({"do": "truncate", "index": index}));
    }

    /// Removes the log entries up to and including `index`.
    pub fn discard(&mut self, index: u64) {
        self.write(json!({"do": "discard", "index": index}));
    }

    /// Replaces a cell atomically.
    pub fn put(&mut self, key: u64, data: &[u8]) {
        let members = [
            ("key", Integer(key)),
            ("data", Bytes(data)),
            ("joined", Flag(self.begin_write())),
        ];
        self.channel.emit("put", &members);
    }

    /// Removes the cells whose keys are in the range.
    pub fn drop_cells(&mut self, keys: RangeInclusive<u64>) {
        self.write(json!({"do": "drop", "key": keys.start(), "last": keys.end()}));
    }

    /// Replaces the snapshot atomically.
    pub fn save_snapshot(&mut self, snapshot: &Snapshot) {
        self.write(json!({
            "do": "snapshot", "index": snapshot.index,
            "data": encode(&snapshot.data), "header": encode(&snapshot.header),
        }));
    }

    /// Calls `writes`. A crash keeps all of its writes, or none of them.
    pub fn atomic(&mut self, writes: impl FnOnce(&mut Self)) {
        self.atomic_depth += 1;
        writes(self);
        self.atomic_depth -= 1;
        self.joined &= self.atomic_depth > 0;
    }

    /// Starts an fsync. After all writes so far are durable, [`crate::Node::on_durable`] gets
    /// `token`, which can be any number.
    pub fn sync(&mut self, token: u64) {
        self.syncs.push_back(token);
        self.channel.emit("sync", &[]);
    }

    /// Performs a blocking fsync: later effects happen after all writes so far are durable.
    pub fn barrier(&mut self) {
        self.channel.emit("barrier", &[]);
    }
}

/// Clients and Ordeal's state machine.
impl Env {
    /// Applies a request's data, or a no-op if `command` is empty. Sends the result to the client
    /// of the request `respond_to`.
    pub fn apply(&mut self, index: u64, command: &[u8], respond_to: Option<u64>) {
        let members = [
            ("index", Integer(index)),
            ("data", Bytes(command)),
            ("id", Integer(respond_to.unwrap_or(0))),
        ];
        self.channel.emit("apply", &members);
    }

    /// Responds to a read from the current state of the state machine.
    pub fn query(&mut self, request: &Request) {
        let members = [("id", Integer(request.id)), ("data", Bytes(&request.data))];
        self.channel.emit("query", &members);
    }

    /// Returns the state of the state machine, for a snapshot.
    pub fn image(&mut self) -> Vec<u8> {
        self.channel.query(json!({"do": "image"}))["data"].bytes()
    }

    /// Replaces the state of the state machine with an image that was taken at `index`.
    pub fn restore(&mut self, index: u64, image: &[u8]) {
        self.push(json!({"do": "restore", "index": index, "data": encode(image)}));
    }

    /// Responds to a request, if the protocol has a `state_machine` of its own.
    pub fn reply(&mut self, id: u64, response: Response) {
        self.push(match response {
            Response::Ok(ok) => json!({"do": "reply", "id": id, "ok": ok}),
            Response::Value(value) => json!({"do": "reply", "id": id, "value": value}),
            Response::List(list) => json!({"do": "reply", "id": id, "list": list}),
        });
    }

    /// Sends the client to another node. If that is this node, the client tries again later.
    pub fn redirect(&mut self, id: u64, to: NodeId) {
        let members = [("id", Integer(id)), ("to", Integer(to as u64))];
        self.channel.emit("redirect", &members);
    }

    /// Tells the client that the request has not taken effect and never will.
    pub fn refuse(&mut self, id: u64) {
        self.push(json!({"do": "refuse", "id": id}));
    }

    /// Tells the client that the outcome of the request is unknown.
    pub fn abandon(&mut self, id: u64) {
        self.push(json!({"do": "abandon", "id": id}));
    }
}

/// Quorums, metrics and other functions of the simulator.
impl Env {
    /// Returns whether `nodes` include a quorum of `voters`. Phase 1 elects, and phase 2 commits.
    pub fn is_quorum(&self, phase: u64, voters: &[NodeId], nodes: &[NodeId]) -> bool {
        let arguments = [phase, set(voters), set(nodes)];
        self.get("is_quorum", &arguments, &[]).0[0] != 0
    }

    /// Returns the least number such that any that many voters are a quorum.
    pub fn quorum_size(&self, phase: u64, voters: &[NodeId]) -> usize {
        self.get("quorum_size", &[phase, set(voters)], &[]).0[0] as usize
    }

    /// Adds a sample to a metric.
    pub fn measure(&mut self, metric: &str, value: u64) {
        self.sample("measure", metric, &[value]);
    }

    /// Adds the sample `part / whole` to a metric whose statistic is `mean` or `last`.
    pub fn measure_ratio(&mut self, metric: &str, part: u64, whole: u64) {
        self.sample("measure_ratio", metric, &[part, whole]);
    }

    /// Samples the time since any node called the function `stopwatch_start` with this key.
    pub fn measure_stopwatch(&mut self, metric: &str, key: u64) {
        self.sample("stopwatch_measure", metric, &[key]);
    }

    /// Samples the number of stopwatches that have been started and not cleared.
    pub fn count_stopwatches(&mut self, metric: &str) {
        self.sample("stopwatch_count", metric, &[]);
    }

    fn sample(&mut self, function: &str, metric: &str, fields: &[u64]) {
        self.push(json!({"do": "call", "function": function, "name": metric, "fields": fields}));
    }

    /// Calls a function of the wire protocol, such as `propose`, and ignores its result.
    pub fn call(&mut self, function: &str, fields: &[u64], data: &[u8]) {
        let data = encode(data);
        self.push(json!({"do": "call", "function": function, "fields": fields, "data": data}));
    }

    /// Calls such a function, and returns its integers and its bytes. It does not return if the
    /// node has crashed in an earlier [`Env::barrier`].
    pub fn get(&self, function: &str, fields: &[u64], data: &[u8]) -> (Vec<u64>, Vec<u8>) {
        let data = encode(data);
        let query = json!({"do": "get", "function": function, "fields": fields, "data": data});
        let result = self.channel.query(query);
        if result["fields"].is_null() {
            std::panic::resume_unwind(Box::new(Exited));
        }
        (
            result["fields"].list(Value::integer),
            result["data"].bytes(),
        )
    }
}

/// Reports.
impl Env {
    /// Reports that the set `replicas[k % replicas.len()]` holds key k. Needs the feature
    /// `placement`.
    pub fn placement(&mut self, replicas: &[u64]) {
        self.push(json!({"do": "placement", "fields": replicas}));
    }

    /// Reports an observation to the checkers.
    #[track_caller]
    pub fn observe(&mut self, name: &str, fields: &[u64]) {
        self.observe_command(name, fields, &[]);
    }

    /// Reports an observation that includes a command, such as `chosen`.
    #[track_caller]
    pub fn observe_command(&mut self, name: &str, fields: &[u64], command: &[u8]) {
        self.declared.observes.require(name, 0);
        let members = [
            ("type", Name(name)),
            ("fields", List(fields)),
            ("data", Bytes(command)),
        ];
        self.channel.emit("observe", &members);
    }

    /// Reports an event of a type in [`crate::Protocol::events`] to the custom invariants.
    #[track_caller]
    pub fn report(&mut self, name: &str, fields: &[u64]) {
        self.report_data(name, fields, &[]);
    }

    /// Reports an event that includes bytes.
    #[track_caller]
    pub fn report_data(&mut self, name: &str, fields: &[u64], data: &[u8]) {
        self.declared.events.require(name, fields.len());
        let members = [
            ("type", Name(name)),
            ("fields", List(fields)),
            ("data", Bytes(data)),
        ];
        self.channel.emit("report", &members);
    }

    /// Reports the values of all inspectors, in the order of their declaration.
    #[track_caller]
    pub fn status(&mut self, values: &[u64]) {
        self.declared.inspectors.require("status", values.len());
        self.channel.emit("status", &[("fields", List(values))]);
    }

    /// Reports that a coverage point was reached.
    #[track_caller]
    pub fn cover(&mut self, name: &str) {
        self.declared.coverage.require(name, 0);
        self.push(json!({"do": "cover", "name": name}));
    }

    /// Occupies the node's CPU. Later messages and writes wait for it.
    pub fn charge_cpu(&mut self, duration: Duration) {
        self.push(json!({"do": "charge_cpu", "value": nanoseconds(duration)}));
    }

    /// Returns whether the node should take this unusual path now.
    pub fn buggify(&mut self, name: &str) -> bool {
        self.enabled_points.iter().any(|point| point == name)
            && self.channel.query(json!({"do": "buggify", "name": name}))["fire"] == true
    }

    /// Adds a line to the trace.
    pub fn note(&mut self, text: &str) {
        self.push(json!({"do": "note", "text": text}));
    }

    /// Ends the node on purpose. Its writes survive, and it restarts soon.
    pub fn exit(&mut self, reason: &str) -> ! {
        self.push(json!({"do": "exit", "text": reason}));
        std::panic::resume_unwind(Box::new(Exited))
    }
}

impl Env {
    pub(crate) fn new(channel: Channel, declared: Rc<Declarations>, boot: &Value) -> Self {
        Self {
            id: boot["node"].node(),
            members: boot["members"].list(Value::node),
            voters: boot["voters"].list(Value::node),
            seed: boot["seed"].integer(),
            now: Duration::ZERO,
            wall: 0,
            channel,
            declared,
            options: boot["options"].clone(),
            bugs: boot["bugs"].list(|name| name.text().to_owned()),
            enabled_points: Vec::new(),
            syncs: VecDeque::new(),
            atomic_depth: 0,
            joined: false,
        }
    }

    /// Reads the members that all events have.
    pub(crate) fn begin(&mut self, event: &Input) {
        self.now = Duration::from_nanos(event.now);
        self.wall = event.wall;
        self.enabled_points = event.json["buggify"].list(|name| name.text().to_owned());
    }

    pub(crate) fn finish_sync(&mut self) -> u64 {
        let token = self.syncs.pop_front();
        token.expect("a durable event without a sync")
    }

    fn option<'a, T>(&'a self, name: &str, convert: impl Fn(&'a Value) -> Option<T>) -> T {
        convert(&self.options[name])
            .unwrap_or_else(|| panic!("no option {:?} of this type is declared", name))
    }

    fn push(&mut self, effect: Value) {
        self.channel.push(effect);
    }

    /// Returns whether this write is atomic with the previous one.
    fn begin_write(&mut self) -> bool {
        std::mem::replace(&mut self.joined, self.atomic_depth > 0)
    }

    fn write(&mut self, mut effect: Value) {
        effect["joined"] = self.begin_write().into();
        self.push(effect);
    }
}
