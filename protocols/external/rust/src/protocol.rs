//! The declarations of the hello reply.

use std::ops::RangeInclusive;
use std::time::Duration;

use serde_json::{json, Map, Value};

use crate::{EventType, InvariantDeclaration};

const VERSION: u32 = 1;

type Names = &'static [&'static str];

/// The hello reply. Set `name` and `timeout`, and use `..Protocol::default()` for unused fields.
#[derive(Clone, Debug, Default)]
pub struct Protocol {
    /// Prefixes bugs and finding IDs.
    pub name: &'static str,
    /// The protocol's longest timeout. Options can add to it.
    pub timeout: Duration,
    /// One line for `ordeal list protocols`.
    pub summary: Option<&'static str>,
    /// `ordeal` (the default), `register` or `kv`.
    pub state_machine: Option<&'static str>,
    /// Restricts Ordeal's state machine to one app, such as `kv`.
    pub app: Option<&'static str>,
    /// `linearizable` (the default), `sequential` or `eventual`.
    pub consistency: Option<&'static str>,
    /// The message types.
    pub messages: Vec<MessageType>,
    /// The names of the timers.
    pub timers: Names,
    /// The numbers that [`crate::Env::status`] reports.
    pub inspectors: Vec<Inspector>,
    /// The keys of a scenario's `cluster.options`.
    pub options: Vec<ProtocolOption>,
    /// The observations that the nodes report.
    pub observes: Names,
    /// The planted bugs.
    pub bugs: Vec<Bug>,
    /// The coverage points, each a short sentence.
    pub coverage: Names,
    /// The legal but unusual code paths.
    pub buggify: Vec<BuggifyPoint>,
    /// For example `voters` or `deduplicates`.
    pub features: Names,
    /// Overrides members of the default fault model, such as `needs_first_member`.
    pub survives: Vec<(&'static str, Tolerance)>,
    /// Safety checkers whose invariant the protocol does not keep by design.
    pub inapplicable_checkers: Names,
    /// The largest supported group.
    pub nodes_max: Option<usize>,
    /// The smallest supported group.
    pub nodes_min: Option<usize>,
    /// `classic` (the default), `fast`, `preaccept` or `rewritable`.
    pub ballots: Option<&'static str>,
    /// The size of a fast quorum for 1, 2, 3, ... voters.
    pub fast_quorums: Option<&'static [usize]>,
    /// The least time after which a node gives up on a peer.
    pub shortest_timeout: Option<Duration>,
    /// Names of options. The integer times the (lower) value is added to `shortest_timeout`.
    pub shortest_timeout_factors: &'static [(&'static str, u32)],
    /// The estimated CPU time of an event. The fuzzer sizes its runs by the three costs.
    pub event_cost: Option<Duration>,
    /// The estimated CPU time of a node's boot.
    pub boot_cost: Option<Duration>,
    /// The estimated CPU time of a simulated second of an idle node.
    pub idle_cost: Option<Duration>,
    /// Under eventual consistency, an acknowledged write is on this many disks.
    pub write_copies: Option<usize>,
    /// An acknowledged log entry is durable on this many replicas.
    pub ack_copies: Option<usize>,
    /// In-doubt participants reach a decision while this many members are down.
    pub nonblocking_crashes: Option<usize>,
    /// The longest time until a block store notices a missing fragment.
    pub repair_delay: Option<Duration>,
    /// The time between a block store's scrubs.
    pub scrub_interval: Option<Duration>,
    /// For each group size from one node: the number of members that may be down.
    pub tolerates: Option<&'static [usize]>,
    /// For each group size from one node: the fewest members that can serve clients.
    pub fewest_serving: Option<&'static [usize]>,
    /// The types for [`crate::Env::report`].
    pub events: Vec<EventType>,
    /// The custom invariants, each from [`crate::invariant()`].
    pub invariants: Vec<InvariantDeclaration>,
    /// The isolation level of transactions, such as `snapshot-isolation`.
    pub isolation: Option<&'static str>,
    /// The members that vote but hold no data: 0 is the first member, and -1 is the last.
    pub witnesses: Option<&'static [isize]>,
    /// The members that may break the protocol, in the same form.
    pub faulty: Option<&'static [isize]>,
    /// The most members that are not voters.
    pub learners_max: Option<usize>,
    /// The size of an election quorum for 1, 2, 3, ... voters, if it is not a majority.
    pub election_quorums: Option<&'static [usize]>,
    /// Likewise for a commit quorum.
    pub commit_quorums: Option<&'static [usize]>,
    /// A citation of the protocol's paper.
    pub paper: Option<&'static str>,
    /// Partial scenarios in YAML, whose other keys the fuzzer samples.
    pub fuzz_scenarios: Option<Names>,
    /// The message types that are never sent, so that no nemesis aims at them.
    pub unused_messages: Option<Names>,
    /// A protocol whose requests this one serves.
    pub implements: Option<&'static str>,
    /// The protocols of the groups to which this one sends requests.
    pub asked_protocols: Option<Names>,
    /// The app of the one such group.
    pub asked_app: Option<&'static str>,
    /// The quantities for [`crate::Env::measure`].
    pub metrics: Vec<Metric>,
    /// Names of checkers, each with the place in the paper that states its rule.
    pub rules: &'static [(&'static str, &'static str)],
    /// Names of bugs, each with the place in the paper that forbids it.
    pub bug_cites: &'static [(&'static str, &'static str)],
    /// JSON objects that replace members of the hello reply if the options match their `when`.
    pub variants: Names,
}

