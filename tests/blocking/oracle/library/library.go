// Package library stands for a dependency, which has a module of its own.
package library

import "sync"

// Increment loses an update if it is interrupted between its critical sections.
func Increment(mutex *sync.Mutex, counter *int) {
	mutex.Lock()
	value := *counter
	mutex.Unlock()
	mutex.Lock()
	*counter = value + 1
	mutex.Unlock()
}

// A cache uses its lock more often in the first runs of a process.
type cache struct {
	*sync.Mutex
	keys map[int]*sync.Mutex
}

var (
	early, lazy cache
	lazyOnce    *sync.Once
)

func newCache() cache { return cache{new(sync.Mutex), map[int]*sync.Mutex{}} }
func init()           { early, lazyOnce = newCache(), new(sync.Once) }

// Remember adds a key to two caches on the heap, which all nodes share.
func Remember(key int) {
	lazyOnce.Do(func() { lazy = newCache() })
	for _, c := range []cache{early, lazy} {
		c.Lock()
		entry := c.keys[key]
		c.Unlock()
		if entry == nil {
			entry = new(sync.Mutex)
			entry.Lock() // As protobuf does while it fills an entry.
			entry.Unlock()
			c.Lock()
			c.keys[key] = entry
			c.Unlock()
		}
	}
}
