//go:build ordeal_overlay

package blocking

// This file describes the failure of a goroutine by a message and a place in the user's code.
// Neither depends on the event that woke the goroutine.

import (
	"fmt"
	"path"
	"reflect"
	"runtime"
	"runtime/debug"

	"ordeal.invalid/ordeal"
)

var alternatives = map[runtime.SimResource]string{
	runtime.SimFile: "uses a real file: use Node.Save and Node.Load, log to os.Stderr, " +
		"or test the program as a server (ordeal init --server)",
	runtime.SimSocket:  "uses the real network: use TCP, or test the program as a server (ordeal init --server)",
	runtime.SimProcess: "uses a real process or pipe: use a goroutine and io.Pipe",
}

// isExit reports whether a panic comes from Env.Exit, or from a query of a crashed node.
func isExit(value any) bool {
	t := reflect.TypeOf(value)
	return t != nil && t.Name() == "exited" && t.PkgPath() == eventSDKPath
}

// Panicking stops an exiting node at once, before a deferred call can run or recover.
func (s *scheduler) Panicking(value any) {
	if isExit(value) {
		runtime.SimFail(value)
	}
}

// Fail records why the calling goroutine stops the node.
func (s *scheduler) Fail(value any) {
	if isExit(value) {
		s.failure = &ordeal.Failure{Value: value}
		return
	}
	// Reports quote the last lines of output, so a stack would hide the message of log.Fatal.
	if _, exits := value.(runtime.SimExit); !exits {
		debug.PrintStack()
	}
	callers := make([]uintptr, framesMax)
	stack := framesOf(callers[:runtime.Callers(0, callers)])
	switch reason := value.(type) {
	case runtime.SimResource:
		value = libraryCall(stack) + " " + alternatives[reason]
	case runtime.SimExit:
		value = fmt.Sprintf("%s ended the node with status %d", libraryCall(stack), reason)
	case nil:
		value, stack = "panic(nil)", ordeal.FromFirstPanic(stack)
	default:
		stack = ordeal.FromFirstPanic(stack)
	}
	s.failure = &ordeal.Failure{Value: value, Site: failureSite(stack)}
}

// failureSite returns the innermost frame of the user's code outside a logger, or else the
// outermost frame.
func failureSite(stack []runtime.Frame) runtime.Frame {
	for _, frame := range ordeal.WithoutLogger(stack) {
		if isUsers(frame) {
			return frame
		}
	}
	return stack[len(stack)-1]
}

// libraryCall names the function through which the user's code has entered the standard library.
func libraryCall(stack []runtime.Frame) string {
	return path.Base(fromLibraryCall(stack)[0].Function)
}
