package newlogs

import (
	"cmp"
	"go/ast"
	"go/token"
	"slices"
	"strings"
)

// The name of a log function consists of a level and a form, as in Infof. Fatal and Panic are missing, since they do
// more than log.
var (
	levels = []string{"log", "dbg", "debug", "trace", "info", "notice", "warn", "warning", "error", "msg"}
	forms  = []string{"", "f", "ln", "w", "s", "fn", "attrs", "context", "depth"}
)

// isLogName reports whether a name is usual for a function that logs, such as Warnw, logInfo, DPrintf or dumpState.
func isLogName(name string) bool {
	name = strings.ToLower(name)
	for _, form := range forms {
		stem := strings.TrimSuffix(name, form)
		isLevel := func(level string) bool { return stem == level || stem == "log"+level || stem == "d"+level }
		if strings.HasSuffix(stem, "print") || slices.ContainsFunc(levels, isLevel) {
			return true
		}
	}
	return strings.HasPrefix(name, "print") || strings.HasPrefix(name, "dump") || strings.HasPrefix(name, "debug")
}

// notLoggers lists the receivers and packages whose function Error is not that of a logger.
var notLoggers = []string{"t", "b", "tb", "http", "assert", "require"}

// spell returns the text of an expression such as s.mu.Lock or !debug, with a question mark for each other part.
func spell(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.Ident:
		return e.Name
	case *ast.SelectorExpr:
		return spell(e.X) + "." + e.Sel.Name
	case *ast.UnaryExpr:
		return e.Op.String() + spell(e.X)
	}
	return "?"
}

// nameOf returns the last name in the function of a call, and the expression before it, which may be nil.
func nameOf(call *ast.CallExpr) (name string, receiver ast.Expr) {
	switch f := call.Fun.(type) {
	case *ast.Ident:
		return f.Name, nil
	case *ast.SelectorExpr:
		return f.Sel.Name, f.X
	}
	return "", nil
}

// isLogCall reports whether a call looks like one that only logs.
func isLogCall(call *ast.CallExpr) bool {
	name, receiver := nameOf(call)
	switch {
	case strings.HasPrefix(name, "Fprint"):
		return len(call.Args) > 0 && strings.HasPrefix(spell(call.Args[0]), "os.Std")
	case strings.HasPrefix(name, "Error") && receiver != nil:
		return !slices.Contains(notLoggers, spell(receiver))
	case name == "Send": // it ends a chain of zerolog, such as log.Info().Int("term", 3).Send()
		_, isChain := receiver.(*ast.CallExpr)
		return isChain && len(call.Args) == 0
	}
	return isLogName(name)
}

// callOf returns the call of which a statement consists, or nil. The call may be deferred, or its results discarded.
func callOf(s ast.Node) (call *ast.CallExpr) {
	switch s := s.(type) {
	case *ast.ExprStmt:
		call, _ = s.X.(*ast.CallExpr)
	case *ast.DeferStmt:
		call = s.Call
	case *ast.AssignStmt:
		if !slices.ContainsFunc(s.Lhs, func(e ast.Expr) bool { return spell(e) != "_" }) {
			call, _ = s.Rhs[0].(*ast.CallExpr)
		}
	}
	return call
}

// calls reports whether a statement is a call of a function with one of the names.
func calls(s ast.Node, names ...string) bool {
	call := callOf(s)
	if call == nil {
		return false
	}
	name, _ := nameOf(call)
	return slices.Contains(names, name)
}

func locks(s ast.Node) bool   { return calls(s, "Lock", "RLock") }
func unlocks(s ast.Node) bool { return calls(s, "Unlock", "RUnlock") }

// declaredBy returns the variables that s declares with :=. It returns nil if err is among them: a call that can fail
// is probably there for its effect, even if the error is only logged.
func declaredBy(s ast.Stmt) (names []string) {
	a, isAssignment := s.(*ast.AssignStmt)
	if !isAssignment || a.Tok != token.DEFINE {
		return nil
	}

	for _, e := range a.Lhs {
		switch name := spell(e); name {
		case "err":
			return nil
		case "_":
		default:
			names = append(names, name)
		}
	}
	return names
}

// selector chooses the statements to hush.
type selector struct {
	// isOld holds the nodes of the actions that the earlier source has too.
	isOld map[ast.Node]bool
	// helpers lists the names of the functions that only log, such as a new method showState.
	helpers []string
}

