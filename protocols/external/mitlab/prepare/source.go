package main

// This file reads a solution's packages, and resolves their imports in each of the lab's layouts.

import (
	"go/ast"
	"go/build"
	"go/parser"
	"go/token"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strings"
)

// solution is the source of a solution, as far as it has been read.
type solution struct {
	positions  *token.FileSet
	root       string          // The folder of go.mod, or else the parent of Raft's folder.
	prefix     string          // The import path of root with a final slash, or empty in a GOPATH.
	goMod      string          // Empty if there is none.
	packages   map[string]*pkg // By folder.
	selected   map[string]bool // The names of the fields and methods that the used code selects.
	thirdParty bool            // The copy imports a package from another module.
}

type pkg struct {
	folder, name string
	files        []*file
	// A type's name also has its methods. The name "_" has the declarations that run at the start.
	declarations  map[string][]*declaration
	variables     map[string]*variable
	used          bool
	callsSnapshot bool // Its used code selects that name.
}

type file struct {
	*ast.File
	pkg          *pkg
	path         string
	text         []byte
	imports      map[string]*ast.ImportSpec // By their names in this file.
	declarations []*declaration
	usedImports  map[*ast.ImportSpec]bool
	edits        []edit
}

type declaration struct {
	node ast.Decl
	file *file
	used bool
}

type variable struct{ incremented bool }

func newSolution(raftFolder string) *solution {
	s := &solution{positions: token.NewFileSet(), root: filepath.Dir(raftFolder), packages: map[string]*pkg{}}
	s.selected = map[string]bool{}
	raft := s.load(raftFolder)
	if raft.function("Make") == nil {
		fail("%s has no function Make; correct the path in solution.txt", raftFolder)
	}
	for _, f := range raft.files {
		for _, spec := range f.Imports {
			if prefix, name := path.Split(importPath(spec)); name == "labrpc" {
				s.prefix = prefix
			}
		}
	}
	for folder := raftFolder; folder != "/"; folder = filepath.Dir(folder) {
		text, _ := os.ReadFile(filepath.Join(folder, "go.mod"))
		module := regexp.MustCompile(`(?m)^module\s+"?([^\s"]+)`).FindSubmatch(text)
		if module != nil && strings.HasPrefix(s.prefix, string(module[1])+"/") {
			s.root, s.prefix, s.goMod = folder, string(module[1])+"/", string(text)
			break
		}
	}
	return s
}

func importPath(spec *ast.ImportSpec) string { return strings.Trim(spec.Path.Value, "\"`") }

// replaced reports whether the kit has its own version of a package.
func replaced(name string) bool { return path.Base(name) == "labrpc" || path.Base(name) == "labgob" }

func standard(name string) bool {
	return !build.IsLocalImport(name) && len(sources(filepath.Join(build.Default.GOROOT, "src", name))) > 0
}

// sources returns the names of a folder's Go files, except tests.
func sources(folder string) (names []string) {
	entries, _ := os.ReadDir(folder)
	for _, entry := range entries {
		if name := entry.Name(); strings.HasSuffix(name, ".go") && !strings.HasSuffix(name, "_test.go") {
			names = append(names, name)
		}
	}
	return names
}

// imported returns the package of an import, or nil if it is not a part of the solution.
func (s *solution) imported(f *file, spec *ast.ImportSpec) *pkg {
	name := importPath(spec)
	folder := filepath.Join(s.root, strings.TrimPrefix(name, s.prefix))
	if build.IsLocalImport(name) {
		folder = filepath.Join(f.pkg.folder, name)
	} else if !strings.HasPrefix(name, s.prefix) {
		return nil
	}
	if replaced(name) || len(sources(folder)) == 0 || standard(name) {
		return nil
	}
	return s.load(folder)
}

// load returns the package in a folder. It is empty if the folder does not exist.
func (s *solution) load(folder string) *pkg {
	if s.packages[folder] != nil {
		return s.packages[folder]
	}
	p := &pkg{folder: folder, declarations: map[string][]*declaration{}, variables: map[string]*variable{}}
	s.packages[folder] = p
	for _, name := range sources(folder) {
		if !must(build.Default.MatchFile(folder, name)) {
			continue
		}
		f := &file{pkg: p, path: filepath.Join(folder, name), usedImports: map[*ast.ImportSpec]bool{}}
		f.text = must(os.ReadFile(f.path))
		f.File = must(parser.ParseFile(s.positions, f.path, f.text, 0))
		p.name, p.files = f.Name.Name, append(p.files, f)
		for _, node := range f.Decls {
			f.declare(node)
		}
	}
	return p
}

// nameImports sets f.imports. The name of a third-party package is a guess from its path.
func (s *solution) nameImports(f *file) {
	f.imports = map[string]*ast.ImportSpec{}
	for _, spec := range f.Imports {
		name := lastName.FindStringSubmatch(importPath(spec))[1]
		if spec.Name != nil {
			name = spec.Name.Name
		} else if p := s.imported(f, spec); p != nil {
			name = p.name
		}
		f.imports[name] = spec
	}
}

var lastName = regexp.MustCompile(`(\w*)([./]v\d+|[.-]go)?$`)

func (f *file) declare(node ast.Decl) {
	d := &declaration{node: node, file: f}
	add := func(name string) { f.pkg.declarations[name] = append(f.pkg.declarations[name], d) }
	switch node := node.(type) {
	case *ast.FuncDecl:
		if node.Recv != nil {
			add(receiverType(node))
		} else if node.Name.Name == "init" {
			add("_")
		} else {
			add(node.Name.Name)
		}
	case *ast.GenDecl:
		for _, spec := range node.Specs {
			switch spec := spec.(type) {
			case *ast.ImportSpec:
				return
			case *ast.TypeSpec:
				add(spec.Name.Name)
			case *ast.ValueSpec:
				for _, name := range spec.Names {
					add(name.Name)
					if node.Tok == token.VAR && name.Name != "_" {
						f.pkg.variables[name.Name] = &variable{}
					}
				}
			}
		}
	}
	f.declarations = append(f.declarations, d)
}

// receiverType returns the name of a method's type, or "" for a function.
func receiverType(function *ast.FuncDecl) (name string) {
	if function.Recv != nil {
		ast.Inspect(function.Recv.List[0].Type, func(node ast.Node) bool {
			if ident, ok := node.(*ast.Ident); ok && name == "" {
				name = ident.Name
			}
			return true
		})
	}
	return name
}

func mentions(root ast.Node, name string) (found bool) {
	ast.Inspect(root, func(node ast.Node) bool {
		ident, ok := node.(*ast.Ident)
		found = found || ok && ident.Name == name
		return !found
	})
	return found
}

func (p *pkg) uses(name string) bool {
	return p.declarations[name] != nil && p.declarations[name][0].used
}

// function returns the function with this name, or else such a method, or nil.
func (p *pkg) function(name string) (found *ast.FuncDecl) {
	for _, f := range p.files {
		for _, node := range f.Decls {
			function, ok := node.(*ast.FuncDecl)
			if ok && function.Name.Name == name && (found == nil || function.Recv == nil) {
				found = function
			}
		}
	}
	return found
}
