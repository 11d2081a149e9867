//go:build expensive && linux

package main

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"path"
	"slices"
	"strings"
	"testing"
)

// refactoring is a kind of edit that keeps the behaviour of a program.
type refactoring struct {
	name  string
	apply func(*editor)
}

var (
	comments     = refactoring{"comments", (*editor).addComments}
	logLines     = refactoring{"log lines", (*editor).addLogLines}
	refactorings = []refactoring{comments, logLines, {"renames", (*editor).renameFunctions},
		{"moves", (*editor).moveFunctions}, {"unused code", (*editor).addUnusedCode}}
)

// renamedSuffix ends the name of each renamed function.
const renamedSuffix = "Revised"

// editor makes one refactoring of a package. Each of its draws depends only on the seed and on the text that it is
// about. The versions with and without a bug therefore get the same edits, as if the bug had returned after them.
type editor struct {
	t     *testing.T
	seed  uint64
	files sources
	set   *token.FileSet
	trees []*ast.File
	// imports maps the names of the packages that the code may use to their paths.
	imports map[string]string
	changes []change
}

// change replaces the text between two positions.
type change struct {
	from, to token.Pos
	text     string
}

// refactor returns a copy of files after the refactorings.
func refactor(t *testing.T, files sources, seed uint64, all ...refactoring) sources {
	t.Helper()
	e := newEditor(t, files)
	e.seed = seed
	for _, r := range all {
		r.apply(e)
		if len(e.changes) == 0 {
			t.Fatalf("the draw of %s is empty", r.name)
		}
		e.commit()
	}

	e.rewriteImports()
	e.commit()
	return e.files
}

func newEditor(t *testing.T, files sources) *editor {
	e := &editor{t: t, files: maps.Clone(files),
		imports: map[string]string{"fmt": "fmt", "log": "log", "slog": "log/slog", "sync": "sync"}}
	e.parse()
	return e
}

func (e *editor) parse() {
	e.set = token.NewFileSet()
	e.trees = nil
	for _, name := range slices.Sorted(maps.Keys(e.files)) {
		if path.Ext(name) != ".go" {
			continue
		}
		tree, err := parser.ParseFile(e.set, name, e.files[name], parser.ParseComments)
		if err != nil {
			e.t.Fatal(err)
		}

		e.trees = append(e.trees, tree)
		for _, spec := range tree.Imports {
			imported := strings.Trim(spec.Path.Value, `"`)
			e.imports[path.Base(strings.TrimSuffix(imported, "/v2"))] = imported
		}
	}
}

// commit makes the changes, the last one first so that the other positions stay valid.
func (e *editor) commit() {
	slices.SortStableFunc(e.changes, func(a, b change) int { return cmp.Compare(b.from, a.from) })
	for _, c := range e.changes {
		from, to := e.set.Position(c.from), e.set.Position(c.to)
		text := e.files[from.Filename]
		e.files[from.Filename] = text[:from.Offset] + c.text + text[to.Offset:]
	}
	e.changes = nil
	e.parse()
}

func (e *editor) insert(at token.Pos, text string) {
	e.changes = append(e.changes, change{at, at, text})
}

func (e *editor) text(from, to token.Pos) string {
	start := e.set.Position(from)
	return e.files[start.Filename][start.Offset:e.set.Position(to).Offset]
}

// draw returns a number below n.
func (e *editor) draw(n int, about ...string) int {
	return int(sha256.Sum256(fmt.Append(nil, e.seed, about))[0]) % n
}

func (e *editor) functions() (all []*ast.FuncDecl) {
	for _, tree := range e.trees {
		for _, d := range tree.Decls {
			if f, isFunction := d.(*ast.FuncDecl); isFunction {
				all = append(all, f)
			}
		}
	}
	return all
}

// eachStatement visits the statements of all blocks, each with a key for draws.
func (e *editor) eachStatement(visit func(f *ast.FuncDecl, s ast.Stmt, key string)) {
	for _, f := range e.functions() {
		ast.Inspect(f, func(n ast.Node) bool {
			var list []ast.Stmt
			switch n := n.(type) {
			case *ast.BlockStmt:
				list = n.List
			case *ast.CaseClause:
				list = n.Body
			case *ast.CommClause:
				list = n.Body
			}

			for _, s := range list {
				switch s.(type) {
				case *ast.CaseClause, *ast.CommClause:
				default:
					firstLine, _, _ := strings.Cut(e.text(s.Pos(), s.End()), "\n")
					visit(f, s, f.Name.Name+firstLine)
				}
			}
			return true
		})
	}
}

