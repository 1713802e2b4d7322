package ordeal

// This file rejects an invalid effect at the call. That panic has the caller's line, which Ordeal's
// own checks lack.

import "fmt"

// declaredNames is a list of the Protocol, with the number of fields of each name.
type declaredNames struct {
	list   string
	fields map[string]int
}

type declarations struct {
	messages, events, inspectors, timers, observes, coverage declaredNames
}

func declare(list string, names ...string) declaredNames {
	declared := declaredNames{list, map[string]int{}}
	for _, name := range names {
		declared.fields[name] = 0
	}
	return declared
}

func declarationsOf(protocol Protocol) declarations {
	d := declarations{
		messages:   declare("Messages"),
		events:     declare("Events"),
		inspectors: declare("Inspectors"),
		timers:     declare("Timers", protocol.Timers...),
		observes:   declare("Observes", protocol.Observes...),
		coverage:   declare("Coverage", protocol.Coverage...),
	}
	for _, message := range protocol.Messages {
		d.messages.fields[message.Name] = len(message.Fields)
	}
	for _, event := range protocol.Events {
		d.events.fields[event.Name] = len(event.Fields)
	}
	d.inspectors.fields["Status"] = len(protocol.Inspectors)
	return d
}

func (d declaredNames) require(name string, count int) {
	declared, isListed := d.fields[name]
	if !isListed {
		panic(fmt.Sprintf("%q is not listed in Protocol.%s", name, d.list))
	}
	if declared != count {
		panic(fmt.Sprintf("%q has %d values, but Protocol.%s declares %d", name, count, d.list, declared))
	}
}

func nodeNumber(node int) uint64 {
	if node < 0 {
		panic(fmt.Sprintf("the node is %d; accepted: a number from 0", node))
	}
	return uint64(node)
}
