//! The conformance protocol in Rust. README.md describes it.

use std::collections::BTreeMap;
use std::panic::{RefUnwindSafe, UnwindSafe};
use std::time::Duration;

use ordeal::transactions::{Transactions, TxnVote};
use ordeal::*;

const LARGE: u64 = u64::MAX - 1;
/// The node that layers.yaml asks.
const STORE: u64 = 0;
const NS: Duration = Duration::from_nanos(1);
const MS: Duration = Duration::from_millis(1);

/// The auto traits of a released type are part of the API.
const _: fn() = || {
    fn has_all<T: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe>() {}
    has_all::<(Monitor, Event, Protocol, Boot, Message, Request, Reply)>();
};

#[derive(Default)]
struct Tour(BTreeMap<u64, Vec<u64>>);

fn text(data: &[u8]) -> &str {
    std::str::from_utf8(data).unwrap()
}

fn note_options(env: &mut Env) {
    env.note(&format!(
        "options {} {} {:?} {:?} {} \"quoted\"",
        env.option_flag("on"),
        env.option_count("count"),
        env.option_duration("wait"),
        env.option_range("span").end(),
        env.option_choice("kind")
    ));
    env.note(&format!("peers {:?} voters {:?}", env.peers(), env.voters));
    let size = env.quorum_size(2, &env.members);
    let elects = env.is_quorum(1, &env.members, &env.voters);
    env.note(&format!("quorum of {size}, elects {elects}"));
}

fn write_disk(env: &mut Env) {
    env.put(1, &[]);
    env.put(2, &[]);
    env.put(LARGE, b"cell");
    env.drop_cells(1..=2);
    for index in 1..=4 {
        env.append(&Entry {
            index,
            term: 2,
            tag: 7,
            data: b"entry".to_vec(),
            corrupt: false,
        });
    }
    env.truncate(4);
    env.apply(1, &[], None);
    let data = env.image();
    env.atomic(|env| {
        env.save_snapshot(&Snapshot {
            index: 1,
            data,
            header: b"header".to_vec(),
            corrupt: false,
        });
        env.discard(1);
    });
    env.sync(1);
    env.sync(2);
}

impl Node for Tour {
    fn boot(env: &mut Env, disk: Boot) -> Self {
        print!("an unfinished line");
        if env.id != 0 {
            return Self::default();
        }
        env.status(&[1]);
        env.observe("term_entered", &[2]);
        if disk.reason == "first" {
            note_options(env);
            write_disk(env);
            env.set_timer("alarm", LARGE, MS);
            env.set_timer_between("alarm", 1, 20 * MS..=21 * MS);
            env.set_timer("alarm", 2, MS);
            env.cancel_timer("alarm", 2);
            return Self::default();
        }
        let (last, snapshot) = (disk.log.last().unwrap(), disk.snapshot.unwrap());
        let (cell, entry) = (text(&disk.cells[&LARGE]), text(&last.data));
        env.note(&format!(
            "{}: {} cells, {cell}",
            disk.reason,
            disk.cells.len()
        ));
        env.note(&format!(
            "log {} to {}: {} {} {entry}",
            disk.log_first, last.index, last.term, last.tag
        ));
        env.note(&format!(
            "snapshot {} {}",
            snapshot.index,
            text(&snapshot.header)
        ));
        env.restore(snapshot.index, &snapshot.data);
        Self::default()
    }

    fn on_durable(&mut self, env: &mut Env, token: u64) {
        env.note(&format!("sync {token}"));
    }

    fn on_message(&mut self, env: &mut Env, m: Message) {
        let (a, b) = (m.fields[0], m.fields[1]);
        env.note(&format!(
            "{} from {}: {a} {b} {}",
            m.name, m.from, m.data[1]
        ));
        env.note(&format!("clocks {} {}", env.now.as_nanos(), env.wall));
        env.measure_stopwatch("delay", LARGE);
        env.count_stopwatches("samples");
        env.measure("samples", 10);
        env.measure_ratio("ratio", 1, 4);
    }

    fn on_timer(&mut self, env: &mut Env, name: &str, key: u64) {
        env.send(1, "Large", &[LARGE, set(&[0, 2])], &[0, 255]);
        env.cover("a timer expires");
        env.charge_cpu(7 * NS);
        env.call("stopwatch_start", &[LARGE], &[]);
        env.report_data("rang", &[key], b"bell");
        let detour = env.buggify("detour");
        env.note(&format!("{name} {key} detour {detour}"));
        assert!(!env.bug("panics"), "planted panic");
    }

