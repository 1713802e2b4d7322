//! Rejects an invalid effect at the call. That panic has the caller's line, which Ordeal's own
//! checks lack.

use crate::Protocol;

/// A list of the [`Protocol`], with the number of fields of each name.
pub(crate) struct Declared {
    list: &'static str,
    fields: Vec<(&'static str, usize)>,
}

impl Declared {
    fn new(list: &'static str, fields: impl IntoIterator<Item = (&'static str, usize)>) -> Self {
        let fields = fields.into_iter().collect();
        Self { list, fields }
    }

    #[track_caller]
    pub fn require(&self, name: &str, count: usize) {
        let list = self.list;
        match self.fields.iter().find(|each| each.0 == name) {
            None => panic!("{name:?} is not listed in Protocol::{list}"),
            Some(&(_, declared)) => assert!(
                declared == count,
                "{name:?} has {count} values, but Protocol::{list} declares {declared}"
            ),
        }
    }
}

pub(crate) struct Declarations {
    pub messages: Declared,
    pub events: Declared,
    pub inspectors: Declared,
    pub timers: Declared,
    pub observes: Declared,
    pub coverage: Declared,
}

impl Declarations {
    pub fn of(protocol: &Protocol) -> Self {
        let plain =
            |list, names: &[&'static str]| Declared::new(list, names.iter().map(|&name| (name, 0)));
        let messages = protocol.messages.iter();
        let events = protocol.events.iter();
        Self {
            messages: Declared::new("messages", messages.map(|m| (m.name, m.fields.len()))),
            events: Declared::new("events", events.map(|e| (e.name, e.fields.len()))),
            inspectors: Declared::new("inspectors", [("status", protocol.inspectors.len())]),
            timers: plain("timers", protocol.timers),
            observes: plain("observes", protocol.observes),
            coverage: plain("coverage", protocol.coverage),
        }
    }
}
