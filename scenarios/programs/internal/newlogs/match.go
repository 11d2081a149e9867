package newlogs

import (
	"go/ast"
	"go/scanner"
	"go/token"
	"path"
	"slices"
	"strings"
)

// action is a part of a function that can affect a run: a call, an operation on a channel, or a range clause. The
// comparison is of actions, not of statements, so f.Sync() is still old within a new "if f.Sync() != nil".
type action struct {
	node ast.Node
	// text holds its tokens. For a call, callee is the last name of the function, and subject the first argument.
	text, callee, subject string
}

// likeness rates how probable it is that b is a later form of a. One equal pair outweighs two similar ones.
func likeness(a, b action) int32 {
	switch {
	case a.text == b.text:
		return 7
	case a.callee == "" || a.callee != b.callee:
		return 0
	case a.subject == b.subject:
		return 3
	}
	return 1
}

// matchActions returns the nodes of those actions in now that earlier has too.
func matchActions(earlier, now []*file) map[ast.Node]bool {
	turnedOn := slices.DeleteFunc(flags(earlier, "false"), func(name string) bool {
		return !slices.Contains(flags(now, "true"), name)
	})
	_, before := actionsByFunction(earlier, turnedOn)
	names, after := actionsByFunction(now, nil)

	// unmatched counts the earlier actions without a counterpart, by their text.
	unmatched := map[string]int{}
	for _, actions := range before { // order: counts
		for _, a := range actions {
			unmatched[a.text]++
		}
	}

	isOld := map[ast.Node]bool{}
	for _, name := range names {
		for j, i := range align(before[name], after[name], likeness) {
			if i >= 0 {
				isOld[after[name][j].node] = true
				unmatched[before[name][i].text]--
			}
		}
	}

	// The rest may have moved, as in a function that was renamed or extracted.
	for _, name := range names {
		for _, a := range after[name] {
			if !isOld[a.node] && unmatched[a.text] > 0 {
				isOld[a.node] = true
				unmatched[a.text]--
			}
		}
	}
	keepCallers(before, after, isOld)
	return isOld
}

// keepCallers adds to isOld the calls of each new function that has old actions, since they stand for those actions.
func keepCallers(before, after map[string][]action, isOld map[ast.Node]bool) {
	hasOldCode := map[string]bool{}
	for name, actions := range after { // order: fills a map
		_, hasExisted := before[name]
		words := strings.Fields(name)
		if !hasExisted && len(words) > 1 && slices.ContainsFunc(actions, func(a action) bool { return isOld[a.node] }) {
			hasOldCode[words[1]] = true
		}
	}

	for _, actions := range after { // order: fills a map
		for _, a := range actions {
			isOld[a.node] = isOld[a.node] || hasOldCode[a.callee]
		}
	}
}

// flags returns the names of the constants and variables that the files declare with the given value.
func flags(files []*file, value string) (names []string) {
	for _, f := range files {
		for n := range ast.Preorder(f.syntax) {
			spec, ok := n.(*ast.ValueSpec)
			if ok && len(spec.Values) == 1 && spell(spec.Values[0]) == value {
				names = append(names, spec.Names[0].Name)
			}
		}
	}
	return names
}

// actionsByFunction returns the functions in the files, as "PACKAGE NAME RECEIVER", and the actions of each. The
// variables of a package count as one function. off lists flags that are false; see [file.actionsIn].
func actionsByFunction(files []*file, off []string) (names []string, actions map[string][]action) {
	actions = map[string][]action{}
	for _, f := range files {
		for _, d := range f.syntax.Decls {
			name := path.Dir(f.name)
			if function, ok := d.(*ast.FuncDecl); ok {
				name += " " + function.Name.Name
				if function.Recv.NumFields() > 0 {
					name += " " + f.tokens(function.Recv.List[0].Type)
				}
			}

			if _, isListed := actions[name]; !isListed {
				names = append(names, name)
			}
			actions[name] = append(actions[name], f.actionsIn(d, off)...)
		}
	}
	return names, actions
}

// actionsIn returns the actions of a declaration, without those that a flag in off has disabled. So the body of a
// DPrintf counts as new once its "const Debug = false" has become true.
func (f *file) actionsIn(d ast.Decl, off []string) (all []action) {
	isDisabled := map[ast.Node]bool{}
	ast.Inspect(d, func(n ast.Node) bool {
		if isDisabled[n] {
			return false
		}

		switch n := n.(type) {
		case *ast.BlockStmt:
			for _, s := range disabledIn(n, off) {
				isDisabled[s] = true
			}
		case *ast.RangeStmt:
			all = append(all, action{node: n, text: "range " + f.tokens(n.X)})
		case *ast.SendStmt:
			all = append(all, action{node: n, text: f.tokens(n)})
		case *ast.UnaryExpr:
			if n.Op == token.ARROW {
				all = append(all, action{node: n, text: f.tokens(n)})
			}
		case *ast.CallExpr:
			a := action{node: n, text: f.tokens(n)}
			a.callee, _ = nameOf(n)
			if len(n.Args) > 0 {
				a.subject = f.tokens(n.Args[0])
			}
			all = append(all, a)
			// A call such as len(x) in a new log statement must not be taken for an old one on the next line.
			return !isLogCall(n)
		}
		return true
	})
	return all
}

// disabledIn returns the statements of a block that stand in an "if Debug", or after an "if !Debug { return }".
func disabledIn(block *ast.BlockStmt, off []string) (disabled []ast.Stmt) {
	for i, s := range block.List {
		branch, ok := s.(*ast.IfStmt)
		if !ok || len(branch.Body.List) == 0 {
			continue
		}

		flag, isNegated := strings.CutPrefix(spell(branch.Cond), "!")
		_, returns := branch.Body.List[0].(*ast.ReturnStmt)
		switch {
		case !slices.Contains(off, flag):
		case !isNegated:
			disabled = append(disabled, branch.Body)
		case returns:
			return append(disabled, block.List[i+1:]...)
		}
	}
	return disabled
}

// tokens returns the text of a node without its comments, spacing, commas and semicolons, which formatting changes.
func (f *file) tokens(n ast.Node) string {
	text := []byte(f.text[offset(n.Pos()):offset(n.End())])
	var s scanner.Scanner
	s.Init(token.NewFileSet().AddFile("", -1, len(text)), text, nil, 0)

	var b strings.Builder
	for {
		switch _, kind, literal := s.Scan(); {
		case kind == token.EOF:
			return b.String()
		case kind.IsLiteral():
			b.WriteString(literal + " ")
		case kind != token.COMMA && kind != token.SEMICOLON:
			b.WriteString(kind.String() + " ")
		}
	}
}