    fn on_voters(&mut self, env: &mut Env, voters: Vec<NodeId>) {
        env.note(&format!("{} voters", voters.len()));
        env.observe("voters_changed", &[1, set(&voters)]);
    }

    fn on_disconnected(&mut self, env: &mut Env, peer: NodeId) {
        env.note(&format!("disconnected from {peer}"));
    }

    fn on_transfer(&mut self, env: &mut Env, to: NodeId) {
        env.note(&format!("transfer to {to}"));
        env.barrier();
        env.exit("transferred");
    }

    fn on_applied(&mut self, env: &mut Env, group: u64, index: u64, command: &[u8]) {
        env.note(&format!("group {group} applied {index}: {}", text(command)));
    }

    fn on_replied(&mut self, env: &mut Env, r: Reply) {
        let size = r.data.len();
        env.note(&format!(
            "{} from {} to {}: {size} bytes for {}",
            r.kind, r.from, r.to, r.id
        ));
    }

    fn on_group_change(&mut self, env: &mut Env, joins: bool) {
        env.note(&format!("joins {joins}"));
        env.placement(&[set(&env.members)]);
        env.put(1, &[]);
        env.barrier();
        let (base, _) = env.get("base", &[], &[]);
        env.call("propose", &base, b"proposal");
    }

    fn on_request(&mut self, env: &mut Env, request: Request) {
        let operation = match &request.operation {
            Some(operation) => operation,
            None if request.read => {
                env.call("ask", &[STORE, 0, 1], &request.data);
                let size = env.get("query", &[], &request.data).1.len();
                let seen = request.seen_index;
                env.note(&format!("a result of {size} bytes after index {seen}"));
                return env.query(&request);
            }
            None => return env.abandon(request.id),
        };
        let list = self.0.entry(operation.key).or_default();
        match operation.name.as_str() {
            _ if env.id != 0 => env.redirect(request.id, 0),
            "get" => env.reply(request.id, Response::List(list)),
            "read" => env.reply(request.id, Response::Value(*list.first().unwrap_or(&0))),
            "put" | "write" => {
                *list = vec![operation.value];
                env.reply(request_id(&request.data).unwrap(), Response::Ok(true));
            }
            _ => env.refuse(request.id),
        }
    }
}

#[derive(Default)]
struct Rings(bool);

impl Invariant for Rings {
    const NAME: &'static str = "rings";
    const SUMMARY: &'static str = "The leader's alarm rings.";
    const KIND: InvariantKind = InvariantKind::Eventually;
    const EVENTS: &'static [&'static str] = &["rang"];
    const ACROSS_GROUPS: bool = true;

    fn on_event(&mut self, m: &mut Monitor, e: &Event) {
        let first = m.first(&[0]);
        let message = format!(
            "{} on {} of {}, {} up, role {}: {} {} {} at {} {}",
            e.name,
            e.node,
            m.members.len(),
            m.up.len(),
            m.inspect(e.node, "role"),
            e.fields[0],
            text(&e.data),
            e.digest,
            e.time.as_nanos(),
            m.now.as_nanos()
        );
        self.0 = true;
        m.link(e);
        m.require(first.is_none() || m.options["count"] != 9, message);
    }

    fn check(&mut self, m: &mut Monitor) {
        m.require(self.0 || m.members[0] != 0, "silence");
    }
}

fn declare_the_rest(protocol: Protocol) -> Protocol {
    Protocol {
        summary: Some("A tour."),
        paper: Some("A paper."),
        app: Some("kv"),
        isolation: Some("serializable"),
        rules: &[("vote-once", "5.2")],
        inapplicable_checkers: &["commit-rule"],
        nodes_min: Some(2),
        observes: &["fast_accepted"],
        ballots: Some("fast"),
        fast_quorums: Some(&[1, 2]),
        election_quorums: None,
        commit_quorums: None,
        tolerates: Some(&[0, 1]),
        fewest_serving: Some(&[1]),
        shortest_timeout: Some(MS),
        event_cost: Some(NS),
        boot_cost: Some(2 * NS),
        idle_cost: Some(3 * NS),
        write_copies: Some(4),
        ack_copies: Some(5),
        nonblocking_crashes: Some(6),
        repair_delay: Some(7 * NS),
        scrub_interval: Some(8 * NS),
        implements: Some("single"),
        asked_protocols: Some(&["single"]),
        asked_app: Some("kv"),
        unused_messages: Some(&["Ack"]),
        fuzz_scenarios: Some(&["cluster: {protocol: $self}"]),
        ..protocol
    }
}

