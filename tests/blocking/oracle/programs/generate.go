// Package programs generates small concurrent programs, executes them with goroutines, and compares
// their outcomes with those that a model of Go allows. It works with and without the overlay.
package programs

import (
	"math/rand"
	"time"
)

const (
	threadsMax = 3
	stepsMax   = 8 // In one thread.

	// The channels 0 and 1 are ordinary ones.
	timerChannel = 2
)

// A program has two channels, a timer, an atomic variable, and one of each type of package sync.
// Its last thread starts through time.AfterFunc.
type program struct {
	capacities [2]int
	delay      time.Duration // Of every timer and sleep.
	threads    [][]step
}

type step struct {
	operation string
	value     int8         // Unique in the program. The step sends or stores it.
	cases     []selectCase // For "select" and "poll", which has a default case. "close" has one.
}

type selectCase struct {
	channel int
	sends   bool
}

// An outcome holds the result of each step. A positive result is a value. The second case of a
// select adds secondCase.
type outcome [threadsMax][stepsMax]int8

const (
	unfinished int8 = -iota
	yes             // Also the result of a step that returns nothing.
	no              // Also the result of a default case.
	closed
	panicked
	early // A timer has expired too soon.

	initialValue = threadsMax*stepsMax + 1
	secondCase   = 64
)

func resultOf(condition bool) int8 {
	if condition {
		return yes
	}
	return no
}

// Each program uses two themes, so that its steps interact.
var themes = [][]string{
	{"select", "select", "select", "poll", "close"},
	{"select", "poll", "swap"},
	{"lock", "lock", "trylock", "swap"},
	{"read-lock", "write-lock", "swap"},
	{"wait", "signal", "broadcast"},
	{"reset", "stop", "sleep", "select", "poll"},
	{"once", "join", "cancel", "sleep", "gosched", "swap"},
}

var unlocks = map[string]string{
	"lock": "unlock", "read-lock": "read-unlock", "write-lock": "write-unlock",
}

func generate(seed int64) *program {
	r := rand.New(rand.NewSource(seed))
	p := &program{
		capacities: [2]int{r.Intn(2), r.Intn(3)},
		delay:      time.Duration(r.Intn(3)) * 30 * time.Microsecond,
		threads:    make([][]step, 2+r.Intn(threadsMax-1)),
	}
	operations := append([]string{}, themes[r.Intn(len(themes))]...)
	operations = append(operations, themes[r.Intn(len(themes))]...)
	for t := range p.threads {
		for blocks := 2 + r.Intn(3); blocks > 0; blocks-- {
			if block := generateBlock(r, operations); len(p.threads[t])+len(block) <= stepsMax {
				p.threads[t] = append(p.threads[t], block...)
			}
		}
		for i := range p.threads[t] {
			p.threads[t][i].value = int8(t*stepsMax + i + 1)
		}
	}
	return p
}

func generateBlock(r *rand.Rand, operations []string) []step {
	s := step{operation: operations[r.Intn(len(operations))]}
	switch s.operation {
	case "lock", "read-lock", "write-lock":
		block := append([]step{s}, generateBlock(r, operations)...)
		if r.Intn(2) == 0 {
			block = append(block, step{operation: "swap"})
		}
		return append(block, step{operation: unlocks[s.operation]})
	case "wait":
		return []step{{operation: "lock"}, s, {operation: "unlock"}}
	case "close":
		s.cases = []selectCase{{channel: r.Intn(2)}}
	case "select", "poll":
		for count := 1 + r.Intn(2); count > 0; count-- {
			channel := r.Intn(timerChannel + 1)
			s.cases = append(s.cases, selectCase{channel, channel != timerChannel && r.Intn(2) == 0})
		}
	}
	return []step{s}
}
