// Package logging is a helper package that writes a debug log.
package logging

import (
	"fmt"
	"os"
)

func Print(values ...interface{}) {
	file, err := os.Create("debug.log")
	if err != nil {
		panic(err)
	}
	defer file.Close()
	fmt.Fprintln(file, values...)
}
