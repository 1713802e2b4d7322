// Command native checks the model against Go's own runtime. Build it without the overlay.
package main

import (
	"flag"
	"time"

	"ordeal.invalid/oracle/network"
	"ordeal.invalid/oracle/programs"
)

func main() {
	count := flag.Int("programs", 100, "the number of programs")
	flag.Parse()
	network.Check()
	programs.Survey(*count, 2*time.Millisecond)
}
