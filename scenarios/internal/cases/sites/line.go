package sites

import (
	"bytes"
	"cmp"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"path"
	"regexp"
	"strings"
)

// Line is a line of a declaration in the present source. The zero value is no line.
type Line struct {
	Site
	// Place is the line as reports print it, such as "a.go:7".
	Place string
	// File is the path under which the binary knows its file.
	File string
	// MayYield is set if the line may have a scheduling point.
	MayYield bool
	// Leading is the statement that guards or precedes it, or nil.
	Leading *Lineage
	// isImport is set if it belongs to an import declaration.
	isImport bool
}

// Lineage is the first line of a statement, with those that lead to it. These are the statements before it in its
// block, then the one that has the block, and so on. The lines within an earlier statement are not among them.
type Lineage struct {
	Statement string
	Before    *Lineage
}

// logCall matches a statement such as t.Logf(...) or fmt.Println(...).
var logCall = regexp.MustCompile(`^([\w.()]+\.(Log|Print|Debug|Info)(f|ln)?|println)\(`)

// LeadingStatements returns up to n statements that lead to the line, the nearest first. It leaves out log calls, which
// come and go.
func (l Line) LeadingStatements(n int) (statements []string) {
	for at := l.Leading; at != nil && len(statements) < n; at = at.Before {
		if !logCall.MatchString(at.Statement) {
			statements = append(statements, at.Statement)
		}
	}
	return statements
}

// parseLines returns the lines of the declarations in a file. prefix precedes their names.
func parseLines(file string, text []byte, prefix string) (lines []Line) {
	// The parser drops carriage returns from comments, whose lengths would then be wrong. This also copies the text.
	text = bytes.ReplaceAll(text, []byte("\r"), nil)
	positions := token.NewFileSet()
	syntax, err := parser.ParseFile(positions, file, text, parser.ParseComments|parser.SkipObjectResolution)
	if err != nil { // it is no part of the binary
		return nil
	}
	lineOf := func(p token.Pos) int { return positions.PositionFor(p, false).Line }
	for _, group := range syntax.Comments {
		for _, comment := range group.List {
			from := positions.PositionFor(comment.Pos(), false).Offset
			for i := from; i < from+len(comment.Text); i++ {
				if text[i] != '\n' {
					text[i] = ' '
				}
			}
		}
	}
	statements := strings.Split(string(text), "\n")
	seen := map[Site]int{}
	lineages := map[int]*Lineage{}
	for _, declaration := range syntax.Decls {
		name := prefix + cmp.Or(NameOf(declaration), strings.ReplaceAll(path.Base(file), " ", "_"))
		yields := map[int]bool{}
		for node := range ast.Preorder(declaration) {
			if mayYield(node) {
				yields[lineOf(node.Pos())] = true
			}
		}
		leading := leadingLines(declaration, lineOf)
		general, ok := declaration.(*ast.GenDecl)
		isImport := ok && general.Tok == token.IMPORT
		for n := lineOf(declaration.Pos()); n <= lineOf(declaration.End()); n++ {
			first := Site{Function: name, Statement: SingleSpaced(statements[n-1])}
			line := Line{Site: first, Place: fmt.Sprint(path.Base(file), ":", n), File: file, MayYield: yields[n]}
			line.isImport = isImport
			line.Leading = lineages[leading[n]]
			lineages[n] = &Lineage{first.Statement, line.Leading}
			line.Repetition = seen[first]
			seen[first]++
			lines = append(lines, line)
		}
	}
	return lines
}

// leadingLines maps the lines of a declaration to the earlier ones that guard or precede them.
func leadingLines(declaration ast.Decl, lineOf func(token.Pos) int) map[int]int {
	leading := map[int]int{}
	// Deferred calls run at the last line of a function. Only its first line tells that from the other closing braces.
	first, last := lineOf(declaration.Pos()), lineOf(declaration.End())
	if first < last {
		leading[last] = first
	}

	for node := range ast.Preorder(declaration) {
		var list []ast.Stmt
		switch node := node.(type) {
		case *ast.BlockStmt:
			list = node.List
		case *ast.CaseClause:
			list = node.Body
		case *ast.CommClause:
			list = node.Body
		default:
			continue
		}
		before := lineOf(node.Pos())
		for _, statement := range list {
			first := lineOf(statement.Pos())
			if before < first {
				leading[first] = before
			}
			// The blocks within the statement are visited later, and overrule this.
			for n := first + 1; n <= lineOf(statement.End()); n++ {
				leading[n] = first
			}
			before = first
		}
	}
	return leading
}

// NameOf returns the name of a function or method, or "" for other declarations and for init.
func NameOf(declaration ast.Decl) string {
	f, ok := declaration.(*ast.FuncDecl)
	if !ok || f.Recv == nil && f.Name.Name == "init" {
		return ""
	}
	if f.Recv != nil && len(f.Recv.List) > 0 {
		for node := range ast.Preorder(f.Recv.List[0].Type) {
			if receiver, ok := node.(*ast.Ident); ok {
				return receiver.Name + "." + f.Name.Name
			}
		}
	}
	return f.Name.Name
}

// mayYield reports whether a node may have a scheduling point. A return runs the deferred calls.
func mayYield(node ast.Node) bool {
	switch node := node.(type) {
	case *ast.CallExpr, *ast.SendStmt, *ast.SelectStmt, *ast.RangeStmt, *ast.ReturnStmt:
		return true
	case *ast.UnaryExpr:
		return node.Op == token.ARROW
	}
	return false
}
