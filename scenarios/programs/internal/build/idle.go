package build

import (
	"go/ast"
	"go/parser"
	"go/token"
	"slices"
	"strings"
)

// idleLinesOf is the key in Binary.sources for the result of [idleLines].
type idleLinesOf string

// IsIdleLoop reports whether the select at a line of a file is the whole body of an endless loop, and does nothing
// unless one of its channels is ready. The file is named as for [Binary.SourceLines].
func (b *Binary) IsIdleLoop(file string, line int) bool {
	cached, isCached := b.sources.Load(idleLinesOf(file))
	if !isCached {
		cached, _ = b.sources.LoadOrStore(idleLinesOf(file), idleLines(strings.Join(b.SourceLines(file), "\n")))
	}
	return slices.Contains(cached.([]int), line)
}

// idleLines returns the lines of the selects and cases of the idle loops in a source file. The compiler attributes a
// select with a single channel to the line of its case. A line that belongs to two selects is left out.
func idleLines(source string) (lines []int) {
	files := token.NewFileSet()
	file, err := parser.ParseFile(files, "", source, parser.SkipObjectResolution)
	if err != nil || strings.Contains(source, "//line ") || strings.Contains(source, "/*line ") {
		return nil
	}
	selectsAt := map[int]int{}
	for n := range ast.Preorder(file) {
		switch n := n.(type) {
		case *ast.SelectStmt:
			for _, line := range linesOf(files, n) {
				selectsAt[line]++
			}
		case *ast.ForStmt:
			if s := idleSelectOf(n); s != nil {
				lines = append(lines, linesOf(files, s)...)
			}
		}
	}
	return slices.DeleteFunc(lines, func(line int) bool { return selectsAt[line] > 1 })
}

// linesOf returns the lines of the keyword of a select, and of the heads of its cases.
func linesOf(files *token.FileSet, s *ast.SelectStmt) []int {
	lines := []int{files.Position(s.Pos()).Line}
	for _, statement := range s.Body.List {
		clause := statement.(*ast.CommClause)
		for line := files.Position(clause.Pos()).Line; line <= files.Position(clause.Colon).Line; line++ {
			lines = append(lines, line)
		}
	}
	return slices.Compact(lines)
}

// idleSelectOf returns the select of an idle loop, or nil for any other loop.
func idleSelectOf(loop *ast.ForStmt) *ast.SelectStmt {
	if loop.Cond != nil || loop.Post != nil || len(loop.Body.List) != 1 {
		return nil
	}
	s, isSelect := loop.Body.List[0].(*ast.SelectStmt)
	if !isSelect {
		return nil
	}
	hasDefault := false
	for _, statement := range s.Body.List {
		clause := statement.(*ast.CommClause)
		switch {
		case clause.Comm == nil && isEmpty(clause.Body):
			hasDefault = true
		case clause.Comm == nil || !hasPlainOperands(clause.Comm):
			return nil
		}
	}
	if !hasDefault {
		return nil
	}
	return s
}

// isEmpty reports whether the statements of a case only begin the next pass of the loop.
func isEmpty(body []ast.Stmt) bool {
	if len(body) == 0 {
		return true
	}
	branch, isBranch := body[0].(*ast.BranchStmt)
	return isBranch && branch.Label == nil && (branch.Tok == token.CONTINUE || branch.Tok == token.BREAK)
}

// hasPlainOperands reports whether a select evaluates the operands of a case without any effect.
func hasPlainOperands(communication ast.Stmt) bool {
	var receive ast.Expr
	switch c := communication.(type) {
	case *ast.SendStmt:
		return isPlain(c.Chan) && isPlain(c.Value)
	case *ast.AssignStmt:
		receive = c.Rhs[0]
	case *ast.ExprStmt:
		receive = c.X
	}
	operator, isUnary := ast.Unparen(receive).(*ast.UnaryExpr)
	return isUnary && (isPlain(operator.X) || isDoneOfContext(operator.X))
}

// isPlain reports whether an expression has neither a call nor a receive.
func isPlain(e ast.Expr) bool {
	for n := range ast.Preorder(e) {
		_, isCall := n.(*ast.CallExpr)
		operator, isUnary := n.(*ast.UnaryExpr)
		if isCall || isUnary && operator.Op == token.ARROW {
			return false
		}
	}
	return true
}

// isDoneOfContext reports whether an expression has the form ctx.Done(). The contract of [context.Context] requires
// that successive calls return the same channel. The check has no types, so it assumes that of any such method.
func isDoneOfContext(e ast.Expr) bool {
	call, isCall := e.(*ast.CallExpr)
	if !isCall || len(call.Args) > 0 {
		return false
	}
	method, isSelector := call.Fun.(*ast.SelectorExpr)
	return isSelector && method.Sel.Name == "Done" && isPlain(method.X)
}
