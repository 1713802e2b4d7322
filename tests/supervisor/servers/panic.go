// A server that panics after a failed write: with the error, or by dereferencing nil. Before that,
// it recovers from a nil dereference.
package main

import (
	"os"
	"time"
)

var missing *int

func survive() {
	defer func() { _ = recover() }()
	*missing = 1
}

func main() {
	survive()
	if os.Args[1] == "cleanup" {
		defer func() {
			time.Sleep(time.Second)
			_ = os.WriteFile("state", []byte("x"), 0o600)
		}()
		*missing = 1
	}
	time.Sleep(time.Second)
	if err := os.WriteFile("data", []byte("x"), 0o600); err != nil {
		switch os.Args[1] {
		case "nil":
			*missing = 1
		case "routine":
			survive()
			os.Exit(1)
		}
		panic(err)
	}
	time.Sleep(time.Hour)
}
