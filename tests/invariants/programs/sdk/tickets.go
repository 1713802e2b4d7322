// The protocol of tickets.c as an external node. The argument "panics" makes a monitor panic.
package main

import (
	"os"
	"strconv"
	"time"

	"ordeal"
)

const (
	period       = 10 * time.Millisecond
	lastTicketAt = 305 * time.Millisecond
)

type node struct {
	env    *ordeal.Env
	ticket uint64
}

func boot(env *ordeal.Env, disk ordeal.Boot) ordeal.Node {
	n := &node{env: env}
	if !env.Bug("forgets-counter") {
		n.ticket, _ = strconv.ParseUint(string(disk.Cells[0]), 10, 64)
	}
	if env.ID == 0 {
		env.SetTimer("tick", 0, period)
	}
	return n
}

func (n *node) OnRequest(ordeal.Request) {}

func (n *node) OnTimer(string, uint64) {
	issues := n.env.Now < lastTicketAt && !n.env.Bug("never-issues")
	if issues {
		n.ticket++
		n.env.Put(0, strconv.AppendUint(nil, n.ticket, 10))
		n.env.Barrier()
		n.env.ReportData("issued", []byte("ticket"), n.ticket)
	}
	if issues || !n.env.Bug("announces-once") {
		for _, peer := range n.env.Peers {
			n.env.Send(peer, "Announce", nil, n.ticket)
		}
	}
	n.env.SetTimer("tick", 0, period)
}

func (n *node) OnMessage(message ordeal.Message) {
	if message.Fields[0] > n.ticket {
		n.env.Report("learned", message.Fields[0], n.ticket)
		n.ticket = message.Fields[0]
	}
}

var unique = ordeal.Invariant{
	Name: "unique-tickets", Summary: "No ticket is issued twice.", Events: []string{"issued"},
	OnEvent: func(m *ordeal.Monitor, event ordeal.Event) {
		if string(event.Data) != "ticket" || len(os.Args) > 1 {
			panic("planted")
		}
		_, repeated := m.First(event.Fields[0])
		m.Require(!repeated, "ticket %d was issued twice", event.Fields[0])
	},
}

type learning struct {
	known [3]uint64
	last  ordeal.Event
}

var allLearn = ordeal.Invariant{
	Name: "all-learn", Summary: "Every node learns the last ticket.", Kind: "eventually",
	OnEvent: func(m *ordeal.Monitor, event ordeal.Event) {
		state := ordeal.State[learning](m)
		state.known[event.Node] = event.Fields[0]
		if event.Type == "issued" {
			state.last = event
		}
	},
	Check: func(m *ordeal.Monitor) {
		state := ordeal.State[learning](m)
		for _, id := range m.Up {
			if state.last.Fields != nil {
				m.Link(state.last)
				m.Require(state.known[id] >= state.last.Fields[0],
					"n%d has not learned the last ticket", id+1)
			}
		}
	},
}

type skipping struct {
	announced uint64
	gap       bool
}

var skips = ordeal.Invariant{
	Name: "skips-tickets", Summary: "A node misses a ticket and catches up.",
	Kind: "sometimes", Events: []string{"delivered_Announce", "learned"},
	OnEvent: func(m *ordeal.Monitor, event ordeal.Event) {
		state := ordeal.State[skipping](m)
		if event.Type == "delivered_Announce" {
			state.announced = event.Fields[1]
		}
		state.gap = event.Type == "learned" && state.announced > event.Fields[1]+1
	},
	Check: func(m *ordeal.Monitor) { m.Require(ordeal.State[skipping](m).gap, "no gap") },
}

func main() {
	ordeal.Serve(ordeal.Protocol{
		Name:     "tickets",
		Timeout:  period,
		Messages: []ordeal.MessageType{{Name: "Announce", Fields: []ordeal.Field{{Name: "ticket"}}}},
		Timers:   []string{"tick"},
		Survives: map[string]any{"needs_everyone_back": true},
		Bugs: []ordeal.Bug{
			{Name: "forgets-counter", Breaks: "unique-tickets"},
			{Name: "announces-once", Breaks: "all-learn"},
			{Name: "never-issues", Breaks: "skips-tickets"},
		},
		Events: []ordeal.EventType{
			{Name: "issued", Fields: []string{"ticket"}, Durable: true},
			{Name: "learned", Fields: []string{"ticket", "previous"}},
		},
		Invariants: []ordeal.Invariant{unique, allLearn, skips},
	}, boot)
}
