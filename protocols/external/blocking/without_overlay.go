//go:build !ordeal_overlay

package blocking

// This file replaces the scheduler in an ordinary build, so that go test, go vet and editors work
// on code that imports this package. No node can start in such a build.

import (
	"log"
	"time"

	"ordeal.invalid/ordeal"
)

type timer struct{ Fire func() }

type scheduler struct {
	run, uninterrupted   func(func())
	finish, timerExpired func()
	after                func(time.Duration, func()) *timer
	Arm                  func(*timer, int64)
	cancel               func(*timer)
	random               func() uint64
	waitsSince           func(time.Duration)
	goroutines           func() string
	usual                struct{ hasApplied bool }
}

const needsOverlay = "build this program with `go run ordeal.invalid/blocking/overlay build`"

func prepareRuntime(*ordeal.Protocol, []string) { log.Fatal("blocking.Serve: ", needsOverlay) }
func newScheduler(*ordeal.Env, bool) *scheduler { panic(needsOverlay) }
