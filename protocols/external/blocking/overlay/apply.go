package main

// This file applies the edits, and writes the overlay. Edits preserve line numbers, so that stack
// traces and debuggers agree with the original source.

import (
	"embed"
	"encoding/json"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

// added holds whole files. For example, math+rand+sim.go.txt becomes math/rand/sim.go.
//
//go:embed added/*.txt
var added embed.FS

// An edit replaces each match of a pattern in one file. It is an error if there is no match.
type edit struct {
	file, pattern, replacement string
	oldest, newest             int // The minor versions of Go to which it applies.
}

func replace(file, pattern, replacement string) edit {
	return edit{file, pattern, replacement, oldestGo, math.MaxInt}
}

// prepend inserts a statement at the start of a function, such as "Now" or "Pool.Get".
func prepend(file, function, statement string) edit {
	return replace(file, signature(function), "$0 "+statement+";")
}

// signature returns a pattern for the first line of a function, up to its opening brace.
func signature(function string) string {
	if parts := strings.Split(function, "."); len(parts) == 2 {
		function = `\(\w+ \*` + parts[0] + `\) ` + parts[1]
	}
	return `(?m)^func ` + function + `[(\[].*? \{`
}

// addImport imports a package under a name.
func addImport(file, name, path string) edit {
	return replace(file, `(?m)^package \w+`, fmt.Sprintf("$0; import %s %q", name, path))
}

func (e edit) since(minor int) edit { e.oldest = minor; return e }
func (e edit) until(minor int) edit { e.newest = minor; return e }

// sources maps paths below GOROOT/src to their new contents.
type sources map[string]string

func (s sources) apply(t *toolchain, e edit) error {
	if t.minor < e.oldest || t.minor > e.newest {
		return nil
	}
	if s[e.file] == "" {
		original, err := os.ReadFile(filepath.Join(t.GOROOT, "src", e.file))
		if err != nil {
			return err
		}
		s[e.file] = string(original)
	}
	edited := regexp.MustCompile(e.pattern).ReplaceAllString(s[e.file], e.replacement)
	if edited == s[e.file] {
		return fmt.Errorf("Go's file %s lacks `%s`", e.file, e.pattern)
	}
	s[e.file] = edited
	if strings.Contains(e.replacement, "sim.Sim") && !strings.Contains(edited, "; import sim ") {
		return s.apply(t, addImport(e.file, "sim", "runtime"))
	}
	return nil
}

// addedSources returns the added files of the packages that the toolchain has.
func addedSources(t *toolchain) sources {
	// The added time/sleep.go has the tickers too. Reading an embedded file cannot fail.
	s := sources{"time/tick.go": "package time\n"}
	entries, _ := added.ReadDir("added")
	for _, entry := range entries {
		file := strings.TrimSuffix(strings.ReplaceAll(entry.Name(), "+", "/"), ".txt")
		if _, err := os.Stat(filepath.Join(t.GOROOT, "src", filepath.Dir(file))); err == nil {
			content, _ := added.ReadFile("added/" + entry.Name())
			s[file] = string(content)
		}
	}
	return s
}

// overlayFile is the format of the flag -overlay.
type overlayFile struct{ Replace map[string]string }

// writeOverlay fills the folder, and returns the path for the flag -overlay.
func writeOverlay(t *toolchain, folder string) (string, error) {
	s := addedSources(t)
	for _, e := range edits {
		if err := s.apply(t, e); err != nil {
			return "", err
		}
	}
	overlay := overlayFile{map[string]string{}}
	for file, content := range s {
		path := filepath.Join(folder, strings.ReplaceAll(file, "/", "+"))
		// An object has the path of an overlaid file, but the build cache ignores GOROOT.
		content += fmt.Sprintf("\n// %q\n", t.GOROOT)
		if err := os.WriteFile(path, []byte(content), 0o666); err != nil {
			return "", err
		}
		overlay.Replace[filepath.Join(t.GOROOT, "src", file)] = path
	}
	text, err := json.Marshal(overlay)
	if err != nil {
		return "", err
	}
	path := filepath.Join(folder, "overlay.json")
	return path, os.WriteFile(path, text, 0o666)
}
