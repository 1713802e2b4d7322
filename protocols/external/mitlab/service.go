package mitlab

// This file runs a solution's key-value server. Each node also has a few of the solution's clerks,
// which perform the requests of Ordeal's clients.
//
// Each write adds a word to a key's string: "op3=7 op5=2 ". Ordeal checks the last word as a
// register, and an invariant checks the others. A check of whole strings would take exponential
// time in the number of appends that time out.

import (
	"fmt"
	"reflect"
	"strconv"
	"strings"
	"time"

	"ordeal.invalid/mitlab/labrpc"
	"ordeal.invalid/mitlab/process"
	"ordeal.invalid/ordeal"
)

const (
	clerksPerNode = 2
	clerkTimeout  = time.Second // For a lost call, and for a request that waits for a clerk.
)

func declareService(protocol *ordeal.Protocol, solution *Solution) {
	protocol.Name, protocol.StateMachine = "lab-kv", "register"
	protocol.FuzzScenarios = fuzzScenarios("mix: {read: 50%, write: 50%}")
	protocol.Events = []ordeal.EventType{{Name: "get_returned", Fields: []string{"key"}}}
	protocol.Invariants = []ordeal.Invariant{{Name: "append-order", Events: []string{"get_returned"}, OnEvent: checkAppendOrder,
		Summary: "Each append takes effect once, and all reads show it at the same place."}}
	declareEventually(protocol, "clerk-returns", "Each operation of a clerk completes after the heal.",
		"clerk_waits", "clerk_returned", "op")
	if solution.ServiceCompacts {
		declareLogSize(protocol)
	}
}

func checkAppendOrder(m *ordeal.Monitor, get ordeal.Event) {
	predecessors := ordeal.State[map[string]string](m)
	if *predecessors == nil {
		*predecessors = map[string]string{}
	}
	previous := fmt.Sprint("the start of key ", get.Fields[0])
	for _, word := range strings.Fields(string(get.Data)) {
		known, seen := (*predecessors)[word]
		m.Require(!seen || known == previous, "Get has returned %s after %s, and also after %s", word, known, previous)
		(*predecessors)[word], previous = previous, word
	}
}

func bootService(n *node) {
	maxRaftState := -1
	if n.snapshotEvery > 0 {
		maxRaftState = 100 * n.snapshotEvery
	}
	startServer(n, maxRaftState)
	if n.raft == nil {
		panic("the key-value server has no field that holds its Raft")
	}
	n.network.serve(n.raft)
	n.OnIdle = func() {
		n.observe()
		if n.solution.ServiceCompacts {
			n.checkLogSize(6000 + 2*maxRaftState) // The tester allows 8000 for 1000.
		}
		if maxRaftState < 0 && len(n.persister.ReadSnapshot()) > 0 {
			panic("the server has saved a snapshot, although maxraftstate is -1")
		}
	}

	idle := make(chan *clerk, clerksPerNode)
	n.OnRequest = func(request ordeal.Request) {
		timer := time.NewTimer(clerkTimeout)
		select {
		case c := <-idle:
			timer.Stop()
			c.perform(request)
			idle <- c
		case <-timer.C:
			n.Refuse(request.ID)
		}
	}
	for i := 0; i < clerksPerNode; i++ {
		time.Sleep(time.Duration(1 + n.Rand.Intn(1e7))) // Some clerks take their ID from the clock.
		idle <- newClerk(n)
	}
}

// startServer calls StartKVServer, and finds the server's Raft.
func startServer(n *node, maxRaftState int) {
	start := n.solution.StartKVServer
	if reflect.TypeOf(start).NumIn() == 4 { // Before 2025.
		server := invoke(start, n.peers(), n.ID, n.persister, maxRaftState)[0].Interface()
		n.network.serve(server)
		for _, f := range process.Fields(server) {
			if rf, ok := f.Interface().(raft); ok && n.raft == nil {
				n.raft = rf
			}
		}
		return
	}
	const group = 0
	services := invoke(start, n.peers(), group, n.ID, n.persister, maxRaftState)[0]
	for i := 0; i < services.Len(); i++ {
		service := services.Index(i).Interface()
		n.network.serve(service)
		if rf, ok := service.(raft); ok {
			n.raft = rf
		}
	}
}

type clerk struct {
	node      *node
	object    reflect.Value // The result of MakeClerk.
	versioned bool          // Since 2025, Put takes a version, and there is no Append.
	calls     int           // For the current request.
}

func newClerk(n *node) *clerk {
	c := &clerk{node: n, versioned: reflect.TypeOf(n.solution.MakeClerk).NumIn() == 2}
	ends := n.ends(c.pace)
	if !c.versioned {
		c.object = invoke(n.solution.MakeClerk, ends)[0]
		return c
	}
	client, names := &labrpc.Client{Ends: map[string]*labrpc.ClientEnd{}}, []string{}
	for i, end := range ends {
		names = append(names, fmt.Sprint("server-0-", i))
		client.Ends[names[i]] = end
	}
	c.object = invoke(n.solution.MakeClerk, client, names)[0]
	return c
}

// pace delays repeated calls, because many clerks retry without a pause. It returns the timeout.
func (c *clerk) pace(int) time.Duration {
	if c.calls++; c.calls > 2*len(c.node.Members) {
		time.Sleep(40 * time.Millisecond)
	}
	return clerkTimeout
}

func (c *clerk) invoke(method string, arguments ...any) []reflect.Value {
	return invoke(c.object.MethodByName(method).Interface(), arguments...)
}

func (c *clerk) perform(request ordeal.Request) {
	number := operationNumber(request.ID)
	key, word := fmt.Sprint(request.Key), fmt.Sprintf("op%d=%d ", number, request.Value)
	method := "Append"
	if number%4 == 0 {
		method = "Put"
	}
	c.calls = 0
	c.node.ReportData("clerk_waits", fmt.Appendf(nil, "the clerk's operation %d has not returned", number), number)
	defer c.node.Report("clerk_returned", number)
	switch {
	case request.Op == "cas":
		c.node.Refuse(request.ID)
	case request.Op == "read":
		text := c.invoke("Get", key)[0].String()
		c.node.ReportData("get_returned", []byte(text), request.Key)
		c.node.ReplyValue(request.ID, lastValue(text))
	case c.versioned:
		c.update(request.ID, method, key, word)
	default:
		c.invoke(method, key, word)
		c.node.ReplyOK(request.ID, true)
	}
}

// update reads a key's version, and writes with that version.
func (c *clerk) update(id uint64, method, key, text string) {
	old := c.invoke("Get", key)
	if method == "Append" {
		text = old[0].String() + text
	}
	switch result := c.invoke("Put", key, text, old[1].Interface())[0].String(); result {
	case "OK":
		c.node.ReplyOK(id, true)
	case "ErrVersion": // This promises that the write had no effect.
		c.node.Refuse(id)
	case "ErrMaybe":
		c.node.Abandon(id)
	default:
		panic(fmt.Sprintf("Clerk.Put returned %q for a version that Clerk.Get had returned", result))
	}
}

// lastValue returns 0 for the empty string.
func lastValue(text string) uint64 {
	value, err := strconv.ParseUint(strings.TrimSpace(text[strings.LastIndex(text, "=")+1:]), 10, 64)
	if err != nil && text != "" {
		panic(fmt.Sprintf("Clerk.Get returned %q, which no client wrote", text))
	}
	return value
}
