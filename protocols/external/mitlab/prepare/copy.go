package main

// This file writes the edited copy of a package. Each line keeps its number and its file name, so
// that compiler errors and stacks point into the solution itself.

import (
	"bytes"
	"fmt"
	"go/ast"
	"go/token"
	"path"
	"path/filepath"
	"runtime"
	"sort"
	"strings"
)

// The names under which a copy imports the kit's packages.
const processName, labrpcName = "ordeal_process", "ordeal_labrpc"

// An edit replaces a part of a file by a text, or by the running boot's copy of a variable.
type edit struct {
	start, end token.Pos
	text       string
	variable   *variable
}

func (f *file) replace(node ast.Node, text string) {
	f.edits = append(f.edits, edit{start: node.Pos(), end: node.End(), text: text})
}

func (f *file) insert(at token.Pos, text string) {
	f.edits = append(f.edits, edit{start: at, end: at, text: text})
}

// copyPath returns the import path of a package's copy, which is also its folder below build/.
func (s *solution) copyPath(p *pkg) string {
	return path.Join("solution/src", strings.ReplaceAll(must(filepath.Rel(s.root, p.folder)), "..", "up"))
}

func (s *solution) copyPackage(p *pkg) {
	for _, f := range p.files {
		for _, d := range f.declarations {
			if !d.used {
				f.replace(d.node, "")
			}
		}
		for _, spec := range f.Imports {
			s.editImport(f, spec)
		}
		f.insert(f.Name.End(), fmt.Sprintf("; import (%s %q; %s %q)", processName, kit+"/process", labrpcName, kit+"/labrpc"))
		write(path.Join(s.copyPath(p), filepath.Base(f.path)), fmt.Sprintf(
			"//line %s:1\n%s\nvar _, _ = %s.Start, %s.Client{}\n", f.path, s.edited(f), processName, labrpcName))
	}
}

func (s *solution) editImport(f *file, spec *ast.ImportSpec) {
	name := importPath(spec)
	if !f.usedImports[spec] {
		f.replace(spec, `_ "unsafe"`) // The keyword may need an operand.
	} else if replaced(name) {
		f.replace(spec.Path, fmt.Sprintf(`"%s/%s"`, kit, path.Base(name)))
	} else if p := s.imported(f, spec); p != nil {
		f.replace(spec.Path, fmt.Sprintf("%q", s.copyPath(p)))
	} else if s.prefix != "" && strings.HasPrefix(name, s.prefix) {
		fail("%s imports %s, which is missing", f.path, name)
	} else if host, _, _ := strings.Cut(name, "/"); strings.Contains(strings.Trim(host, "."), ".") {
		s.thirdParty = true
	} else if !standard(name) {
		fail("%s imports %s, which is missing or needs a newer Go than %s", f.path, name, runtime.Version())
	}
}

func (s *solution) edited(f *file) []byte {
	sort.SliceStable(f.edits, func(i, j int) bool { return f.edits[i].start < f.edits[j].start })
	var result bytes.Buffer
	offset, done := s.positions.File(f.Pos()).Offset, 0
	for _, e := range f.edits {
		old := f.text[offset(e.start):offset(e.end)]
		result.Write(f.text[done:offset(e.start)])
		if e.variable != nil {
			fmt.Fprintf(&result, "(*%s.Variable(&%s, %t))", processName, old, e.variable.incremented)
		} else {
			result.WriteString(e.text + strings.Repeat("\n", bytes.Count(old, []byte("\n"))))
		}
		done = offset(e.end)
	}
	result.Write(f.text[done:])
	return bytes.TrimPrefix(result.Bytes(), []byte("\ufeff")) // A byte order mark must come first.
}
