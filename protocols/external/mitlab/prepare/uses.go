package main

// This file finds the declarations that the entry points need. The lab's tester shares packages and
// even files with a solution, so this rule removes it without a list of each year's files.

import (
	"go/ast"
	"go/token"
	"strings"
)

// fileFunctions maps functions of package os to their replacements in package process.
var fileFunctions = map[string]string{"Create": "Create", "OpenFile": "OpenFile", "Stat": "Stat",
	"Mkdir": "Mkdir", "MkdirAll": "Mkdir", "Remove": "Remove", "RemoveAll": "Remove"}

// use marks a name's declarations and all that they refer to, and records their edits.
func (s *solution) use(p *pkg, name string) {
	if !p.used {
		p.used = true
		for _, f := range p.files {
			s.nameImports(f)
		}
		s.use(p, "_")
	}
	for _, d := range p.declarations[name] {
		if !d.used {
			d.used = true
			s.useDeclaration(d.file, d.node)
		}
	}
}

func (s *solution) useDeclaration(f *file, node ast.Decl) {
	function, isFunction := node.(*ast.FuncDecl)
	if !isFunction {
		ast.Walk(visitor{s, f, false}, node)
		return
	}
	ast.Walk(visitor{s, f, false}, function.Type)
	// The tester's annotations draw a timeline. Ordeal has its own.
	if f.pkg.name == "tester" && strings.Contains(function.Name.Name, "Annotat") && function.Type.Results == nil {
		f.replace(function.Body, "{}")
		return
	}
	if receiverType(function) == "Persister" {
		hookPersister(f, function)
	}
	if function.Body != nil {
		ast.Walk(visitor{s, f, true}, function.Body)
	}
}

// hookPersister saves the Persister after a method's last statement that assigns to a field. That
// precedes the Unlock, after which another goroutine could act on state that is not durable.
func hookPersister(f *file, method *ast.FuncDecl) {
	var last ast.Stmt
	for _, statement := range method.Body.List {
		ast.Inspect(statement, func(node ast.Node) bool {
			if assignment, ok := node.(*ast.AssignStmt); ok && assignment.Tok != token.DEFINE {
				last = statement
			} else if ident, ok := node.(*ast.Ident); ok && ident.Name == "copy" {
				last = statement
			}
			return true
		})
	}
	if names := method.Recv.List[0].Names; last != nil && len(names) > 0 {
		call := processName + ".Persist(" + names[0].Name + ")"
		f.insert(method.Body.Lbrace+1, "defer "+call+";") // For an early return.
		f.insert(last.End(), ";"+call)
	}
}

// visitor follows the references in a part of a declaration.
type visitor struct {
	*solution
	file       *file
	inFunction bool
}

func (v visitor) Visit(node ast.Node) ast.Visitor {
	switch node := node.(type) {
	case *ast.FuncLit:
		v.inFunction = true
	case *ast.ForStmt:
		if node.Post == nil {
			v.file.insert(node.Body.Lbrace+1, processName+".Iterate();")
		}
	case *ast.Field: // Its names are not references.
		ast.Walk(v, node.Type)
		return nil
	case *ast.KeyValueExpr:
		if key, ok := node.Key.(*ast.Ident); ok { // It may name a field, so it must not be edited.
			visitor{v.solution, v.file, false}.Visit(key)
			ast.Walk(v, node.Value)
			return nil
		}
	case *ast.Ident:
		if p := v.owner(node); p != nil {
			v.refer(node, p, node.Name)
		}
	case *ast.SelectorExpr:
		v.visitSelector(node)
		return nil
	}
	if counter, ok := incremented(node).(*ast.Ident); ok {
		if p := v.owner(counter); p != nil && p.variables[counter.Name] != nil {
			p.variables[counter.Name].incremented = true
		}
	}
	return v
}

// owner returns the package that declares an identifier at its top level, or nil.
func (v visitor) owner(ident *ast.Ident) *pkg {
	f := v.file
	if ident.Obj != nil && ident.Obj != f.Scope.Lookup(ident.Name) {
		return nil
	}
	if f.pkg.declarations[ident.Name] != nil {
		return f.pkg
	}
	for _, spec := range f.Imports {
		if spec.Name.String() != "." || !ident.IsExported() {
			continue
		}
		if p := v.imported(f, spec); p == nil {
			f.usedImports[spec] = true
		} else if p.declarations[ident.Name] != nil {
			f.usedImports[spec] = true
			return p
		}
	}
	return nil
}

func (v visitor) visitSelector(node *ast.SelectorExpr) {
	f, name := v.file, node.Sel.Name
	qualifier, ok := node.X.(*ast.Ident)
	if !ok || qualifier.Obj != nil || f.imports[qualifier.Name] == nil {
		v.selected[name] = true
		f.pkg.callsSnapshot = f.pkg.callsSnapshot || name == "Snapshot"
		ast.Walk(v, node.X)
		return
	}
	spec := f.imports[qualifier.Name]
	switch p := v.imported(f, spec); {
	case importPath(spec) == "os" && fileFunctions[name] != "":
		f.replace(node, processName+"."+fileFunctions[name])
	case p != nil && p.name == "tester" && name == "Clnt":
		f.replace(node, labrpcName+".Client")
	default:
		f.usedImports[spec] = true
		if p != nil {
			v.refer(node, p, name)
		}
	}
}

func (v visitor) refer(node ast.Node, p *pkg, name string) {
	v.use(p, name)
	if variable := p.variables[name]; variable != nil && v.inFunction {
		v.file.edits = append(v.file.edits, edit{start: node.Pos(), end: node.End(), variable: variable})
	}
}

// incremented returns x for x++, x += 1, x = x + 1, x.Add(1) and atomic.AddInt64(&x, 1), or else nil.
func incremented(node ast.Node) ast.Expr {
	switch node := node.(type) {
	case *ast.IncDecStmt:
		return node.X
	case *ast.AssignStmt:
		if sum, ok := node.Rhs[0].(*ast.BinaryExpr); node.Tok == token.ADD_ASSIGN || ok && sum.Op == token.ADD {
			return node.Lhs[0]
		}
	case *ast.CallExpr:
		if method, ok := node.Fun.(*ast.SelectorExpr); ok && strings.HasPrefix(method.Sel.Name, "Add") && len(node.Args) > 0 {
			if address, ok := node.Args[0].(*ast.UnaryExpr); ok && address.Op == token.AND {
				return address.X
			}
			return method.X
		}
	}
	return nil
}
