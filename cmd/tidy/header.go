package main

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"slices"
)

// oldHeaders is the number of if headers in older code that break ruleHeader. It may only fall: lower it
// after correcting some, so that new ones cannot take their place.
const oldHeaders = 364

// checkHeaders finds the if statements of f whose header hides a statement. A reader who skims conditions misses the
// assignment in "if c.probes = 0; c.retry != 0".
func (c *checker) checkHeaders(f *file) {
	for n := range ast.Preorder(f.syntax) {
		if s, ok := n.(*ast.IfStmt); ok && s.Init != nil && !onlyServes(s.Init, s.Cond) {
			c.at(f, s.Pos(), ruleHeader, "a statement in an if header")
		}
	}
}

// onlyServes reports whether a statement does no more than declare or assign values that the condition tests. Of the
// results of one call, one must be tested, as in "if v, ok := m[k]; ok". An increment is a statement of its own.
func onlyServes(statement ast.Stmt, condition ast.Expr) bool {
	assignment, ok := statement.(*ast.AssignStmt)
	if !ok || assignment.Tok != token.DEFINE && assignment.Tok != token.ASSIGN {
		return false
	}
	tested := 0
	for _, target := range assignment.Lhs {
		if mentions(condition, target) {
			tested++
		}
	}
	return tested >= len(assignment.Rhs)
}

// mentions reports whether part occurs in whole. A field does not count as the variable with the same name.
func mentions(whole, part ast.Expr) (found bool) {
	text := types.ExprString(part)
	ast.PreorderStack(whole, nil, func(n ast.Node, stack []ast.Node) bool {
		if len(stack) > 0 {
			if selector, ok := stack[len(stack)-1].(*ast.SelectorExpr); ok && selector.Sel == n {
				return false
			}
		}
		if e, ok := n.(ast.Expr); ok && types.ExprString(e) == text {
			found = true
		}
		return !found
	})
	return found
}

// withoutOldHeaders returns the findings without those of ruleHeader. If there are more of these than allowed, one
// finding stands for them, since it is not known which are new.
func withoutOldHeaders(findings []finding, allowed int) []finding {
	others := slices.DeleteFunc(slices.Clone(findings), func(f finding) bool { return f.rule == ruleHeader })
	if count := len(findings) - len(others); count > allowed {
		others = append(others, finding{"cmd/tidy/header.go", 1, ruleHeader, fmt.Sprintf(
			"%d headers hide a statement, but only %d are old; the flag -headers lists all", count, allowed)})
	}
	return others
}
