package main

// This file decides whether the overlay works with a version of Go. The edits depend on the
// runtime's internals, so an untested version must accept each edit and pass a self-test.

import (
	"bytes"
	"context"
	_ "embed"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"
)

const (
	oldestGo   = 19
	fallbackGo = "go1.26.3"
)

// testedGo has the minor versions that have passed tests/blocking/oracle.sh.
var testedGo = map[int]bool{19: true, 26: true}

//go:embed selftest.go.txt
var selfTestSource []byte

// prepare writes the overlay to a folder, and returns the toolchain that uses it. That is t, or else
// fallbackGo if GOTOOLCHAIN lets the go command switch.
func prepare(t *toolchain, folder string) (_ *toolchain, err error) {
	if t.overlay, err = writeOverlay(t, folder); testedGo[t.minor] {
		return t, err
	}
	if err == nil {
		err = selfTest(t, folder)
	}
	if err == nil {
		fmt.Fprintf(os.Stderr, "overlay: note: %s is untested, but passes the self-test\n", t.GOVERSION)
		return t, nil
	}
	err = fmt.Errorf("%s is not supported: %w", t.GOVERSION, err)
	if strings.HasSuffix(t.GOTOOLCHAIN, "auto") {
		if other, failure := findToolchain("GOTOOLCHAIN=" + fallbackGo); failure == nil && testedGo[other.minor] {
			fmt.Fprintf(os.Stderr, "overlay: note: using %s, because %v\n", other.GOVERSION, err)
			return prepare(other, folder)
		}
	}
	return nil, fmt.Errorf("%v\nUpdate the SDK with a newer Ordeal (ordeal init --update), or use %s", err, fallbackGo)
}

func selfTest(t *toolchain, folder string) error {
	program := filepath.Join(folder, "selftest")
	if err := os.WriteFile(program+".go", selfTestSource, 0o666); err != nil {
		return err
	}
	if t.run([]string{"build", "-buildmode=pie", "-o", program}, []string{program + ".go"}) != nil {
		return errors.New("the self-test does not compile")
	}
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	first, err := exec.CommandContext(ctx, program).CombinedOutput()
	if err != nil {
		return fmt.Errorf("the self-test fails (%v): %s", err, bytes.Split(first, []byte("\n"))[0])
	}
	if second, _ := exec.CommandContext(ctx, program).CombinedOutput(); !bytes.Equal(first, second) {
		return errors.New("the self-test is not deterministic")
	}
	return nil
}