// addComments puts a comment at the top of each file, and before one in three statements.
func (e *editor) addComments() {
	for _, tree := range e.trees {
		e.insert(tree.FileStart, "// All rights reserved.\n\n")
	}
	e.eachStatement(func(_ *ast.FuncDecl, s ast.Stmt, key string) {
		if e.draw(3, "comment", key) == 0 {
			e.insert(s.Pos(), strings.Repeat("// A remark.\n", 1+e.draw(3, "lines", key)))
		}
	})
}

// addLogLines puts a log statement before one in five statements. It prints the function's last parameter of a simple
// type, if there is one.
func (e *editor) addLogLines() {
	forms := []string{`log.Printf("in %s: %%v", %s)`, `fmt.Println("in %s:", %s)`, `slog.Info("in %s", "value", %s)`}
	e.eachStatement(func(f *ast.FuncDecl, s ast.Stmt, key string) {
		if e.draw(5, "log", key) != 0 {
			return
		}

		value := "0"
		for _, p := range f.Type.Params.List {
			isSimple := slices.Contains([]string{"int", "string", "error"}, types.ExprString(p.Type))
			if isSimple && len(p.Names) > 0 && p.Names[0].Name != "_" {
				value = p.Names[0].Name
			}
		}
		e.insert(s.Pos(), fmt.Sprintf(forms[e.draw(len(forms), "form", key)]+"\n", f.Name.Name, value))
	})
}

// renameFunctions renames half of the private functions and methods. Variables and fields with the same names change
// too, so no types are needed.
func (e *editor) renameFunctions() {
	renamed := map[string]bool{}
	for _, f := range e.functions() {
		name := f.Name.Name
		isReserved := name == "main" || name == "init" || types.Universe.Lookup(name) != nil || e.imports[name] != ""
		renamed[name] = !isReserved && !f.Name.IsExported() && e.draw(2, "rename", name) == 0
	}

	for _, tree := range e.trees {
		for n := range ast.Preorder(tree) {
			if name, isName := n.(*ast.Ident); isName && renamed[name.Name] {
				e.insert(name.End(), renamedSuffix)
			}
		}
	}
}

// moveFunctions moves a third of the functions to the end of their file, and another third into a new file.
func (e *editor) moveFunctions() {
	const newFile = "moved.go"
	e.files[newFile] = "package main\n"
	for _, f := range e.functions() {
		from := f.Pos()
		if f.Doc != nil {
			from = f.Doc.Pos()
		}

		destination := []string{"", e.set.Position(from).Filename, newFile}[e.draw(3, "move", f.Name.Name)]
		if destination != "" {
			e.files[destination] += "\n" + e.text(from, f.End()) + "\n"
			e.changes = append(e.changes, change{from, f.End(), ""})
		}
	}
}

// addUnusedCode puts a type with a method after half of the functions. An initializer keeps both in the binary.
func (e *editor) addUnusedCode() {
	const code = `

type spare%[1]d struct {
	once  sync.Once
	names [%[2]d]string
}

func (s *spare%[1]d) String() string { return fmt.Sprint(s.names) }

var kept%[1]d fmt.Stringer

func init() {
	s := new(spare%[1]d)
	s.once.Do(func() { kept%[1]d = s })
}
`
	for i, f := range e.functions() {
		if e.draw(2, "unused", f.Name.Name) == 0 {
			e.insert(f.End(), fmt.Sprintf(code, i, 1+e.draw(9, "size", f.Name.Name)))
		}
	}
}

// rewriteImports makes each file import exactly the packages that it uses.
func (e *editor) rewriteImports() {
	for _, tree := range e.trees {
		used := map[string]bool{}
		for n := range ast.Preorder(tree) {
			if s, isSelector := n.(*ast.SelectorExpr); isSelector && e.imports[types.ExprString(s.X)] != "" {
				used[fmt.Sprintf("%q\n", e.imports[types.ExprString(s.X)])] = true
			}
		}

		end := tree.Name.End()
		if len(tree.Imports) > 0 {
			end = tree.Decls[0].End()
		}
		list := strings.Join(slices.Sorted(maps.Keys(used)), "")
		e.changes = append(e.changes, change{tree.Name.End(), end, "\n\nimport (\n" + list + ")"})
	}
}
