// Package process gives each boot of a node its own package variables and a durable Persister.
// The command in ../prepare inserts the calls of this package into its copy of a solution.
package process

import (
	"reflect"
	"time"

	"ordeal.invalid/blocking"
)

// boot is the state of one boot of a node.
type boot struct {
	node      *blocking.Node
	variables map[any]any // From the address of a package variable to that of its copy.
	persister any
	files     []*[]byte // The fields of the persister.

	instant    time.Duration
	iterations int // Of all loops, at that instant.
}

var boots = map[int]*boot{} // By node.

// Start must precede the solution's code in each boot.
func Start(n *blocking.Node) { boots[n.ID] = &boot{node: n, variables: map[any]any{}} }

// current returns nil during the initialization of packages.
func current() *boot {
	if n := blocking.Current(); n != nil {
		return boots[n.ID]
	}
	return nil
}

// Iterate lets time pass in a busy loop, such as the skeleton's empty ticker. Only preemption would
// interrupt a loop without locks and channels.
func Iterate() {
	const busyIterations, pause = 3000, 20 * time.Millisecond
	b := current()
	if b == nil {
		return
	}
	if b.instant != b.node.Now {
		b.instant, b.iterations = b.node.Now, 0
	}
	if b.iterations++; b.iterations%busyIterations == 0 {
		time.Sleep(pause)
	}
}

// Variable returns the running boot's copy of a package variable. The copy is shallow, but a map
// gets its own entries.
//
// The lab's servers and clerks share a process, so they may take unique IDs from a counter. Each
// boot therefore counts from a random number if the solution increments the variable.
func Variable[T any](original *T, incremented bool) *T {
	b := current()
	if b == nil {
		return original
	}
	if own, found := b.variables[original]; found {
		return own.(*T)
	}
	own := new(T)
	*own, b.variables[original] = *original, own
	v := reflect.ValueOf(own).Elem()
	if v.Kind() == reflect.Map && !v.IsNil() {
		v.Set(reflect.MakeMap(v.Type()))
		for i := reflect.ValueOf(*original).MapRange(); i.Next(); {
			v.SetMapIndex(i.Key(), i.Value())
		}
	} else if incremented {
		advance(v, b.node.Rand.Int63n(1<<30))
	}
	return own
}

func advance(counter reflect.Value, by int64) {
	switch {
	case counter.CanInt():
		counter.SetInt(counter.Int() + by)
	case counter.CanUint():
		counter.SetUint(counter.Uint() + uint64(by))
	case counter.Type().PkgPath() == "sync/atomic":
		for _, field := range Fields(counter.Addr().Interface()) {
			advance(field, by)
		}
	}
}

// Fields returns the fields of the struct to which object points. Even unexported ones can be set.
func Fields(object any) (fields []reflect.Value) {
	v := reflect.ValueOf(object).Elem()
	for i := 0; i < v.NumField(); i++ {
		fields = append(fields, reflect.NewAt(v.Field(i).Type(), v.Field(i).Addr().UnsafePointer()).Elem())
	}
	return fields
}

// Attach loads each []byte field of a new Persister from the node's disk.
func Attach(persister any) {
	b := current()
	b.persister = persister
	for _, field := range Fields(persister) {
		if file, ok := field.Addr().Interface().(*[]byte); ok {
			*file = b.node.Load(len(b.files))
			b.files = append(b.files, file)
		}
	}
}

// SavedBytes returns the total size of those fields.
func SavedBytes() (total int) {
	for _, file := range current().files {
		total += len(*file)
	}
	return total
}

// Persist makes those fields durable. As in the lab, that is atomic, and no other goroutine runs.
func Persist(persister any) {
	b := current()
	if b == nil || persister != b.persister {
		return
	}
	files := make([][]byte, len(b.files))
	for i, file := range b.files {
		files[i] = *file
	}
	if b.node.Write(files...) {
		b.node.Barrier()
	}
}
