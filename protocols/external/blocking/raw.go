//go:build ordeal_overlay

package blocking

// This file implements syscall.RawConn for a socket. As in Go's poller, waiting is edge-triggered:
// a callback that returns false runs again after the next change, even if unread bytes remain.

import (
	"net"
	"syscall"
	"time"
)

// readiness has the state of one direction of a stream. Each change of it is an edge.
type readiness struct {
	offset           uint64
	shutDown, broken bool
}

func (s *socket) RawControl(callback func(uintptr)) error {
	if s.node.scheduler.sockets.byDescriptor[s.descriptor] == nil {
		return net.ErrClosed
	}
	callback(uintptr(s.descriptor))
	return nil
}

func (s *socket) RawRead(callback func(uintptr) bool) error {
	c := s.stream
	if c == nil {
		return syscall.ENOTCONN
	}
	s.reading.Lock()
	defer s.reading.Unlock()
	return s.retry(callback, &c.readDeadline, func() readiness { return readiness{c.received, c.readClosed, c.broken} })
}

func (s *socket) RawWrite(callback func(uintptr) bool) error {
	c := s.stream
	if c == nil {
		return syscall.ENOTCONN
	}
	if err := c.await(&c.writeDeadline, func() bool { return !c.writing }); err != nil {
		return err
	}
	c.writing = true
	defer func() {
		c.writing = false
		c.changed.broadcast()
	}()
	return s.retry(callback, &c.writeDeadline, func() readiness { return readiness{c.acked, c.finished, c.broken} })
}

// retry runs a callback at once and after each edge, until it returns true.
func (s *socket) retry(callback func(uintptr) bool, deadline *time.Time, state func() readiness) error {
	c, scheduler := s.stream, s.node.scheduler
	for seen, first, start := state(), true, s.node.Now; ; first = false {
		if err := c.await(deadline, func() bool { return true }); err != nil {
			return err
		}
		switch {
		case first || state() != seen:
			if seen = state(); callback(uintptr(s.descriptor)) {
				return nil
			}
		case deadline.IsZero():
			c.awaitChange(start)
		default:
			timer := scheduler.after(time.Until(*deadline), c.changed.broadcast)
			c.awaitChange(start)
			scheduler.cancel(timer)
		}
	}
}
