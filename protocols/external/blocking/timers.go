//go:build ordeal_overlay

package blocking

// This file multiplexes a node's timers onto one timer of Ordeal, so pauses and clock drift apply
// to them. Every event first fires the due timers. Thus a timer needs no event of its own while no
// goroutine waits for it.

import (
	"container/heap"
	"runtime"
	"time"
)

const (
	// Timers are a little late, as real ones are: code expects time.Since(t) > d after Sleep(d).
	latenessMin = time.Microsecond
	latenessMax = 50 * time.Microsecond

	delayMax = int64(1000 * 24 * time.Hour) // Longer than any run, and far from an overflow.
)

type timer = runtime.SimTimer

// after calls fire, which must not block, after a delay.
func (s *scheduler) after(delay time.Duration, fire func()) *timer {
	t := &timer{Fire: fire}
	s.Arm(t, int64(delay))
	return t
}

// cancel stops a timer, unless it has fired.
func (s *scheduler) cancel(t *timer) { s.Disarm(t) }

// Arm starts a stopped timer.
func (s *scheduler) Arm(t *timer, delay int64) {
	if delay < 0 {
		delay = 0
	} else if delay > delayMax {
		delay = delayMax
	}
	t.When, t.Rank = s.sim.Monotonic+delay, s.random()
	heap.Push(&s.timers, t)
}

// Disarm stops a timer, and reports whether it was running.
func (s *scheduler) Disarm(t *timer) bool {
	running := t.Position > 0
	if running {
		heap.Remove(&s.timers, t.Position-1)
	}
	return running
}

func (s *scheduler) fireTimers() {
	for now := s.sim.Monotonic; len(s.timers) > 0 && s.timers[0].When < now; {
		t := heap.Pop(&s.timers).(*timer)
		t.Expire()
		if t.Period > 0 {
			s.Arm(t, t.Period-(now-t.When)%t.Period) // A ticker drops the ticks that it has missed.
		}
	}
}

// timerExpired records that Ordeal's timer is no longer set.
func (s *scheduler) timerExpired() { s.wakeAt = 0 }

func (s *scheduler) setWakeTimer() {
	if when := s.timers.firstAwaited(0, never); when != never && when != s.wakeAt {
		s.wakeAt = when
		lateness := latenessMin + time.Duration(s.random()%uint64(latenessMax-latenessMin))
		s.env.SetTimer(wakeTimer, 0, time.Duration(when-s.sim.Monotonic)+lateness)
	}
}

// timerHeap implements heap.Interface.
type timerHeap []*timer

// firstAwaited returns the least of limit and the deadlines of the awaited timers in a subtree.
func (h timerHeap) firstAwaited(root int, limit int64) int64 {
	if root >= len(h) || h[root].When >= limit {
		return limit
	}
	if h[root].Awaited() {
		return h[root].When
	}
	return h.firstAwaited(2*root+2, h.firstAwaited(2*root+1, limit))
}

func (h timerHeap) Len() int { return len(h) }

func (h timerHeap) Less(i, j int) bool {
	return h[i].When < h[j].When || h[i].When == h[j].When && h[i].Rank < h[j].Rank
}

func (h timerHeap) Swap(i, j int) {
	h[i], h[j] = h[j], h[i]
	h[i].Position, h[j].Position = i+1, j+1
}

func (h *timerHeap) Push(item any) {
	t := item.(*timer)
	*h = append(*h, t)
	t.Position = len(*h)
}

func (h *timerHeap) Pop() any {
	last := len(*h) - 1
	t := (*h)[last]
	*h, t.Position = (*h)[:last], 0
	return t
}
