package main

// This file finds and runs the go command.

import (
	"encoding/json"
	"fmt"
	"hash/crc32"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

type toolchain struct {
	// The values of `go env`.
	GOROOT, GOVERSION, GOMODCACHE, GOFLAGS, GOOS, GOARCH, GOTOOLCHAIN, CGO_ENABLED string

	minor       int // 19 for Go 1.19.8.
	program     string
	environment []string
	overlay     string // The file for the flag -overlay.
}

// findToolchain returns the toolchain that the go command selects in the current directory, with
// these additions to the environment.
func findToolchain(variables ...string) (*toolchain, error) {
	t := &toolchain{program: "go", environment: append(os.Environ(), variables...)}
	output, err := t.output("env", "-json",
		"GOROOT", "GOVERSION", "GOMODCACHE", "GOFLAGS", "GOOS", "GOARCH", "GOTOOLCHAIN", "CGO_ENABLED")
	if err != nil {
		return nil, err
	}
	if err := json.Unmarshal(output, t); err != nil {
		return nil, fmt.Errorf("go env: %w", err)
	}
	_, err = fmt.Sscanf(t.GOVERSION, "go1.%d", &t.minor)
	if err != nil || t.minor < oldestGo {
		return nil, fmt.Errorf("%s is not supported: use Go 1.%d or later", t.GOVERSION, oldestGo)
	}
	if t.GOOS != "linux" || t.GOARCH != "amd64" && t.GOARCH != "arm64" {
		return nil, fmt.Errorf("%s/%s is not supported: use linux/amd64 or linux/arm64",
			t.GOOS, t.GOARCH)
	}
	if t.GOMODCACHE != "" && strings.HasPrefix(t.GOROOT, filepath.Clean(t.GOMODCACHE)+"/") {
		return t, t.linkRoot()
	}
	return t, nil
}

// linkRoot replaces GOROOT with a symbolic link to it. Go downloads toolchains into its module
// cache, and refuses to overlay paths there. The link is permanent, because stack traces name it.
func (t *toolchain) linkRoot() error {
	cache, err := os.UserCacheDir()
	if err != nil {
		return err
	}
	name := fmt.Sprintf("goroot-%08x", crc32.ChecksumIEEE([]byte(t.GOROOT)))
	link := filepath.Join(cache, "ordeal", name)
	if err := os.MkdirAll(filepath.Dir(link), 0o777); err != nil {
		return err
	}
	if err := os.Symlink(t.GOROOT, link); err != nil && !os.IsExist(err) {
		return err
	}
	t.GOROOT, t.program = link, filepath.Join(link, "bin", "go")
	t.environment = append(t.environment, "GOROOT="+link, "GOTOOLCHAIN=local")
	return nil
}

func (t *toolchain) command(arguments []string) *exec.Cmd {
	command := exec.Command(t.program, arguments...)
	command.Env, command.Stderr = t.environment, os.Stderr
	return command
}

func (t *toolchain) output(arguments ...string) ([]byte, error) {
	return t.command(arguments).Output()
}

// run runs a subcommand with the overlay.
func (t *toolchain) run(subcommand, userArguments []string) error {
	command := t.command(append(append(subcommand, "-overlay", t.overlay), userArguments...))
	command.Stdout = os.Stdout
	return command.Run()
}