fn declare() -> Protocol {
    let metric = |name, unit, statistic| Metric {
        name,
        unit,
        statistic,
    };
    let option = |name, kind, default| ProtocolOption {
        name,
        kind,
        default,
        help: if name == "on" { "A flag." } else { "" },
    };
    Protocol {
        name: "tour",
        timeout: 1000 * MS,
        election_quorums: Some(&[1, 2]),
        commit_quorums: Some(&[1, 1]),
        learners_max: Some(1),
        nodes_max: Some(2),
        witnesses: Some(&[-3]),
        faulty: Some(&[2]),
        messages: vec![
            MessageType {
                name: "Large",
                fields: &[Field("a", FieldKind::Number), Field("b", FieldKind::Number)],
                promises: false,
            },
            MessageType {
                name: "Ack",
                fields: &[Field("last", FieldKind::DurableIndex)],
                promises: true,
            },
        ],
        timers: &["alarm"],
        inspectors: vec![Inspector {
            name: "role",
            values: &["follower", "leader"],
        }],
        options: vec![
            option("on", OptionKind::Flag, "true"),
            option("count", OptionKind::Count(1..=9), "5"),
            option("wait", OptionKind::Duration(MS..=9 * MS, 1), "2ms"),
            option("span", OptionKind::Range(MS..=9 * MS, 0), "1ms..3ms"),
            option("kind", OptionKind::Choice(&["a", "b"]), "b"),
        ],
        observes: &["term_entered", "voters_changed"],
        bugs: vec![Bug {
            name: "panics",
            breaks: "protocol-crashed",
        }],
        coverage: &["a timer expires"],
        buggify: vec![BuggifyPoint {
            name: "detour",
            help: "Does nothing.",
            hinders_progress: true,
        }],
        survives: vec![
            ("loss", Tolerance::Flag(false)),
            ("clock_drift_ppm", Tolerance::Number(100)),
            ("rot", Tolerance::Choice("no")),
        ],
        shortest_timeout_factors: &[("wait", 1)],
        bug_cites: &[("panics", "1")],
        metrics: vec![
            metric("delay", "duration", "max"),
            metric("samples", "number", "sum"),
            metric("ratio", "fraction", "mean"),
        ],
        events: vec![EventType {
            name: "rang",
            fields: &["key"],
            durable: true,
        }],
        invariants: vec![invariant::<Rings>()],
        variants: &[r#"{"when": {"count": 9}, "unsound": "Nine is too many."}"#],
        ..Protocol::default()
    }
}

struct Store;

impl Node for Store {
    fn boot(_: &mut Env, _: Boot) -> Self {
        Store
    }

    fn on_request(&mut self, env: &mut Env, request: Request) {
        let (mut txns, txn) = (Transactions(env), request.id);
        let (keys, allowed) = (txns.keys(&request.data), txns.allowed(&request.data));
        for access in &keys {
            txns.locked(access.key, txn, access.writes);
        }
        txns.begun(txn, &[0], request.id);
        let mut results = Vec::new();
        if allowed {
            match keys[0].writes {
                true => txns.voted(txn, TxnVote::Yes),
                false => txns.voted(txn, TxnVote::ReadOnly),
            }
            txns.decided(txn, true);
            for part in txns.split(&request.data, |key| key as usize % 2).values() {
                results.push(match keys[0].writes {
                    true => txns.apply(part),
                    false => txns.read(part),
                });
            }
        } else {
            txns.voted(txn, TxnVote::No);
            txns.decided_heuristically(txn, false);
        }
        txns.respond(request.id, &results);
        for access in &keys {
            txns.unlocked(access.key, txn);
        }
        env.note(&format!("{} keys, {} results", keys.len(), results.len()));
    }
}

fn main() {
    let mode = std::env::args().nth(1).unwrap();
    if mode == "transactions" {
        return serve::<Store>(&Protocol {
            name: "tour",
            timeout: 1000 * MS,
            features: &["own_logs"],
            observes: &[
                "txn_begun",
                "txn_voted",
                "txn_decided",
                "locked",
                "unlocked",
            ],
            ..Protocol::default()
        });
    }
    let mut protocol = declare();
    protocol.state_machine = ["register", "kv"].into_iter().find(|name| *name == mode);
    if protocol.state_machine.is_some() {
        protocol.features = &["voters", "transfer", "disconnected"];
    } else {
        protocol.consistency = Some("sequential");
        protocol.features = &[
            "applied",
            "replied",
            "changes_groups",
            "placement",
            "learners",
        ];
    }
    if mode == "declarations" {
        protocol = declare_the_rest(protocol);
    }
    serve::<Tour>(&protocol);
}
