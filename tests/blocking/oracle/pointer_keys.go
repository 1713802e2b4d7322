package main

// This file loops over maps whose keys contain addresses.

import (
	"fmt"
	"math"
	"math/rand"
	"reflect"
	"runtime"
	"sync"

	"ordeal.invalid/blocking"
)

type item struct{ id int }

func (i *item) String() string { return fmt.Sprint(i.id) }

type itemSet map[*item]int

// sharedItems is older than all nodes.
var sharedItems = fill(30, newItem)

// cachedItems is filled by the first boot of a process that uses it.
var cachedItems = itemSet{}

func newItem(id int) *item { return &item{id} }

func fill[Key comparable](size int, key func(int) Key) map[Key]int {
	set := map[Key]int{}
	for id := 0; id < size; id++ {
		set[key(id)] = id
	}
	return set
}

func usePointerKeys(see observer) {
	type pair struct {
		name  string
		items [2]*item
	}
	type large struct { // A map stores it outside its groups.
		padding [40]int
		item    *item
	}
	size := []int{3, 8, 9, 40, 1100}[rand.Intn(5)]
	for _, set := range []any{
		sharedItems,
		itemSet(fill(size, newItem)),
		fill(size, func(int) chan int { return make(chan int) }),
		fill(size, func(id int) pair { return pair{"same", [2]*item{nil, {id}}} }),
		fill(size, func(id int) large { return large{item: &item{id}} }),
		stringers(size),
	} {
		var order []int64
		for loop := reflect.ValueOf(set).MapRange(); loop.Next(); {
			order = append(order, loop.Value().Int())
		}
		require(len(order) == reflect.ValueOf(set).Len(), "a loop visits all keys")
		see(order)
	}
	loopOverMixedKeys(see, size)
	changeInLoop(see, size)
	reinsertInNestedLoops(see, size)
	loopOverCache(see)

	firsts := map[int]bool{}
	for i := 0; i < 40; i++ {
		firsts[firstKey(sharedItems).id] = true
		runtime.Gosched()
	}
	require(len(firsts) > 1, "the order of pointer keys varies")
}

func stringers(size int) map[fmt.Stringer]int {
	set := map[fmt.Stringer]int{}
	for id := 0; id < size; id++ {
		set[newItem(id)] = id
	}
	return set
}

// loopOverMixedKeys also has keys that differ only in their types.
func loopOverMixedKeys(see observer, size int) {
	var concurrent sync.Map
	set := map[any]int{}
	for id := 0; id < size; id += 5 {
		pointer := newItem(id)
		for i, key := range []any{pointer, &pointer.id, struct{ any }{pointer}, int64(id), uint64(id)} {
			set[key] = id + i
			concurrent.Store(key, id+i)
		}
	}
	var order []any
	for _, id := range set {
		order = append(order, id)
	}
	concurrent.Range(func(_, id any) bool { order = append(order, id); return true })
	require(len(order) == 2*len(set), "a loop visits mixed keys")
	see(order)

	set[math.NaN()] = 0
	count := 0
	for range set {
		count++
	}
	require(count == len(set), "a loop visits NaN")
}

// changeInLoop deletes, updates and adds entries during a loop.
func changeInLoop(see observer, size int) {
	var items []*item
	set := fill(size, func(id int) *item { items = append(items, newItem(id)); return items[id] })
	expected, order := make([]int, size), []int{}
	for id := range expected {
		expected[id] = id
	}
	const gone = -1
	for key, value := range set {
		if order = append(order, key.id); key.id == gone {
			continue
		}
		require(value == expected[key.id], "a loop sees each change, and no key twice")
		deleted, updated := rand.Intn(size), rand.Intn(size)
		expected[key.id], expected[deleted] = gone, gone
		delete(set, items[deleted])
		if expected[updated] != gone {
			expected[updated]++
			set[items[updated]]++
		}
		set[newItem(gone)] = 0
	}
	for _, value := range expected {
		require(value == gone, "a loop visits each key that remains")
	}
	see(order)
}

// reinsertInNestedLoops deletes keys and adds them again, while two loops are in progress.
func reinsertInNestedLoops(see observer, size int) {
	set, seen := fill(size, newItem), map[*item]int{}
	var order []int
	for outer := range set {
		seen[outer]++
		if order = append(order, outer.id); len(order) > 20 {
			continue
		}
		inner := map[*item]bool{}
		for key := range set {
			inner[key] = true
			if seen[key] > 0 && rand.Intn(2) == 0 {
				delete(set, key)
				set[key] = key.id
			}
		}
		require(len(inner) == size, "an inner loop visits all keys")
	}
	require(len(seen) == size, "an outer loop visits all keys")
	count := 0
	for range set {
		count++
	}
	require(count == size, "a later loop visits each key once")
	see(order)
}

// loopOverCache sees the same order in the run that fills the cache and in later runs.
func loopOverCache(see observer) {
	for id := len(cachedItems); id < 30; id++ {
		cachedItems[newItem(id)] = id
	}
	var order []int
	for _, id := range cachedItems {
		order = append(order, id)
	}
	see(order)
}

// evict replaces arbitrary entries of full caches, and then empties the caches. It exceeds the time
// limit of a handler if the start of a loop takes linear time.
func evict(*blocking.Node) {
	const size = 100_000
	pointers, numbers := itemSet{}, map[any]int{}
	for id := 0; id < 3*size; id++ {
		if id >= size {
			for key := range pointers {
				delete(pointers, key)
				break
			}
			for key := range numbers {
				delete(numbers, key)
				break
			}
		}
		if id < 2*size {
			pointers[newItem(id)], numbers[id] = id, id
		}
	}
	require(len(pointers) == 0 && len(numbers) == 0, "each loop evicts one key")

	var concurrent sync.Map
	for id := 0; id < size; id++ {
		concurrent.Store(newItem(id), id)
	}
	for id := 0; id < size; id++ {
		concurrent.Range(func(_, _ any) bool { return false })
	}
}
