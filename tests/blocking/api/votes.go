package main

// This file has a protocol of its own, in which the first node requests the votes of the others.

import (
	"time"

	"ordeal.invalid/blocking"
	"ordeal.invalid/ordeal"
)

func serveVotes(promises []string) {
	blocking.Serve(ordeal.Protocol{
		Name: "votes", Timeout: time.Second, Observes: []string{"voted"},
		Bugs: []ordeal.Bug{{Name: "no-fsync", Breaks: "persist-before-send"}},
	}, blocking.Program{Boot: bootVoter, Methods: []string{"Vote", "Other"}, Promises: promises})
}

func bootVoter(n *blocking.Node, _ ordeal.Boot) {
	const term = 1
	n.OnCall = func(candidate int, _ string, _ []byte) []byte {
		n.Write([]byte{byte(candidate)})
		n.Observe("voted", term, uint64(candidate))
		if !n.Bug("no-fsync") {
			n.Flush()
		}
		return nil
	}
	if n.ID == 0 {
		for _, peer := range n.Peers {
			_, replied := n.Call(peer, "Vote", nil, time.Second)
			require(replied, "a vote")
		}
	}
}
