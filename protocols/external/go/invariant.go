package ordeal

import (
	"encoding/json"
	"fmt"
	"time"
)

// EventType declares an event for Env.Report, with the names of its integers.
type EventType struct {
	Name   string   `json:"name"`
	Fields []string `json:"fields,omitempty"`
	// A Durable event waits for the syncs that the node has requested, and a crash discards it.
	Durable bool `json:"durable,omitempty"`
}

// Invariant is a checker of your own. In each run, it gets one Monitor that receives events from
// all nodes and survives their crashes. Keep its data in State, and share none with a node.
type Invariant struct {
	// Name has lower-case letters, digits and hyphens.
	Name string `json:"name"`
	// Summary states the property in one sentence.
	Summary string `json:"summary"`
	// Kind is "always" (the default), "eventually" or "sometimes".
	Kind string `json:"kind,omitempty"`
	// Events are the types that OnEvent receives. The default is all of Protocol.Events.
	Events []string `json:"events,omitempty"`
	// AcrossGroups makes one Monitor cover all groups of the protocol.
	AcrossGroups bool                  `json:"across_groups,omitempty"`
	OnEvent      func(*Monitor, Event) `json:"-"`
	// Check is for "eventually". It is called after the heal, until all its requirements are true.
	// For the other kinds it is optional, and is called after each event.
	Check func(*Monitor) `json:"-"`
}

// Event is an event that a node or the simulator reported.
type Event struct {
	Type   string
	Node   int
	Fields []uint64
	Data   []byte
	Digest uint64        // Of Data, or of the command of a built-in event; 0 if there is none.
	Time   time.Duration // True simulated time.

	id uint64
}

// Report reports an event of a type in Protocol.Events to the custom invariants.
func (e *Env) Report(eventType string, fields ...uint64) { e.ReportData(eventType, nil, fields...) }

// ReportData reports an event that includes bytes.
func (e *Env) ReportData(eventType string, data []byte, fields ...uint64) {
	e.channel.declared.events.require(eventType, len(fields))
	e.do("report").text("type", eventType).list("fields", fields).bytes("data", data)
}

// Monitor is the instance of an Invariant in one run.
type Monitor struct {
	Members []int         // The monitored nodes.
	Up      []int         // The running nodes. For "eventually", Check sees only healed ones.
	Now     time.Duration // True simulated time.

	channel   *channel
	invariant *Invariant
	options   map[string]json.RawMessage
	state     any
	firsts    map[any]Event
	call      call
}

// call is one call of OnEvent or Check. Its first false requirement freezes message and linked.
type call struct {
	event   *Event
	passed  uint64
	failed  bool
	message string
	linked  []uint64
	lasting int // The number of links that apply to all requirements of the call.
}

// State returns the monitor's data, which starts as the zero T. Use one type for each invariant.
func State[T any](m *Monitor) *T {
	if m.state == nil {
		m.state = new(T)
	}
	return m.state.(*T)
}

// Option is like Env.Option.
func (m *Monitor) Option(name string, target any) { readOption(m.options, name, target) }

// Require counts one check, and returns the condition. If that is false, the message describes the
// violation. For "sometimes", one true condition is enough.
func (m *Monitor) Require(condition bool, format string, arguments ...any) bool {
	if condition {
		m.call.passed++
	} else if !m.call.failed {
		m.call.failed, m.call.message = true, fmt.Sprintf(format, arguments...)
	}
	if !m.call.failed {
		m.call.linked = m.call.linked[:m.call.lasting]
	}
	return condition
}

// Link adds earlier events to the report of the next Require. It ignores a zero Event.
func (m *Monitor) Link(events ...Event) {
	for _, event := range events {
		if !m.call.failed && event.Type != "" {
			m.call.linked = append(m.call.linked, event.id)
		}
	}
}

// First returns the first event that had this key, and links it to a violation in this call of
// OnEvent. If there is none, it stores the current event and returns false. The key must be
// comparable, and 1 and uint64(1) are different keys.
func (m *Monitor) First(key any) (Event, bool) {
	if m.call.event == nil {
		panic("First is allowed only in OnEvent")
	}
	first, found := m.firsts[key]
	if !found {
		m.firsts[key] = *m.call.event
	}
	m.Link(first)
	m.call.lasting = len(m.call.linked)
	return first, found
}

// Inspect returns the value of a node's inspector, or 0 if the node is not in Up.
func (m *Monitor) Inspect(node int, inspector string) uint64 {
	m.channel.effects.begin("get").text("function", "inspect").text("name", inspector).
		list("fields", []uint64{uint64(node)})
	result, _ := m.channel.query().result()
	return result[0]
}

type monitorKey struct {
	name  string
	group int
}

type monitors struct {
	invariants []Invariant
	running    map[monitorKey]*Monitor
}

func (all monitors) dispatch(e *event, c *channel) {
	reply := &c.effects
	key := monitorKey{e.Name, e.Group}
	for i := range all.invariants {
		if e.Start && all.invariants[i].Name == e.Name {
			all.running[key] = &Monitor{
				Members: e.Members, invariant: &all.invariants[i], options: e.Options,
				firsts: map[any]Event{}, channel: c,
			}
		}
	}
	m := all.running[key]
	m.Up, m.Now, m.call = e.Up, e.Now, call{}
	switch {
	case e.Event == "check" && m.invariant.Check == nil:
		panic(`an "eventually" invariant needs Check`)
	case e.Event == "check":
		m.invariant.Check(m)
	case m.invariant.OnEvent == nil:
		panic("an invariant needs OnEvent")
	default:
		m.call.event = &Event{
			e.Type, e.Node, integers(e.Fields), e.Data, uint64(e.Digest), e.Now, uint64(e.ID),
		}
		m.invariant.OnEvent(m, *m.call.event)
		m.call.event = nil
		if m.invariant.Kind != "eventually" && m.invariant.Check != nil {
			m.invariant.Check(m)
		}
	}
	reply.begin("assert").flag("ok", true).number("value", m.call.passed)
	if m.call.failed {
		reply.begin("assert").flag("ok", false).text("text", m.call.message).
			list("list", m.call.linked)
	}
}
