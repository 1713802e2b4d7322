package programs

import (
	"fmt"
	"io"
	"time"
)

// Totals counts distinct outcomes, summed over programs.
type Totals struct{ Programs, Allowed, Seen int }

// Check executes the program of a seed several times at once, and writes its outcomes to log. It
// panics if the model does not allow one. Threads may block forever, so it reads the outcomes after
// they have not changed for the time quiet.
func (totals *Totals) Check(seed int64, repeats int, quiet time.Duration, log io.Writer) {
	p, executions := generate(seed), make([]*execution, repeats)
	for i := range executions {
		executions[i] = start(p)
	}
	outcomes := settle(executions, quiet)
	allowed, seen := allowedOutcomes(p, SynchronousTimers()), map[outcome]bool{}
	for i, o := range outcomes {
		if !allowed[o] { // A busy machine or a paused node may need more time.
			o = settle(executions[i:i+1], time.Second)[0]
		}
		if !allowed[o] {
			fmt.Printf("program %d: %+v\noutcome: %v\nallowed: %v\n", seed, *p, o, allowed)
			panic("Go does not allow this outcome")
		}
		seen[o] = true
		fmt.Fprint(log, o)
	}
	totals.Programs++
	totals.Allowed += len(allowed)
	totals.Seen += len(seen)
}

// SynchronousTimers reports whether timers should have the semantics of Go 1.23.
func SynchronousTimers() bool { return cap(time.After(0)) == 0 }

func settle(executions []*execution, quiet time.Duration) []outcome {
	outcomes := make([]outcome, len(executions))
	for unchanged := 0; unchanged < 3; unchanged++ {
		time.Sleep(quiet / 2)
		for i, e := range executions {
			if o := e.outcome(); o != outcomes[i] {
				outcomes[i], unchanged = o, 0
			}
		}
	}
	return outcomes
}

// Survey checks the first programs, and prints the totals.
func Survey(count int, quiet time.Duration) (totals Totals) {
	const repeats = 30
	for seed := 0; seed < count; seed++ {
		totals.Check(int64(seed), repeats, quiet, io.Discard)
	}
	fmt.Printf("synchronous timers: %v\n%+v\n", SynchronousTimers(), totals)
	return totals
}
