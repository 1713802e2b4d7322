//go:build ordeal_overlay

package blocking

// This file decides whether a goroutine yields or sleeps at a lock or channel operation.
//
// Only explored functions have such scheduling points, and only at the node's own locks. Libraries
// fill their shared caches in the first run of a process, so a random choice there would make a run
// depend on earlier runs. A goroutine also has no points while it holds a shared lock or one of an
// unexplored library, which other nodes may need.

import (
	"runtime"
	"strings"
	"time"
	"unsafe"
)

const (
	yieldOdds = 4 // One point in 4 yields.

	// Time stands still during an event, so a loop that polls must sleep. It does so after this
	// many operations of explored functions, or this many others without a switch.
	spinOperations        = 1000
	spinLibraryOperations = 100_000
	goschedOperations     = 50 // The weight of runtime.Gosched.
	spinSleepMin          = 100 * time.Microsecond
	spinSleepMax          = 64 * spinSleepMin
)

type pointState struct {
	yields     bool          // The option "schedule" is "locks".
	operations int           // Those of explored functions, since the event or the last spin began.
	spinSleep  time.Duration // The length of the last sleep in a spin.
	spinEnd    time.Duration // Its end.
	slice      timeSlice
	usedLocks  map[unsafe.Pointer]bool // Those that a dependency has unlocked.
}

// timeSlice describes the running goroutine since it was last resumed.
type timeSlice struct {
	number        uint64 // The node's Switches.
	uninterrupted bool
	locks         int // The depth of locking, from the outermost lock that nodes may share.
	operations    int // Those that were not scheduling points.
}

// origin classifies the function that performs an operation.
type origin uint8

const (
	fromLibrary origin = iota
	fromExplored
	fromDependency // Outside the main module, and explored by default.
	fromSDK
)

var (
	explored             []string // Prefixes of function names.
	exploresDependencies bool
	origins              = map[uintptr]origin{} // A cache, by return address.
)

func originOf(caller uintptr) origin {
	result, found := origins[caller]
	if found {
		return result
	}
	code := runtime.FuncForPC(caller - 1)
	if file, _ := code.FileLine(caller - 1); exploresDependencies && !inStandardLibrary(file) {
		result = fromDependency
	}
	// The linker escapes dots in the last element of a package's path.
	function := strings.ReplaceAll(code.Name(), "%2e", ".")
	for _, prefix := range explored {
		if strings.HasPrefix(function, prefix) {
			result = fromExplored
		}
	}
	if inSDK(function) || strings.HasPrefix(function, "time.") {
		result = fromSDK // The overlay implements the timers of package time.
	}
	origins[caller] = result
	return result
}

func (s *scheduler) currentSlice() *timeSlice {
	if s.points.slice.number != s.sim.Switches {
		s.points.slice = timeSlice{number: s.sim.Switches}
	}
	return &s.points.slice
}

// uninterrupted calls f, which has no scheduling points until it returns or blocks.
func (s *scheduler) uninterrupted(f func()) {
	before := s.currentSlice().uninterrupted
	defer func() { s.currentSlice().uninterrupted = before }()
	s.currentSlice().uninterrupted = true
	f()
}

// Point is called at each operation. The lock may be nil.
func (s *scheduler) Point(operation runtime.SimOperation, caller uintptr, lock unsafe.Pointer) {
	slice, origin := s.currentSlice(), originOf(caller)
	if slice.uninterrupted || origin == fromSDK {
		return
	}
	if operation == runtime.SimUnlock && slice.locks > 0 {
		slice.locks--
	}
	if s.explores(origin, operation, lock) && slice.locks == 0 {
		if !s.sleepIfSpinning(1) && s.points.yields && operation != runtime.SimPoll {
			s.interrupt(caller, origin)
		}
		return
	}
	// A spin sleeps outside locks if it can.
	if slice.operations++; slice.operations > spinLibraryOperations*(1+slice.locks) {
		time.Sleep(spinSleepMax)
	}
	if operation == runtime.SimLock {
		s.currentSlice().locks++
	}
}

// explores reports whether an operation can be a scheduling point. In a dependency, a lock's first
// critical section has none: libraries such as protobuf lock a new cache entry once, to fill it.
func (s *scheduler) explores(from origin, operation runtime.SimOperation, lock unsafe.Pointer) bool {
	if from == fromLibrary || runtime.SimIsShared(lock) {
		return false
	}
	if from == fromExplored || lock == nil || s.points.usedLocks[lock] {
		return true
	}
	s.points.usedLocks[lock] = operation == runtime.SimUnlock
	return false
}

func (s *scheduler) interrupt(caller uintptr, from origin) {
	if duration := s.stallLength(caller, from); duration > 0 {
		s.env.Notef("%s stalls for %v", formatFrame(framesOf([]uintptr{caller})[0]), duration)
		time.Sleep(duration)
	} else if s.random()%yieldOdds == 0 {
		runtime.SimYield()
	}
}

// Gosched implements runtime.Gosched.
func (s *scheduler) Gosched() {
	if !s.sleepIfSpinning(goschedOperations) {
		runtime.SimYield()
	}
}

// sleepIfSpinning counts operations, and reports whether it has slept. Consecutive sleeps double,
// so that a long loop loses little simulated time, and an endless one costs little CPU time.
func (s *scheduler) sleepIfSpinning(operations int) bool {
	p := &s.points
	if p.operations += operations; p.operations < spinOperations {
		return false
	}
	if p.spinSleep == 0 || s.env.Now > p.spinEnd+p.spinSleep {
		p.spinSleep = spinSleepMin
	} else if p.spinSleep < spinSleepMax {
		p.spinSleep *= 2
	}
	p.operations, p.spinEnd = 0, s.env.Now+p.spinSleep
	time.Sleep(p.spinSleep)
	return true
}