/// A quantity that summaries, result files and sweeps show.
#[derive(Clone, Debug)]
pub struct Metric {
    /// Lower-case letters, digits and underscores.
    pub name: &'static str,
    /// `number`, `duration`, `fraction` or `bytes`.
    pub unit: &'static str,
    /// `sum`, `mean`, `max`, `min` or `last`.
    pub statistic: &'static str,
}

/// A message type.
#[derive(Clone, Debug, Default)]
pub struct MessageType {
    /// The name in traces and in [`crate::Env::send`].
    pub name: &'static str,
    /// The integers that accompany the payload.
    pub fields: &'static [Field],
    /// The message is a vote, or acknowledges durable data.
    pub promises: bool,
}

/// The name and kind of an integer in a message. Traces show it, and checkers read it.
#[derive(Clone, Copy, Debug)]
pub struct Field(pub &'static str, pub FieldKind);

/// The meaning of a message field.
#[derive(Clone, Copy, Debug)]
pub enum FieldKind {
    /// Any integer.
    Number,
    /// 0 or 1.
    Flag,
    /// A node's number.
    Node,
    /// A request ID.
    Request,
    /// The sender's current term.
    Term,
    /// Any other term or ballot.
    Ballot,
    /// The sender's log is durable up to this index.
    DurableIndex,
    /// The current value of the sender's cell with this key is durable.
    DurableCell,
}

/// A number that [`crate::Env::status`] reports.
#[derive(Clone, Debug, Default)]
pub struct Inspector {
    /// Plots use the inspectors `role`, `term` and `commit`.
    pub name: &'static str,
    /// The names of the values from 0, if they have names.
    pub values: Names,
}

/// A key of a scenario's `cluster.options`.
#[derive(Clone, Debug)]
pub struct ProtocolOption {
    /// The key.
    pub name: &'static str,
    /// The type and the accepted values.
    pub kind: OptionKind,
    /// Written as in a scenario: `true`, `3` or `150ms..300ms`.
    pub default: &'static str,
    /// One line of description.
    pub help: &'static str,
}

/// The type and the accepted values of an option.
#[derive(Clone, Debug)]
pub enum OptionKind {
    /// `true` or `false`.
    Flag,
    /// An integer within the bounds.
    Count(RangeInclusive<u64>),
    /// A time within the bounds. The integer times the value is added to [`Protocol::timeout`].
    Duration(RangeInclusive<Duration>, u32),
    /// Two times within the bounds. The integer times the upper one is added to the timeout.
    Range(RangeInclusive<Duration>, u32),
    /// One of the names.
    Choice(Names),
}

/// A planted bug.
#[derive(Clone, Debug)]
pub struct Bug {
    /// The name for [`crate::Env::bug`].
    pub name: &'static str,
    /// The checker that should detect the bug.
    pub breaks: &'static str,
}

/// A legal but unusual code path that the fuzzer may select.
#[derive(Clone, Debug, Default)]
pub struct BuggifyPoint {
    /// The name for [`crate::Env::buggify`], in lower case.
    pub name: &'static str,
    /// One line of description.
    pub help: &'static str,
    /// The path can keep the cluster from making progress.
    pub hinders_progress: bool,
}

/// The value of a member of the fault model.
#[derive(Clone, Copy, Debug)]
pub enum Tolerance {
    /// For most members.
    Flag(bool),
    /// For `clock_drift_ppm` and `clock_skew`.
    Number(i64),
    /// For `rot` and `wipe`.
    Choice(&'static str),
}

pub(crate) fn nanoseconds(time: Duration) -> u64 {
    time.as_nanos().min(i64::MAX as u128) as u64
}

/// An empty list is absent, so that a release without its member accepts the hello reply.
fn each<T>(items: &[T], encode: impl Fn(&T) -> Value) -> Value {
    if items.is_empty() {
        return Value::Null;
    }
    items.iter().map(encode).collect()
}

impl Protocol {
    pub(crate) fn hello(&self) -> Value {
        let survives = self.survives.iter();
        let survives: Map<_, _> = survives.map(|(k, v)| (k.to_string(), v.encode())).collect();
        let cite = |bug: &Bug| {
            self.bug_cites
                .iter()
                .find(|it| it.0 == bug.name)
                .map(|it| it.1)
        };
        json!({
            "version": VERSION,
            "sdk": "rust",
            "name": self.name,
            "timeout": nanoseconds(self.timeout),
            "summary": self.summary,
            "state_machine": self.state_machine,
            "app": self.app,
            "consistency": self.consistency,
            "messages": each(&self.messages, |message| json!({
                "name": message.name,
                "fields": each(message.fields, |f| json!({"name": f.0, "kind": f.1.name()})),
                "promises": message.promises,
            })),
            "timers": self.timers,
            "inspectors": each(&self.inspectors, |i| json!({"name": i.name, "values": i.values})),
            "options": each(&self.options, |option| option.encode(self.shortest_timeout_factors)),
            "observes": self.observes,
            "bugs": each(&self.bugs, |bug| json!({
                "name": bug.name, "breaks": bug.breaks, "cite": cite(bug),
            })),
            "coverage": self.coverage,
            "buggify": each(&self.buggify, |point| json!({
                "name": point.name, "help": point.help, "hinders_progress": point.hinders_progress,
            })),
            "features": self.features,
            "events": each(&self.events, EventType::encode),
            "invariants": each(&self.invariants, InvariantDeclaration::encode),
            "survives": survives,
            "inapplicable_checkers": self.inapplicable_checkers,
            "nodes_max": self.nodes_max,
            "nodes_min": self.nodes_min,
            "ballots": self.ballots,
            "isolation": self.isolation,
            "fast_quorums": self.fast_quorums,
            "shortest_timeout": self.shortest_timeout.map(nanoseconds),
            "event_cost": self.event_cost.map(nanoseconds),
            "boot_cost": self.boot_cost.map(nanoseconds),
            "idle_cost": self.idle_cost.map(nanoseconds),
            "write_copies": self.write_copies,
            "ack_copies": self.ack_copies,
            "nonblocking_crashes": self.nonblocking_crashes,
            "repair_delay": self.repair_delay.map(nanoseconds),
            "scrub_interval": self.scrub_interval.map(nanoseconds),
            "tolerates": self.tolerates,
            "fewest_serving": self.fewest_serving,
            "witnesses": self.witnesses,
            "faulty": self.faulty,
            "learners_max": self.learners_max,
            "election_quorums": self.election_quorums,
            "commit_quorums": self.commit_quorums,
            "paper": self.paper,
            "fuzz_scenarios": self.fuzz_scenarios,
            "unused_messages": self.unused_messages,
            "implements": self.implements,
            "asked_protocols": self.asked_protocols,
            "asked_app": self.asked_app,
            "metrics": each(&self.metrics, |metric| json!({
                "name": metric.name, "unit": metric.unit, "statistic": metric.statistic,
            })),
            "rules": each(self.rules, |rule| json!({"name": rule.0, "cite": rule.1})),
            "variants": each(self.variants, |text| text.parse().expect("a variant is not JSON")),
        })
    }
}

impl FieldKind {
    fn name(self) -> &'static str {
        match self {
            Self::Number => "number",
            Self::Flag => "flag",
            Self::Node => "node",
            Self::Request => "request",
            Self::Term => "term",
            Self::Ballot => "ballot",
            Self::DurableIndex => "durable_index",
            Self::DurableCell => "durable_cell",
        }
    }
}

impl ProtocolOption {
    fn encode(&self, shortest_factors: &[(&str, u32)]) -> Value {
        let time = |kind: &str, bounds: &RangeInclusive<Duration>, factor: &u32| {
            let (min, max) = (nanoseconds(*bounds.start()), nanoseconds(*bounds.end()));
            json!({"type": kind, "min": min, "max": max, "timeout_factor": factor})
        };
        let mut option = match &self.kind {
            OptionKind::Flag => json!({"type": "flag"}),
            OptionKind::Count(b) => json!({"type": "count", "min": b.start(), "max": b.end()}),
            OptionKind::Duration(bounds, factor) => time("duration", bounds, factor),
            OptionKind::Range(bounds, factor) => time("range", bounds, factor),
            OptionKind::Choice(names) => json!({"type": "choice", "choices": names}),
        };
        option["name"] = self.name.into();
        option["default"] = self.default.into();
        option["help"] = self.help.into();
        if let Some((_, factor)) = shortest_factors.iter().find(|(name, _)| *name == self.name) {
            option["shortest_timeout_factor"] = (*factor).into();
        }
        option
    }
}

impl Tolerance {
    fn encode(self) -> Value {
        match self {
            Self::Flag(value) => value.into(),
            Self::Number(value) => value.into(),
            Self::Choice(value) => value.into(),
        }
    }
}
