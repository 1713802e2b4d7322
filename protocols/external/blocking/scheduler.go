//go:build ordeal_overlay

package blocking

// This file runs a node's goroutines during an event. The names runtime.Sim* come from the overlay.

import (
	"math"
	"runtime"
	"runtime/debug"
	"time"
	"unsafe"

	"ordeal.invalid/ordeal"
)

const (
	stallPoint     = "stall"
	scheduleOption = "schedule"

	wallEpoch  = 1e18     // The wall clock starts in September 2001.
	stackMax   = 64 << 20 // Endless recursion fails sooner than with Go's limit of 1 GB.
	processIDs = 1 << 21  // Each boot gets one of this many.
	garbageMin = 16 << 20 // At least this many bytes are allocated between two collections.
)

// scheduler runs the goroutines of one boot of one node. It implements runtime.SimHost.
type scheduler struct {
	env        *ordeal.Env
	sim        runtime.SimNode
	wallOffset int64
	timers     timerHeap
	wakeAt     int64 // The deadline for which Ordeal's timer is set, or 0.
	points     pointState
	sites      siteTable
	usual      usualWaits
	sockets    socketTable
	failure    *ordeal.Failure
}

var (
	schedulers     = map[int]*scheduler{} // The last boot of each node.
	nextCollection uint64                 // The size of the heap that starts a collection.
)

// prepareRuntime adds the scheduler's declarations to a protocol. Call it once, before
// ordeal.Serve. The functions whose names have a prefix in explore get scheduling points; the
// default is all code outside the standard library.
func prepareRuntime(protocol *ordeal.Protocol, explore []string) {
	protocol.Timers = append(protocol.Timers, wakeTimer)
	protocol.Buggify = append(protocol.Buggify, ordeal.BuggifyPoint{
		Name: stallPoint, HindersProgress: true,
		Help: "A goroutine stalls at a lock or channel operation.",
	})
	protocol.Options = append(protocol.Options, ordeal.Option{
		Name: scheduleOption, Type: "choice",
		Default: "locks", Choices: []string{"fifo", "random", "locks"},
		Help: "The order of runnable goroutines. With locks, it is random, and goroutines also " +
			"yield at lock and channel operations.",
	})
	if explored, exploresDependencies = explore, len(explore) == 0; exploresDependencies {
		explored = []string{"main.", mainModule + ".", mainModule + "/"}
	}
	protocolTimeout = protocol.Timeout
	runtime.SimStarted = true
}

// newScheduler starts a boot, and ends the goroutines of the node's previous boot.
func newScheduler(env *ordeal.Env, isRestart bool) *scheduler {
	if len(schedulers) == 0 { // This overrides the settings of ordeal.Serve.
		runtime.GOMAXPROCS(1)
		debug.SetMaxStack(stackMax)
		debug.SetMemoryLimit(math.MaxInt64)
		debug.SetGCPercent(-1)
		collectGarbage()
		runtime.SimShare(nil)
	}
	usual := usualWaits{stacks: map[uintptr]bool{}}
	if previous := schedulers[env.ID]; previous != nil {
		runtime.SimKill(&previous.sim)
		if isRestart {
			usual = previous.usual
		}
	}
	var schedule string
	env.Option(scheduleOption, &schedule)
	s := &scheduler{env: env, usual: usual, points: pointState{yields: schedule == "locks"}}
	s.points.usedLocks = map[unsafe.Pointer]bool{}
	s.sim = runtime.SimNode{Host: s, Shuffle: schedule != "fifo", Hostname: hostname(env.ID)}
	s.sim.State = env.Rand.Uint64()
	s.sites = newSiteTable(env.Now, s.sim.State)
	s.sim.ProcessID = 2 + int(s.sim.State%processIDs)
	// Nodes that seed a generator from the clock must get different seeds, so their clocks differ
	// by less than a microsecond.
	s.wallOffset = wallEpoch + int64(s.random()%15*64) + int64(env.ID%64)
	schedulers[env.ID] = s
	return s
}

func (s *scheduler) random() uint64 { return s.sim.Next() }

// monotonic converts a time of Env.Now for the runtime. Package sync takes 0 for "no time".
func monotonic(now time.Duration) int64 { return int64(now) + 1 }

// run fires the due timers, calls start, and runs the goroutines until all are blocked. The
// function start must not block. If the node fails, run panics.
func (s *scheduler) run(start func()) {
	s.sim.Monotonic = monotonic(s.env.Now)
	s.sim.Wall = int64(s.env.Wall) + s.wallOffset
	s.points.operations = 0
	runtime.SimRun(&s.sim, func() {
		s.fireTimers()
		start()
	})
	if s.sim.Shared {
		panic("a node has used a channel, lock or timer of a goroutine outside the node, " +
			"probably through a package variable")
	}
	if s.failure != nil {
		panic(*s.failure)
	}
}

// finish ends an event.
func (s *scheduler) finish() {
	s.setWakeTimer()
	s.noteUsualWaits()
	collectGarbage()
}

// collectGarbage replaces Go's concurrent collector, which would preempt goroutines.
func collectGarbage() {
	if runtime.SimHeap() <= nextCollection {
		return
	}
	// runtime.GC yields after each span that it sweeps. In a library, this goroutine is locked to
	// its thread, so each of its yields would switch threads twice.
	done := make(chan struct{})
	go func() {
		runtime.GC()
		close(done)
	}()
	<-done
	nextCollection = 3*runtime.SimHeap() + garbageMin
}