// findHelpers returns the value of selector.helpers.
func findHelpers(files []*file) (names []string) {
	isHarmless := func(s ast.Stmt) bool {
		_, returns := s.(*ast.ReturnStmt)
		return returns || locks(s) || unlocks(s)
	}
	for _, f := range files {
		for _, d := range f.syntax.Decls {
			function, ok := d.(*ast.FuncDecl)
			if ok && function.Body != nil && new(selector).onlyLogs(function.Body, isHarmless) {
				names = append(names, function.Name.Name)
			}
		}
	}
	return names
}

// onlyLogs reports whether root has a log call, and otherwise only conditions, loops, declarations, and statements that
// isHarmless accepts. So control leaves root only at its end.
func (s *selector) onlyLogs(root ast.Stmt, isHarmless func(ast.Stmt) bool) bool {
	logs, doesMore := false, false
	isLoopStep := map[ast.Stmt]bool{}
	ast.Inspect(root, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.ForStmt:
			isLoopStep[n.Post] = true
			return true
		case *ast.BlockStmt, *ast.IfStmt, *ast.RangeStmt, *ast.SwitchStmt, *ast.CaseClause:
			return true
		case ast.Stmt:
			call := callOf(n)
			isLog := call != nil && !locks(n) && !unlocks(n) && (isLogCall(call) || calls(n, s.helpers...))
			_, isDeferred := n.(*ast.DeferStmt)
			if isLog && (!isDeferred || n == root) { // a deferred call needs an enclosure of its own
				logs = true
			} else if declaredBy(n) == nil && !isLoopStep[n] && !isHarmless(n) {
				doesMore = true
			}
		}
		return false
	})
	return logs && !doesMore
}

// isNew reports whether the earlier source has no action of the statement.
func (s *selector) isNew(statement ast.Stmt) bool {
	for n := range ast.Preorder(statement) {
		if s.isOld[n] {
			return false
		}
	}
	return true
}

// selectIn returns the statements of a file to hush, in order. None contains another.
func (s *selector) selectIn(f *ast.File) (all []ast.Stmt) {
	isSelected := map[ast.Node]bool{}
	ast.Inspect(f, func(n ast.Node) bool {
		if isSelected[n] {
			return false
		}

		var list []ast.Stmt
		switch n := n.(type) {
		case *ast.BlockStmt:
			list = n.List
		case *ast.CaseClause:
			list = n.Body
		case *ast.CommClause:
			list = n.Body
		}
		for _, statement := range s.selectAmong(list) {
			isSelected[statement] = true
			all = append(all, statement)
		}
		return true
	})
	slices.SortFunc(all, func(a, b ast.Stmt) int { return cmp.Compare(a.Pos(), b.Pos()) })
	return all
}

// selectAmong returns the new log statements of a block. It adds the new statements that serve only these: a variable
// such as start := time.Now(), and a lock that is held just for them.
func (s *selector) selectAmong(list []ast.Stmt) (selected []ast.Stmt) {
	// rest holds the later statements that are not selected, the nearest one last.
	var rest []ast.Stmt
	for i, statement := range slices.Backward(list) {
		for label, ok := statement.(*ast.LabeledStmt); ok; label, ok = statement.(*ast.LabeledStmt) {
			statement = label.Stmt
		}
		_, isClause := statement.(*ast.CaseClause)
		names := declaredBy(statement)
		last := len(rest) - 1
		precedesLog := last >= 0 && len(selected) > 0 && selected[len(selected)-1] == list[i+1]

		switch {
		case precedesLog && areLockAndUnlock(statement, rest[last]) && (s.isNew(statement) || s.isNew(rest[last])):
			// One of the two may have been taken for an equal call nearby.
			selected = append(selected, rest[last], statement)
			rest = rest[:last]
		case isClause || !s.isNew(statement):
			rest = append(rest, statement)
		case s.onlyLogs(statement, func(ast.Stmt) bool { return false }):
			selected = append(selected, statement)
		case names != nil && mentions(selected, names) && !mentions(rest, names):
			selected = append(selected, statement)
		default:
			rest = append(rest, statement)
		}
	}
	return selected
}

// areLockAndUnlock reports whether the first statement takes a lock, and the second releases it at once.
func areLockAndUnlock(first, second ast.Stmt) bool {
	_, isDeferred := second.(*ast.DeferStmt)
	if isDeferred || !locks(first) || !unlocks(second) {
		return false
	}
	return strings.TrimSuffix(spell(callOf(first).Fun), "Lock") ==
		strings.TrimSuffix(spell(callOf(second).Fun), "Unlock")
}

// mentions reports whether one of the statements has one of the names.
func mentions(list []ast.Stmt, names []string) bool {
	for _, statement := range list {
		for n := range ast.Preorder(statement) {
			if id, ok := n.(*ast.Ident); ok && slices.Contains(names, id.Name) {
				return true
			}
		}
	}
	return false
}
