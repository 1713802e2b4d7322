//! The protocol of tickets.c as an external node. The argument "panics" makes a monitor panic.

use std::time::Duration;

use ordeal::{
    invariant, Boot, Bug, Env, Event, EventType, Field, FieldKind, Invariant, InvariantKind,
    Message, MessageType, Monitor, Node, Protocol, Request, Tolerance,
};

const PERIOD: Duration = Duration::from_millis(10);
const LAST_TICKET_AT: Duration = Duration::from_millis(305);

struct Tickets(u64);

impl Node for Tickets {
    fn boot(env: &mut Env, boot: Boot) -> Self {
        if env.id == 0 {
            env.set_timer("tick", 0, PERIOD);
        }
        let saved = boot.cells.get(&0).filter(|_| !env.bug("forgets-counter"));
        Self(saved.map_or(0, |bytes| u64::from(bytes[0])))
    }

    fn on_request(&mut self, _: &mut Env, _: Request) {}

    fn on_timer(&mut self, env: &mut Env, _: &str, _: u64) {
        let issues = env.now < LAST_TICKET_AT && !env.bug("never-issues");
        if issues {
            self.0 += 1;
            env.put(0, &self.0.to_le_bytes());
            env.barrier();
            env.report_data("issued", &[self.0], b"ticket");
        }
        if issues || !env.bug("announces-once") {
            for peer in env.peers() {
                env.send(peer, "Announce", &[self.0], &[]);
            }
        }
        env.set_timer("tick", 0, PERIOD);
    }

    fn on_message(&mut self, env: &mut Env, message: Message) {
        if message.fields[0] > self.0 {
            env.report("learned", &[message.fields[0], self.0]);
            self.0 = message.fields[0];
        }
    }
}

#[derive(Default)]
struct Unique;

impl Invariant for Unique {
    const NAME: &'static str = "unique-tickets";
    const SUMMARY: &'static str = "No ticket is issued twice.";
    const EVENTS: &'static [&'static str] = &["issued"];

    fn on_event(&mut self, monitor: &mut Monitor, event: &Event) {
        let panics = event.data != b"ticket" || std::env::args().len() > 1;
        assert!(!panics, "planted");
        let ticket = event.fields[0];
        let is_new = monitor.first(&[ticket]).is_none();
        monitor.require(is_new, format_args!("ticket {ticket} was issued twice"));
    }
}

#[derive(Default)]
struct AllLearn {
    known: [u64; 3],
    last: Option<Event>,
}

impl Invariant for AllLearn {
    const NAME: &'static str = "all-learn";
    const SUMMARY: &'static str = "Every node learns the last ticket.";
    const KIND: InvariantKind = InvariantKind::Eventually;

    fn on_event(&mut self, _: &mut Monitor, event: &Event) {
        self.known[event.node] = event.fields[0];
        if event.name == "issued" {
            self.last = Some(event.clone());
        }
    }

    fn check(&mut self, monitor: &mut Monitor) {
        for node in monitor.up.clone() {
            if let Some(last) = &self.last {
                let message = format!("n{} has not learned the last ticket", node + 1);
                monitor.link(last);
                monitor.require(self.known[node] >= last.fields[0], message);
            }
        }
    }
}

#[derive(Default)]
struct Skips {
    announced: u64,
    gap: bool,
}

impl Invariant for Skips {
    const NAME: &'static str = "skips-tickets";
    const SUMMARY: &'static str = "A node misses a ticket and catches up.";
    const KIND: InvariantKind = InvariantKind::Sometimes;
    const EVENTS: &'static [&'static str] = &["delivered_Announce", "learned"];

    fn on_event(&mut self, _: &mut Monitor, event: &Event) {
        if event.name == "delivered_Announce" {
            self.announced = event.fields[1];
        }
        self.gap = event.name == "learned" && self.announced > event.fields[1] + 1;
    }

    fn check(&mut self, monitor: &mut Monitor) {
        monitor.require(self.gap, "no gap");
    }
}

fn main() {
    let bug = |name, breaks| Bug { name, breaks };
    let event = |name, fields, durable| EventType {
        name,
        fields,
        durable,
    };
    ordeal::serve::<Tickets>(&Protocol {
        name: "tickets",
        timeout: PERIOD,
        messages: vec![MessageType {
            name: "Announce",
            fields: &[Field("ticket", FieldKind::Number)],
            promises: false,
        }],
        timers: &["tick"],
        survives: vec![("needs_everyone_back", Tolerance::Flag(true))],
        bugs: vec![
            bug("forgets-counter", "unique-tickets"),
            bug("announces-once", "all-learn"),
            bug("never-issues", "skips-tickets"),
        ],
        events: vec![
            event("issued", &["ticket"], true),
            event("learned", &["ticket", "previous"], false),
        ],
        invariants: vec![
            invariant::<Unique>(),
            invariant::<AllLearn>(),
            invariant::<Skips>(),
        ],
        ..Protocol::default()
    });
}
