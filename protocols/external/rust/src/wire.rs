//! The two streams, and the encoding of values.

// Later versions of base64 deprecate encode() and decode(), but version 0.13 has nothing else.
#![allow(deprecated)]

use std::cell::RefCell;
use std::fs::File;
use std::io::{self, BufRead, BufReader, Read, Write};
use std::os::unix::io::FromRawFd;
use std::path::Path;
use std::process;
use std::rc::Rc;

use serde_json::Value;

use crate::frames::{Input, Item};
use crate::library::{self, Exchange};
use crate::NodeId;

enum Transport {
    Pipes(BufReader<File>, File),
    Worker(Exchange),
}

impl Transport {
    fn open() -> Self {
        if let Some(exchange) = library::exchange() {
            return Self::Worker(exchange);
        }
        if !Path::new("/dev/fd/3").exists() || !Path::new("/dev/fd/4").exists() {
            eprintln!(
                "This program is an Ordeal node. Run it with `ordeal fuzz --exec COMMAND`, or \
                 replay\na recorded run with `COMMAND 3<node-events.jsonl 4>/dev/null`."
            );
            process::exit(1);
        }
        // SAFETY: both descriptors are open, and the wire protocol reserves them for this use.
        let (events, replies) = unsafe { (File::from_raw_fd(3), File::from_raw_fd(4)) };
        Self::Pipes(BufReader::with_capacity(1 << 16, events), replies)
    }
}

struct Streams {
    transport: Transport,
    /// Frames have replaced JSON lines.
    framed: bool,
    /// The unfinished reply, as the contents of a frame. Without frames, all effects are JSON.
    effects: Vec<u8>,
    /// The last line or frame. In a library, the reply that the next read passes on.
    buffer: Vec<u8>,
}

impl Streams {
    /// Returns the next line or frame, or nothing at the end of the events.
    fn receive(&mut self) -> io::Result<&[u8]> {
        let events = match &mut self.transport {
            Transport::Pipes(events, _) => events,
            // SAFETY: see `library::connect`. The borrow of `self` prevents another call.
            Transport::Worker(exchange) => unsafe {
                let mut size = self.buffer.len();
                let event = exchange(self.buffer.as_ptr(), &mut size);
                return Ok(std::slice::from_raw_parts(event, size));
            },
        };
        let mut size = [0; 4];
        self.buffer.clear();
        if !self.framed {
            events.read_until(b'\n', &mut self.buffer)?;
        } else if events.read_exact(&mut size).is_ok() {
            self.buffer.resize(u32::from_le_bytes(size) as usize, 0);
            events.read_exact(&mut self.buffer)?;
        }
        Ok(&self.buffer)
    }

    /// Sends `buffer`, which is a line without its newline, or a frame without its size.
    fn send(&mut self) {
        if let Transport::Pipes(_, replies) = &mut self.transport {
            let _ = io::stdout().flush(); // A trace shows the output with its event.
            if self.framed {
                let size = self.buffer.len() as u32;
                self.buffer.splice(..0, size.to_le_bytes());
            } else {
                self.buffer.push(b'\n');
            }
            let written = replies.write_all(&self.buffer);
            written.expect("cannot write descriptor 4");
        }
    }
}

/// The streams and the effects of the current event, which all nodes share.
#[derive(Clone)]
pub(crate) struct Channel(Rc<RefCell<Streams>>);

impl Channel {
    pub fn open() -> Self {
        Self(Rc::new(RefCell::new(Streams {
            transport: Transport::open(),
            framed: false,
            effects: Vec::new(),
            buffer: Vec::new(),
        })))
    }

    /// Stores the next event. Returns false at the end of the events.
    pub fn read(&self, event: &mut Input) -> bool {
        let mut streams = self.0.borrow_mut();
        let framed = streams.framed;
        match streams.receive().expect("cannot read descriptor 3") {
            [] => return false,
            frame if framed => event.read_frame(frame),
            line => event.read_json(line),
        }
        true
    }

    /// Sends a reply that is not a list of effects.
    pub fn write(&self, reply: &Value) {
        let mut streams = self.0.borrow_mut();
        streams.buffer = reply.to_string().into_bytes();
        streams.send();
    }

    /// Handles the event `frames`.
    pub fn start_frames(&self) {
        self.write(&library::offer());
        self.0.borrow_mut().framed = true;
    }

    /// Adds an effect as JSON.
    pub fn push(&self, effect: Value) {
        write!(self.0.borrow_mut().effects, ",{effect}").expect("a vector accepts all bytes");
    }

    /// Adds a frequent effect, without building a JSON value.
    pub fn emit(&self, action: &str, members: &[(&str, Item)]) {
        let streams = &mut *self.0.borrow_mut();
        let out = &mut streams.effects;
        if streams.framed {
            Item::Name(action).write_binary("do", out);
            for (name, value) in members {
                value.write_binary(name, out);
            }
            return;
        }
        out.extend(b",{");
        Item::Name(action).write_json("do", out);
        for (name, value) in members {
            out.push(b',');
            value.write_json(name, out);
        }
        out.push(b'}');
    }

    pub fn discard_effects(&self) {
        self.0.borrow_mut().effects.clear();
    }

    pub fn flush_effects(&self) {
        let streams = &mut *self.0.borrow_mut();
        if streams.framed {
            std::mem::swap(&mut streams.buffer, &mut streams.effects);
        } else {
            streams.buffer = [b"[", streams.effects.get(1..).unwrap_or_default(), b"]"].concat();
        }
        streams.effects.clear();
        streams.send();
    }

    /// Ends the reply with a query, and returns the event that responds to it.
    pub fn query(&self, effect: Value) -> Value {
        let mut response = Input::default();
        self.push(effect);
        self.flush_effects();
        if !self.read(&mut response) {
            process::exit(0);
        }
        response.json
    }
}

pub(crate) fn encode(data: &[u8]) -> String {
    base64::encode(data)
}

/// Reads a member of an event. An absent member is zero or empty.
pub(crate) trait Member: Sized {
    fn integer(&self) -> u64;
    fn text(&self) -> &str;
    fn list<T>(&self, parse: impl Fn(&Self) -> T) -> Vec<T>;

    fn node(&self) -> NodeId {
        self.integer() as NodeId
    }

    fn bytes(&self) -> Vec<u8> {
        base64::decode(self.text()).expect("an event has invalid base64")
    }
}

impl Member for Value {
    fn integer(&self) -> u64 {
        match self {
            Value::String(digits) => digits.parse().expect("an event has an invalid integer"),
            number => number.as_u64().unwrap_or_default(),
        }
    }

    fn text(&self) -> &str {
        self.as_str().unwrap_or_default()
    }

    fn list<T>(&self, parse: impl Fn(&Self) -> T) -> Vec<T> {
        self.as_array().into_iter().flatten().map(parse).collect()
    }
}
