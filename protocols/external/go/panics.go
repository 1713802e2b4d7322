package ordeal

// This file describes a panic by a message and a place that are the same in every run.

import (
	"fmt"
	"path"
	"regexp"
	"runtime"
	"strings"
)

var (
	// A function that fails on behalf of its caller, or a closure of one.
	failingFunction = regexp.MustCompile(`(?i)\.(d?panic|fatal|assert)(f|ln|w|fn|true)?(\.func[\d.]+)?$`)
	address         = regexp.MustCompile(`\b0x[0-9a-f]{6,12}\b`)
)

// panicMessage formats the value of a panic without its addresses.
func panicMessage(value any) string { return address.ReplaceAllString(fmt.Sprint(value), "0x...") }

// WithoutLogger removes the outermost call such as Panicf, Fatal or assert from a stack, with all
// that it has called. The innermost frame comes first, and the outermost one always remains.
func WithoutLogger(stack []runtime.Frame) []runtime.Frame {
	for i := len(stack) - 2; i >= 0; i-- {
		match := failingFunction.FindStringSubmatch(stack[i].Function)
		if match == nil {
			continue
		}
		// In log.Panic().Msg(text), other methods of the logger call the closure that panics.
		logger, isClosure := path.Dir(stack[i].File), match[3] != ""
		for isClosure && i+2 < len(stack) && path.Dir(stack[i+1].File) == logger {
			i++
		}
		return stack[i+1:]
	}
	return stack
}

// FromFirstPanic removes the frames of deferred calls, which may have panicked again.
func FromFirstPanic(stack []runtime.Frame) []runtime.Frame {
	for i := len(stack) - 1; i > 0; i-- {
		if stack[i].Function == "runtime.gopanic" {
			return stack[i:]
		}
	}
	return stack
}

// panicSite returns the innermost frame of the current panic outside a logger, the standard library
// and this package.
func panicSite() runtime.Frame {
	var callers [64]uintptr
	var stack []runtime.Frame
	frames := runtime.CallersFrames(callers[:runtime.Callers(0, callers[:])])
	for more := true; more; {
		var frame runtime.Frame
		frame, more = frames.Next()
		stack = append(stack, frame)
	}
	runtimeFolder, ownFolder := path.Dir(stack[0].File), path.Dir(stack[1].File)
	library := path.Dir(runtimeFolder) + "/" // With -trimpath, no file has this prefix.
	for _, frame := range WithoutLogger(FromFirstPanic(stack)) {
		folder := path.Dir(frame.File)
		if !strings.HasPrefix(frame.File, library) && folder != runtimeFolder && folder != ownFolder {
			return frame
		}
	}
	return stack[len(stack)-1]
}
