//! Runs Rust code as nodes of Ordeal, a deterministic simulator.
//!
//! Implement [`Node`], describe it with a [`Protocol`], and call [`serve`]. The manual page
//! `reference/wire-protocol.md` specifies the events and effects.
//!
//! One process hosts every node of many runs, so keep all state in the node. Do not use threads,
//! the real clock or the iteration order of a `HashMap`.
#![warn(missing_docs)]
#![recursion_limit = "256"] // For the members of the hello reply in one json!().

mod declarations;
mod env;
mod events;
mod frames;
mod invariant;
#[doc(hidden)]
pub mod library;
mod panics;
mod protocol;
pub mod transactions;
mod wire;

use std::collections::BTreeMap;
use std::panic::{self, AssertUnwindSafe};
use std::rc::Rc;

use serde_json::{json, Value};

pub use env::{set, Env, Response};
pub use events::{request_id, Boot, Entry, Message, Operation, Reply, Request, Snapshot};
use frames::Input;
pub use invariant::{
    invariant, Event, EventType, Invariant, InvariantDeclaration, InvariantKind, Monitor,
};
pub use protocol::{
    Bug, BuggifyPoint, Field, FieldKind, Inspector, MessageType, Metric, OptionKind, Protocol,
    ProtocolOption, Tolerance,
};
use wire::{Channel, Member};

/// A node's number. Node 0 is `n1` in scenarios and traces.
pub type NodeId = usize;

/// One node, from its boot to its crash.
#[allow(unused_variables)]
pub trait Node {
    /// Creates the node from its disk.
    fn boot(env: &mut Env, boot: Boot) -> Self;

    /// Handles a client's operation.
    fn on_request(&mut self, env: &mut Env, request: Request);

    /// Handles a message from a node.
    fn on_message(&mut self, env: &mut Env, message: Message) {
        unimplemented!("on_message")
    }

    /// Handles an expired timer.
    fn on_timer(&mut self, env: &mut Env, name: &str, key: u64) {
        unimplemented!("on_timer")
    }

    /// Handles the end of the [`Env::sync`] that was given `token`. Syncs end in order.
    fn on_durable(&mut self, env: &mut Env, token: u64) {}

    /// Handles a request for a membership change. Needs the feature `voters`.
    fn on_voters(&mut self, env: &mut Env, voters: Vec<NodeId>) {
        unimplemented!("on_voters")
    }

    /// Handles a request to transfer leadership. Needs the feature `transfer`.
    fn on_transfer(&mut self, env: &mut Env, to: NodeId) {
        unimplemented!("on_transfer")
    }

    /// Handles a broken connection. Needs the feature `disconnected`.
    fn on_disconnected(&mut self, env: &mut Env, peer: NodeId) {
        unimplemented!("on_disconnected")
    }

    /// Handles an entry of the base group's log. Needs the feature `applied`.
    fn on_applied(&mut self, env: &mut Env, group: u64, index: u64, command: &[u8]) {
        unimplemented!("on_applied")
    }

    /// Handles a response from another group. Needs the feature `replied`.
    fn on_replied(&mut self, env: &mut Env, reply: Reply) {
        unimplemented!("on_replied")
    }

    /// Handles a request to join or leave a sharded store. Needs the feature `changes_groups`.
    fn on_group_change(&mut self, env: &mut Env, joins: bool) {
        unimplemented!("on_group_change")
    }
}

/// Hosts nodes of type `N` until the events end.
///
/// A panic in a handler is reported to Ordeal, and then continues.
pub fn serve<N: Node>(protocol: &Protocol) {
    // After a panic in a library, a process repeats the run, and the library serves the next one.
    let is_process = library::exchange().is_none();
    if is_process {
        panics::watch();
    }
    let channel = Channel::open();
    let declared = Rc::new(declarations::Declarations::of(protocol));
    let mut nodes: BTreeMap<NodeId, (Env, N)> = BTreeMap::new();
    let mut monitors = invariant::Monitors::default();
    let mut event = Input::default();
    while channel.read(&mut event) {
        if event.kind == "hello" {
            let mut hello = protocol.hello();
            if event.json["frames"].integer() > 0 {
                hello["frames"] = json!(1);
            }
            channel.write(&hello);
            continue;
        }
        if event.kind == "frames" {
            channel.start_frames();
            continue;
        }
        let outcome = panic::catch_unwind(AssertUnwindSafe(|| {
            let id = event.node;
            if event.kind == "monitor" || event.kind == "check" {
                monitors.dispatch(&protocol.invariants, &mut event, &channel);
            } else if event.kind == "boot" {
                let mut env = Env::new(channel.clone(), declared.clone(), &event.json);
                env.begin(&event);
                let node = N::boot(&mut env, Boot::parse(&event.json));
                nodes.insert(id, (env, node));
            } else {
                let (env, node) = nodes.get_mut(&id).expect("an event before the boot event");
                dispatch(env, node, &mut event);
            }
        }));
        match outcome {
            Err(failure) if !failure.is::<env::Exited>() => {
                channel.discard_effects();
                channel.push(panics::effect(&*failure));
                channel.flush_effects();
                if is_process {
                    panic::resume_unwind(failure);
                }
            }
            _ => channel.flush_effects(),
        }
    }
}

fn dispatch(env: &mut Env, node: &mut impl Node, event: &mut Input) {
    env.begin(event);
    match event.kind.as_str() {
        "message" => node.on_message(env, Message::parse(event)),
        "timer" => node.on_timer(env, &event.name, event.key),
        "request" => node.on_request(env, Request::parse(event)),
        "durable" => {
            let token = env.finish_sync();
            node.on_durable(env, token);
        }
        "voters" => node.on_voters(env, event.json["voters"].list(Value::node)),
        "transfer" => node.on_transfer(env, event.json["to"].node()),
        "disconnected" => node.on_disconnected(env, event.from),
        "applied" => node.on_applied(env, event.group, event.json["index"].integer(), &event.data),
        "replied" => node.on_replied(env, Reply::parse(&event.json)),
        "join" | "leave" => node.on_group_change(env, event.kind == "join"),
        _ => {}
    }
}
