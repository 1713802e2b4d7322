//go:build go1.24

package main

import (
	cryptorand "crypto/rand"
	"iter"
	"math/rand/v2"
	"runtime"
	"time"
	"unique"
)

var newGenerator = rand.New(rand.NewPCG(1, 2))

func init() { features = append(features, useNewPackages) }

// useNewPackages also leaves a coroutine for the next crash.
func useNewPackages(see observer) {
	runtime.AddCleanup(new([64]int), func(text string) { see(text) }, "cleaned")
	next, _ := iter.Pull(func(yield func(int) bool) {
		for yield(rand.Int()) {
			time.Sleep(100 * time.Millisecond)
		}
	})
	see(next())
	see(next())
	see(newGenerator.Int(), cryptorand.Text(), unique.Make(rand.N(100)).Value())
}
