package reference

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// raisers are the functions whose first argument is a violation ID.
var raisers = []string{"Violatef", "fail", "Passed", "terms", "Exclusion"}

// titles are the names of reports that get another ID if they are invalid, or never are.
// The last two only end a trial run, and no report shows them.
var titles = []string{"all done", "liveness", "service", "queue", "reference-tree", "aborted", "unreached",
	"compared"}

// source collects the IDs in Go files.
type source struct {
	// blocks maps a constant, as "package.Name", to the values of all constants that are declared with it.
	blocks map[string][]string
	// literals and names hold the expressions that are used as IDs.
	literals, names []string
}

func (s *source) use(pkg string, e ast.Expr) {
	switch e := e.(type) {
	case *ast.BasicLit:
		if text, err := strconv.Unquote(e.Value); err == nil && !strings.ContainsAny(text, " %") {
			s.literals = append(s.literals, text)
		}
	case *ast.BinaryExpr:
		s.use(pkg, e.X)
	case *ast.Ident:
		s.names = append(s.names, pkg+"."+e.Name)
	case *ast.SelectorExpr:
		s.use(nameOf(e.X), e.Sel)
	}
}

func (s *source) declare(pkg string, block *ast.GenDecl) {
	var values source
	var names []*ast.Ident
	for _, spec := range block.Specs {
		v := spec.(*ast.ValueSpec)
		names = append(names, v.Names...)
		for _, e := range v.Values {
			values.use(pkg, e)
		}
	}
	for _, name := range names {
		s.blocks[pkg+"."+name.Name] = values.literals
	}
}

func (s *source) visit(pkg string, n ast.Node) {
	switch n := n.(type) {
	case *ast.GenDecl:
		if n.Tok == token.CONST {
			s.declare(pkg, n)
		}
	case *ast.CallExpr:
		if len(n.Args) > 1 && slices.Contains(raisers, nameOf(n.Fun)) {
			s.use(pkg, n.Args[0])
		}
	case *ast.KeyValueExpr:
		if key := nameOf(n.Key); key == "Check" || key == "ID" && pkg == "sim" {
			s.use(pkg, n.Value)
		}
	case *ast.AssignStmt:
		for i, left := range n.Lhs {
			if nameOf(left) == "Check" && i < len(n.Rhs) {
				s.use(pkg, n.Rhs[i])
			}
		}
	}
}

func nameOf(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.Ident:
		return e.Name
	case *ast.SelectorExpr:
		return e.Sel.Name
	}
	return ""
}

func TestEveryViolationInTheSourceHasAnEntry(t *testing.T) {
	s := source{blocks: map[string][]string{}}
	err := filepath.WalkDir("../..", func(path string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.Name() == "testdata" || d.Name() == "node_modules":
			return fs.SkipDir
		case d.Name() == "systemtest": // only tests can import its toy systems
			return fs.SkipDir
		case !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go"):
			return nil
		}
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		for n := range ast.Preorder(file) {
			s.visit(file.Name.Name, n)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	ids := s.literals
	for _, name := range s.names {
		ids = append(ids, s.blocks[name]...)
	}
	slices.Sort(ids)
	if ids = slices.Compact(ids); len(ids) < len(IDs())*9/10 {
		t.Errorf("only %d of %d IDs were found in the source", len(ids), len(IDs()))
	}
	for _, id := range ids {
		if _, found := Find(id); !found && !slices.Contains(titles, id) {
			t.Errorf("the violation %q has no entry", id)
		}
	}
}

func TestEntriesAreCompleteAndUnique(t *testing.T) {
	for _, g := range Table {
		for _, e := range g.Entries {
			if first, _ := Find(e.ID); first != e || !strings.HasSuffix(e.Rule, ".") || e.Causes == "" || e.Look == "" {
				t.Errorf("%+v is incomplete, or hidden by %+v", e, first)
			}
		}
	}
	if e, _ := Find("panic:raft.(*Node).accept"); e.ID != "panic:" {
		t.Errorf("a panic has the entry %q", e.ID)
	}
}
