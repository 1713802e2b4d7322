package mitlab

// This file has the tester's checks of a healed cluster that Ordeal's own checkers do not cover.

import (
	"fmt"

	"ordeal.invalid/mitlab/process"
	"ordeal.invalid/ordeal"
)

// declareEventually adds an invariant: after the heal, each event of the type begin has been followed
// by one of the type end with the same node and field, or by a crash. The Data of begin is the message.
func declareEventually(protocol *ordeal.Protocol, name, summary, begin, end string, field ...string) {
	track := func(m *ordeal.Monitor, event ordeal.Event) {
		open := ordeal.State[[]ordeal.Event](m)
		remaining := (*open)[:0]
		for _, e := range *open {
			ends := event.Type == "node_crashed" || field == nil || e.Fields[0] == event.Fields[0]
			if e.Node != event.Node || !ends {
				remaining = append(remaining, e)
			}
		}
		if *open = remaining; event.Type == begin {
			*open = append(remaining, event)
		}
	}
	check := func(m *ordeal.Monitor) {
		var oldest ordeal.Event
		for _, e := range *ordeal.State[[]ordeal.Event](m) {
			if ordeal.Set(m.Up...)&ordeal.Set(e.Node) != 0 {
				oldest = e
				break
			}
		}
		m.Link(oldest)
		m.Require(oldest.Type == "", "on n%d, %s", oldest.Node+1, oldest.Data)
	}
	protocol.Events = append(protocol.Events,
		ordeal.EventType{Name: begin, Fields: field}, ordeal.EventType{Name: end, Fields: field})
	protocol.Invariants = append(protocol.Invariants, ordeal.Invariant{Name: name, Summary: summary,
		Kind: "eventually", Events: []string{begin, end, "node_crashed"}, OnEvent: track, Check: check})
}

func declareLogSize(protocol *ordeal.Protocol) {
	declareEventually(protocol, "log-trimmed", "Snapshots limit the size of Raft's saved state.",
		"log_too_large", "log_trimmed")
}

// checkLogSize reports if Raft's saved state has crossed a limit, in bytes. That state may also have
// a copy of the snapshot.
func (n *node) checkLogSize(limit int) {
	size := process.SavedBytes()
	oversized := n.snapshotEvery > 0 && size > limit && size > limit+2*len(n.persister.ReadSnapshot())
	if oversized && !n.oversized {
		n.ReportData("log_too_large", fmt.Appendf(nil, "Raft's saved state stays above %d bytes", limit))
	} else if !oversized && n.oversized {
		n.Report("log_trimmed")
	}
	n.oversized = oversized
}
