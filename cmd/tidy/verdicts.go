package main

import (
	"go/ast"
	"go/types"
	"path"
	"slices"
)

// verdictFile alone may assign the verdictFields of the type Report in its package.
const verdictFile = "scenarios/harness/verdict.go"

var verdictFields = []string{"Verdict", "Violations", "Known", "Judgements"}

// checkVerdicts finds assignments to the verdict of a run, also to an element of one of its lists.
func (c *checker) checkVerdicts(f *file) {
	if f.path == verdictFile || f.info == nil {
		return
	}
	for n := range ast.Preorder(f.syntax) {
		assignment, isAssignment := n.(*ast.AssignStmt)
		if !isAssignment {
			continue
		}
		for _, target := range assignment.Lhs {
			if element, isElement := target.(*ast.IndexExpr); isElement {
				target = element.X
			}
			if field, isField := target.(*ast.SelectorExpr); isField && c.module.isVerdict(f.info.Uses[field.Sel]) {
				c.at(f, field.Pos(), ruleVerdict, field.Sel.Name)
			}
		}
	}
}

// isVerdict reports whether an object is one of the verdictFields.
func (m *module) isVerdict(o types.Object) bool {
	field, isVariable := o.(*types.Var)
	if !isVariable || field.Pkg() == nil || !slices.Contains(verdictFields, field.Name()) {
		return false
	}
	dir, _ := m.inModule(field.Pkg().Path())
	report := field.Pkg().Scope().Lookup("Report")
	if dir != path.Dir(verdictFile) || report == nil {
		return false
	}
	own, _, _ := types.LookupFieldOrMethod(report.Type(), true, field.Pkg(), field.Name())
	return own == field
}
