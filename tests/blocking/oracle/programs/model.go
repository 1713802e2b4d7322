package programs

// This file enumerates all interleavings of a program, by the rules of Go's specification and
// package documentation. It uses no goroutine, channel, lock or timer. Go promises only that a
// timer is not early, so a timer may expire between any two steps.

type channelState struct {
	buffer [2]int8
	length int8
	closed bool
}

type state struct {
	results  outcome
	next     [threadsMax]int8 // Each thread's step.
	begun    [threadsMax]bool // The thread has done the first half of that step.
	waiting  [threadsMax]bool // For a signal.
	channels [timerChannel + 1]channelState
	variable int8

	locked, writer, onceDone bool // A writer holds the RWMutex, or waits for its readers.
	readers                  int8

	armed              bool
	undelivered        int8 // Before Go 1.23, a timer first expires, and then sends.
	started, cancelled bool // The last thread.
}

type model struct {
	*program
	synchronousTimers bool // As in Go 1.23.
	successors        []state
}

// allowedOutcomes returns the outcomes of the states in which no thread can continue.
func allowedOutcomes(p *program, synchronousTimers bool) map[outcome]bool {
	m := model{program: p, synchronousTimers: synchronousTimers}
	allowed, visited := map[outcome]bool{}, map[state]bool{}
	m.add(state{variable: initialValue, armed: true})
	for len(m.successors) > 0 {
		rest := len(m.successors) - 1
		s := m.successors[rest]
		if m.successors = m.successors[:rest]; visited[s] {
			continue
		}
		visited[s] = true
		m.expireTimers(s)
		for t := range p.threads {
			m.move(s, t)
		}
		if len(m.successors) == rest {
			allowed[s.results] = true
		}
	}
	return allowed
}

func (m *model) add(s state) { m.successors = append(m.successors, s) }

// finished returns the state after a thread's step has ended.
func (s state) finished(t int, result int8) state {
	s.results[t][s.next[t]], s.begun[t] = result, false
	s.next[t]++
	return s
}

// stepOf returns a thread's next step, which is empty if the thread is not running.
func (m *model) stepOf(s state, t int) step {
	if int(s.next[t]) == len(m.threads[t]) || t == len(m.threads)-1 && !s.started {
		return step{}
	}
	return m.threads[t][s.next[t]]
}

func (m *model) expireTimers(before state) {
	full := channelState{buffer: [2]int8{yes}, length: 1}
	if s := before; !s.started && !s.cancelled {
		s.started = true
		m.add(s)
	}
	if s := before; s.armed {
		if s.armed = false; m.synchronousTimers {
			s.channels[timerChannel] = full
		} else {
			s.undelivered++
		}
		m.add(s)
	}
	if s := before; s.undelivered > 0 {
		s.undelivered--
		s.channels[timerChannel] = full
		m.add(s)
	}
}

func (m *model) move(s state, t int) {
	step, result, enabled := m.stepOf(s, t), yes, true
	switch step.operation {
	case "":
		return
	case "select", "poll":
		m.communicate(s, t)
		return
	case "write-lock", "trylock", "wait":
		m.moveHalf(s, t)
		return
	case "close":
		channel := &s.channels[step.cases[0].channel]
		if channel.closed {
			result = panicked
		}
		channel.closed = true
	case "lock":
		enabled, s.locked = !s.locked, true
	case "unlock":
		s.locked = false
	case "read-lock":
		enabled, s.readers = !s.writer, s.readers+1
	case "read-unlock":
		s.readers--
	case "write-unlock":
		s.writer = false
	case "signal":
		for other, waiting := range s.waiting {
			if woken := s; waiting {
				woken.waiting[other], enabled = false, false
				m.add(woken.finished(t, yes))
			}
		}
	case "broadcast":
		s.waiting = [threadsMax]bool{}
	case "swap":
		result, s.variable = s.variable, step.value
	case "once":
		if !s.onceDone {
			result, s.variable, s.onceDone = s.variable, step.value, true
		}
	case "join":
		enabled = t == 0 || int(s.next[0]) == len(m.threads[0])
	case "cancel":
		result, s.cancelled = resultOf(!s.started && !s.cancelled), true
	case "stop", "reset":
		result, s.armed = resultOf(s.armed), step.operation == "reset"
		if m.synchronousTimers && s.channels[timerChannel].length > 0 {
			result, s.channels[timerChannel] = yes, channelState{}
		}
	}
	if enabled {
		m.add(s.finished(t, result))
	}
}

// moveHalf handles the steps in whose middle other threads can run.
func (m *model) moveHalf(s state, t int) {
	operation, first := m.stepOf(s, t).operation, !s.begun[t]
	s.begun[t] = true
	switch {
	case operation == "write-lock" && first && !s.writer:
		s.writer = true
	case operation == "write-lock" && !first && s.readers == 0:
		s = s.finished(t, yes)
	case operation == "trylock" && first && s.locked:
		s = s.finished(t, no)
	case operation == "trylock" && first:
		s.locked = true
	case operation == "trylock":
		s.locked = false
		s = s.finished(t, yes)
	case operation == "wait" && first:
		s.locked, s.waiting[t] = false, true
	case operation == "wait" && !s.waiting[t] && !s.locked:
		s.locked = true
		s = s.finished(t, yes)
	default:
		return
	}
	m.add(s)
}

func (m *model) communicate(before state, t int) {
	step, ready := m.stepOf(before, t), false
	for i, c := range step.cases {
		s, result := before, int8(i*secondCase)
		switch channel := &s.channels[c.channel]; {
		case c.sends && channel.closed:
			result = panicked
		case c.sends && int(channel.length) < m.capacities[c.channel]:
			channel.buffer[channel.length] = step.value
			channel.length++
			result += yes
		case c.sends && m.capacities[c.channel] == 0:
			m.meetReceivers(s, t, i)
			continue // The default case remains possible, because a receiver may be late.
		case !c.sends && channel.length > 0:
			result += channel.buffer[0]
			channel.buffer = [2]int8{channel.buffer[1]}
			channel.length--
		case !c.sends && channel.closed:
			result += closed
		default:
			continue
		}
		ready = true
		m.add(s.finished(t, result))
	}
	if step.operation == "poll" && !ready {
		m.add(before.finished(t, no))
	}
}

// meetReceivers sends on an unbuffered channel. At least one of the two threads must block.
func (m *model) meetReceivers(s state, sender, index int) {
	send := m.stepOf(s, sender)
	for receiver := range m.threads {
		receive := m.stepOf(s, receiver)
		meets := receive.operation == "select" ||
			receive.operation == "poll" && send.operation == "select"
		for i, c := range receive.cases {
			if meets && receiver != sender && !c.sends && c.channel == send.cases[index].channel {
				sent := s.finished(sender, int8(index*secondCase)+yes)
				m.add(sent.finished(receiver, int8(i*secondCase)+send.value))
			}
		}
	}
}
