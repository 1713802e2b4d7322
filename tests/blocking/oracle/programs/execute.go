package programs

// This file executes a program with goroutines.

import (
	"math/rand"
	"runtime"
	"sync"
	"sync/atomic"
	"time"
)

type execution struct {
	*program
	began     time.Time
	results   [threadsMax][stepsMax]atomic.Int32
	channels  [2]chan int8
	variable  atomic.Int32
	mutex     sync.Mutex
	rw        sync.RWMutex
	condition sync.Cond
	once      sync.Once
	first     sync.WaitGroup // Waits for thread 0.
	timer     *time.Timer
	last      *time.Timer // Starts the last thread.
}

func start(p *program) *execution {
	e := &execution{program: p, began: time.Now(), timer: time.NewTimer(p.delay)}
	e.condition.L = &e.mutex
	e.variable.Store(initialValue)
	e.first.Add(1)
	for i, capacity := range p.capacities {
		e.channels[i] = make(chan int8, capacity)
	}
	last, prepared := len(p.threads)-1, make(chan struct{})
	e.last = time.AfterFunc(p.delay, func() { <-prepared; e.runThread(last) })
	close(prepared)
	for t := 0; t < last; t++ {
		go e.runThread(t)
	}
	return e
}

func (e *execution) outcome() (o outcome) {
	for t, steps := range e.threads {
		for i := range steps {
			o[t][i] = int8(e.results[t][i].Load())
		}
	}
	return o
}

func (e *execution) runThread(t int) {
	if t < len(e.threads)-1 && rand.Intn(4) > 0 {
		time.Sleep(e.delay + 1) // Usually start together with the last thread.
	}
	for i, s := range e.threads[t] {
		e.results[t][i].Store(int32(e.perform(t, s)))
	}
	if t == 0 {
		e.first.Done()
	}
}

func (e *execution) perform(t int, s step) (result int8) {
	defer func() {
		if recover() != nil {
			result = panicked
		}
	}()
	switch result = yes; s.operation {
	case "select", "poll":
		result = e.communicate(s)
	case "close":
		close(e.channels[s.cases[0].channel])
	case "lock":
		e.mutex.Lock()
	case "unlock":
		e.mutex.Unlock()
	case "trylock":
		if result = resultOf(e.mutex.TryLock()); result == yes {
			e.mutex.Unlock()
		}
	case "read-lock":
		e.rw.RLock()
	case "read-unlock":
		e.rw.RUnlock()
	case "write-lock":
		e.rw.Lock()
	case "write-unlock":
		e.rw.Unlock()
	case "wait":
		e.condition.Wait()
	case "signal":
		e.condition.Signal()
	case "broadcast":
		e.condition.Broadcast()
	case "swap":
		result = int8(e.variable.Swap(int32(s.value)))
	case "once":
		e.once.Do(func() { time.Sleep(e.delay); result = int8(e.variable.Swap(int32(s.value))) })
	case "join":
		if t > 0 {
			e.first.Wait()
		}
	case "cancel":
		result = resultOf(e.last.Stop())
	case "stop":
		result = resultOf(e.timer.Stop())
	case "reset":
		result = resultOf(e.timer.Reset(e.delay))
	case "sleep":
		before := time.Now()
		time.Sleep(e.delay)
		result = e.punctuality(before)
	case "gosched":
		runtime.Gosched()
	}
	return result
}

func (e *execution) punctuality(since time.Time) int8 {
	if time.Since(since) < e.delay {
		return early
	}
	return yes
}

func received(value int8) int8 {
	if value == 0 {
		return closed
	}
	return value
}

// communicate disables the unused cases of its select statements with nil channels.
func (e *execution) communicate(s step) int8 {
	var out, in [2]chan int8
	var timer [2]<-chan time.Time
	for i, c := range s.cases {
		if c.channel == timerChannel {
			timer[i] = e.timer.C
		} else if c.sends {
			out[i] = e.channels[c.channel]
		} else {
			in[i] = e.channels[c.channel]
		}
	}
	switch {
	case s.operation == "poll":
		select {
		case out[0] <- s.value:
			return yes
		case out[1] <- s.value:
			return secondCase + yes
		case value := <-in[0]:
			return received(value)
		case value := <-in[1]:
			return secondCase + received(value)
		case <-timer[0]:
			return e.punctuality(e.began)
		case <-timer[1]:
			return secondCase + e.punctuality(e.began)
		default:
			return no
		}
	case len(s.cases) == 1 && out[0] != nil: // The runtime has other code for plain operations.
		out[0] <- s.value
		return yes
	case len(s.cases) == 1 && in[0] != nil:
		return received(<-in[0])
	}
	select {
	case out[0] <- s.value:
		return yes
	case out[1] <- s.value:
		return secondCase + yes
	case value := <-in[0]:
		return received(value)
	case value := <-in[1]:
		return secondCase + received(value)
	case <-timer[0]:
		return e.punctuality(e.began)
	case <-timer[1]:
		return secondCase + e.punctuality(e.began)
	}
}
