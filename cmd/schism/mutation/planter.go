package mutation

import (
	"fmt"
	"go/ast"
	"go/token"
	"slices"
	"strings"
)

// onlyDescribes reports whether a function only makes text: bugs in it change no behaviour.
func onlyDescribes(f *ast.FuncDecl) bool {
	return slices.Contains([]string{"String", "Error", "Kind", "GoString", "init"}, f.Name.Name)
}

// planter plants the bugs of one file.
type planter struct {
	set            *token.FileSet
	source         []byte
	name, function string
	bugs           []Bug
	inserts        []insert
}

// insert is text that is put before the byte at the offset at. Of two at the same place, order decides.
type insert struct {
	at, order int
	text      string
}

// visit plants the bugs of a node of the syntax tree. It skips what cannot be changed.
func (p *planter) visit(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.GenDecl:
		return false // constants must stay constant
	case *ast.IfStmt:
		if n.Else == nil && leaves(n.Body) {
			number := p.add(GuardSkipped, n.Cond)
			p.around(n.Cond, "((", fmt.Sprintf(") && !mutated(%d))", number))
		}
	case *ast.BinaryExpr:
		p.comparison(n)
	case *ast.BlockStmt:
		p.statements(n.List)
	case *ast.CaseClause:
		p.statements(n.Body)
	}
	return true
}

// comparison moves the bound of a comparison without calls.
func (p *planter) comparison(n *ast.BinaryExpr) {
	const widened, narrowed = " || %s == %s && mutated(%d))", " && !(%s == %s && mutated(%d)))"
	text, ok := map[token.Token]string{
		token.LSS: widened, token.GTR: widened, token.LEQ: narrowed, token.GEQ: narrowed,
	}[n.Op]
	if !ok || !plain(n.X) || !plain(n.Y) {
		return
	}
	p.around(n, "(", fmt.Sprintf(text, p.text(n.X), p.text(n.Y), p.add(BoundMoved, n)))
}

// returnEarly returns in the middle of a function without results that has at least four statements.
func (p *planter) returnEarly(f *ast.FuncDecl) {
	if list := f.Body.List; f.Type.Results == nil && len(list) >= 4 {
		middle := list[len(list)/2]
		p.around(middle, fmt.Sprintf("if mutated(%d) { return }; ", p.add(ReturnsEarly, middle)), "")
	}
}

// pair is two statements in a row.
type pair [2]ast.Stmt

func (p pair) Pos() token.Pos { return p[0].Pos() }
func (p pair) End() token.Pos { return p[1].End() }

// swap swaps calls with effects that follow each other. No call belongs to two such pairs.
func (p *planter) swap(list []ast.Stmt) {
	for i := 0; i+1 < len(list); i++ {
		if both := pair(list[i : i+2]); hasEffects(both[0]) && hasEffects(both[1]) {
			p.around(both, fmt.Sprintf("if mutated(%d) { %s; %s } else { ", p.add(EffectsSwapped, both),
				p.text(both[1]), p.text(both[0])), " }")
			i++
		}
	}
}

// hasEffects reports whether s is a call that uses the effects of a step, which machines name out.
func hasEffects(s ast.Stmt) (has bool) {
	if !isCall(s) {
		return false
	}
	ast.Inspect(s, func(n ast.Node) bool {
		name, ok := n.(*ast.Ident)
		has = has || ok && name.Name == "out"
		return !has
	})
	return has
}

// isCall reports whether s is a call that may be left out or moved.
func isCall(s ast.Stmt) bool {
	e, ok := s.(*ast.ExprStmt)
	if !ok {
		return false
	}
	call, ok := e.X.(*ast.CallExpr)
	return ok && !onlyTells(call)
}

// statements drops calls and updates of fields, one at a time, and swaps calls.
func (p *planter) statements(list []ast.Stmt) {
	p.swap(list)
	for _, s := range list {
		kind := Kind("")
		switch s := s.(type) {
		case *ast.ExprStmt:
			if isCall(s) {
				kind = CallDropped
			}
		case *ast.AssignStmt:
			if _, field := s.Lhs[0].(*ast.SelectorExpr); field && len(s.Lhs) == 1 && s.Tok != token.DEFINE {
				kind = UpdateDropped
			}
		case *ast.IncDecStmt:
			if _, field := s.X.(*ast.SelectorExpr); field {
				kind = UpdateDropped
			}
		}
		if kind != "" {
			number := p.add(kind, s)
			p.around(s, fmt.Sprintf("if !mutated(%d) { ", number), " }")
		}
	}
}

// onlyTells reports whether a call only explains what the code does, or must not be left out.
func onlyTells(call *ast.CallExpr) bool {
	name := ""
	switch f := call.Fun.(type) {
	case *ast.Ident:
		name = f.Name
	case *ast.SelectorExpr:
		name = f.Sel.Name
	}
	return slices.Contains([]string{"panic", "Decide", "Mark", "clear"}, name)
}

// leaves reports whether a block ends by leaving the code around it.
func leaves(b *ast.BlockStmt) bool {
	if len(b.List) == 0 {
		return false
	}
	switch s := b.List[len(b.List)-1].(type) {
	case *ast.ReturnStmt, *ast.BranchStmt:
		return true
	case *ast.ExprStmt:
		call, ok := s.X.(*ast.CallExpr)
		if !ok {
			return false
		}
		f, ok := call.Fun.(*ast.Ident)
		return ok && f.Name == "panic"
	}
	return false
}

// plain reports whether an expression can be evaluated twice: it has no calls and no function literals.
func plain(e ast.Expr) bool {
	is := true
	ast.Inspect(e, func(n ast.Node) bool {
		switch n.(type) {
		case *ast.CallExpr, *ast.FuncLit:
			is = false
		}
		return is
	})
	return is
}

// add appends a bug that changes n, and returns its number.
func (p *planter) add(kind Kind, n ast.Node) int {
	number := 1
	if len(p.bugs) > 0 {
		number = p.bugs[len(p.bugs)-1].Number + 1
	}
	code := p.text(n)
	if kind == ReturnsEarly {
		code, _, _ = strings.Cut(code, "\n")
	}
	p.bugs = append(p.bugs, Bug{Number: number, Kind: kind, File: p.name, Line: p.set.Position(n.Pos()).Line,
		Func: p.function, Code: strings.Join(strings.Fields(code), " ")})
	return number
}

// text returns the source of n.
func (p *planter) text(n ast.Node) string {
	return string(p.source[p.set.Position(n.Pos()).Offset:p.set.Position(n.End()).Offset])
}

// around puts text before and after n. Nodes are visited from the outside to the inside, so of several texts before one
// place the first is the outermost, and of several after it the last is the innermost.
func (p *planter) around(n ast.Node, before, after string) {
	order := len(p.inserts)
	p.inserts = append(p.inserts, insert{p.set.Position(n.Pos()).Offset, order, before},
		insert{p.set.Position(n.End()).Offset, -order - 1, after})
}

// rewritten returns the source with all inserts.
func (p *planter) rewritten() []byte {
	slices.SortFunc(p.inserts, func(a, b insert) int {
		if a.at != b.at {
			return a.at - b.at
		}
		return a.order - b.order // what ends here comes before what begins here
	})
	var out []byte
	done := 0
	for _, i := range p.inserts {
		out = append(append(out, p.source[done:i.at]...), i.text...)
		done = i.at
	}
	return append(out, p.source[done:]...)
}
