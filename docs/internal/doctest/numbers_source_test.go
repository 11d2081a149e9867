package doctest

import (
	"go/ast"
	"go/constant"
	"go/parser"
	"go/token"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"
)

// This file reads numbers from the source, for the table in numbers_test.go. Most limits are private constants, or
// belong to internal packages and other modules, so a test cannot import them.

// sourceReader evaluates constant expressions in the Go files of the repository. Its methods take the path of a file
// from the root of the repository. They return an int64 for a number or a duration, and a string for a string.
type sourceReader struct {
	t *testing.T
}

// constant returns the value of the constant with the given name, which may be local to a function.
func (r sourceReader) constant(file, name string) any {
	r.t.Helper()
	return r.value(file, r.declaration(file, name))
}

// literal returns the value of the expression that the file has in place of the "…" in code. For example, the code
// `"time", …, "the time` selects the default of a flag.
func (r sourceReader) literal(file, code string) any {
	r.t.Helper()
	values := r.list(file, code)
	if len(values) != 1 {
		r.t.Fatalf("%s has %d values in %s, want 1", file, len(values), code)
	}
	return values[0]
}

// list is like literal, but the "…" stands for several expressions with commas between them.
func (r sourceReader) list(file, code string) (values []any) {
	r.t.Helper()
	pattern := strings.Replace(regexp.QuoteMeta(code), "…", "(.+?)", 1)
	found := captures(pattern, read(r.t, filepath.Join("..", file)))
	if len(found) != 1 {
		r.t.Fatalf("%s has the code %s %d times, want once", file, code, len(found))
	}
	list, err := parser.ParseExpr("[]any{" + found[0] + "}")
	if err != nil {
		r.t.Fatalf("%s: %s: %v", file, code, err)
	}
	for _, e := range list.(*ast.CompositeLit).Elts {
		values = append(values, r.value(file, e))
	}
	return values
}

// declaration returns the expression that defines a constant in the file.
func (r sourceReader) declaration(file, name string) ast.Expr {
	r.t.Helper()
	tree, err := parser.ParseFile(token.NewFileSet(), filepath.Join("..", file), nil, parser.SkipObjectResolution)
	if err != nil {
		r.t.Fatal(err)
	}
	var found []ast.Expr
	for node := range ast.Preorder(tree) {
		spec, ok := node.(*ast.ValueSpec)
		if !ok || len(spec.Values) != len(spec.Names) {
			continue
		}
		for i, declared := range spec.Names {
			if declared.Name == name {
				found = append(found, spec.Values[i])
			}
		}
	}
	if len(found) != 1 {
		r.t.Fatalf("%s declares %s %d times, want once", file, name, len(found))
	}
	return found[0]
}

// value returns the value of an expression in the file, as an int64 or a string.
func (r sourceReader) value(file string, e ast.Expr) any {
	r.t.Helper()
	return constant.Val(r.evaluate(file, e))
}

// timeUnits holds the constants of package time that an expression may use.
var timeUnits = map[string]time.Duration{
	"Microsecond": time.Microsecond,
	"Millisecond": time.Millisecond,
	"Second":      time.Second,
	"Minute":      time.Minute,
	"Hour":        time.Hour,
}

// evaluate computes an expression of literals, units of time, and other constants of the same file.
func (r sourceReader) evaluate(file string, e ast.Expr) constant.Value {
	r.t.Helper()
	switch e := e.(type) {
	case *ast.BasicLit:
		return constant.MakeFromLiteral(e.Value, e.Kind, 0)
	case *ast.ParenExpr:
		return r.evaluate(file, e.X)
	case *ast.Ident:
		return r.evaluate(file, r.declaration(file, e.Name))
	case *ast.SelectorExpr:
		if unit, ok := timeUnits[e.Sel.Name]; ok {
			return constant.MakeInt64(int64(unit))
		}
	case *ast.BinaryExpr:
		x, y := r.evaluate(file, e.X), r.evaluate(file, e.Y)
		switch e.Op {
		case token.SHL, token.SHR:
			bits, _ := constant.Uint64Val(y)
			return constant.Shift(x, e.Op, uint(bits))
		case token.ADD, token.SUB, token.MUL:
			return constant.BinaryOp(x, e.Op, y)
		}
	}
	r.t.Fatalf("%s: cannot evaluate an expression of the type %T", file, e)
	return nil
}
