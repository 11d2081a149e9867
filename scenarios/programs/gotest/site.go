package gotest

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	"schism/scenarios/programs/internal/guest/wire"
)

// location is a line in the code of this build. The zero value is an unknown one.
type location struct {
	// place is the line as reports print it, such as "a.go:7". file is the simulated path of its file.
	place, file string
}

// suffix returns " at a.go:7", or "".
func (l location) suffix() string {
	if l.place == "" {
		return ""
	}
	return " at " + l.place
}

// site names a line without its number, so that the name survives edits elsewhere.
type site struct {
	// function is the top-level declaration, such as "Cache.Get". Outside the tested package, the import path precedes
	// it. Declarations without a name of their own have that of their file. It is "" if the source is not available.
	function string
	// statement is the text of the line, and repetition counts the equal lines before it in the function.
	statement  string
	repetition int
}

// String returns a text such as "in Cache.Get #2 at c.mu.Lock()", or "".
func (s site) String() string {
	var words []string
	if s.function != "" {
		words = append(words, "in", s.function)
	}
	if s.repetition > 0 {
		words = append(words, fmt.Sprint("#", s.repetition+1))
	}
	if s.statement != "" {
		words = append(words, "at", s.statement)
	}
	return strings.Join(words, " ")
}

var sitePattern = regexp.MustCompile(`^(?:in (\S+)(?: #([1-9]\d{0,5}))?(?: |$))?(?:at (.+))?$`)

// parseSite reads the result of [site.String].
func parseSite(text string) (_ site, ok bool) {
	m := sitePattern.FindStringSubmatch(text)
	if m == nil {
		return site{}, false
	}
	number, _ := strconv.Atoi(cmp.Or(m[2], "1"))
	return site{function: m[1], statement: m[3], repetition: number - 1}, true
}

// sourceLine is a line of a function.
type sourceLine struct {
	location
	site
	// mayYield is set if it may have a scheduling point.
	mayYield bool
	// leading is the statement that guards or precedes it, or nil.
	leading *lineage
}

// lineage is the first line of a statement, with those that lead to it. These are the statements before it in its
// block, then the one that has the block, and so on. The lines within an earlier statement are not among them.
type lineage struct {
	statement string
	before    *lineage
}

// logCall matches a statement such as t.Logf(...) or fmt.Println(...).
var logCall = regexp.MustCompile(`^([\w.()]+\.(Log|Print|Debug|Info)(f|ln)?|println)\(`)

// leadingStatements returns up to n statements that lead to the line, the nearest first. It leaves out log calls, which
// come and go.
func (l sourceLine) leadingStatements(n int) (statements []string) {
	for at := l.leading; at != nil && len(statements) < n; at = at.before {
		if !logCall.MatchString(at.statement) {
			statements = append(statements, at.statement)
		}
	}
	return statements
}

// isInFileOf reports whether l is in the same file as another location of its package.
func (l location) isInFileOf(other location) bool { return path.Base(l.file) == path.Base(other.file) }

func singleSpaced(text string) string { return strings.Join(strings.Fields(text), " ") }

// sources converts between the locations and the sites of a binary. It is safe for concurrent use.
type sources struct {
	// folders maps simulated paths, such as /src/example.org/lib@v1.0.0, to modules. home is the tested package.
	folders map[string]fs.FS
	home    string
	// packages maps import paths to the functions that return their lines.
	packages sync.Map
}

var moduleVersion = regexp.MustCompile(`@[^/]*`)

// importPath returns the package of a simulated directory.
func importPath(dir string) string {
	return moduleVersion.ReplaceAllString(strings.TrimPrefix(dir, wire.SourceRoot), "")
}

// siteOf returns the site of a location. Without its source, as in the standard library, it has only the file's name.
func (s *sources) siteOf(l location) site {
	if l.place == "" {
		return site{}
	}
	for _, line := range s.linesOf(importPath(path.Dir(l.file))) {
		if line.place == l.place {
			return line.site
		}
	}
	file, _, _ := strings.Cut(l.place, ":")
	return site{statement: file}
}

// function returns the lines of a function, or nil if it is gone.
func (s *sources) function(name string) (lines []sourceLine) {
	// A dot may belong to the import path too, as in gopkg.in/yaml.v3.Node.Decode.
	packages := []string{s.home}
	for i := strings.LastIndex(name, "/") + 1; i < len(name); i++ {
		if name[i] == '.' {
			packages = append(packages, name[:i])
		}
	}
	for _, pkg := range packages {
		for _, line := range s.linesOf(pkg) {
			if line.function == name {
				lines = append(lines, line)
			}
		}
	}
	return lines
}

// follow returns the site of a line whose function has been renamed, if only one function of the tested package has
// such a line. Otherwise it returns at.
func (s *sources) follow(at site) site {
	if s.function(at.function) != nil {
		return at
	}
	var found []site
	for _, line := range s.linesOf(s.home) {
		if line.statement == at.statement && line.repetition == at.repetition {
			found = append(found, line.site)
		}
	}
	if len(found) != 1 {
		return at
	}
	return found[0]
}

// linesOf returns the lines of all declarations in a package. It reads them only once.
func (s *sources) linesOf(pkg string) []sourceLine {
	read, _ := s.packages.LoadOrStore(pkg, sync.OnceValue(func() []sourceLine { return s.read(pkg) }))
	return read.(func() []sourceLine)()
}

func (s *sources) read(pkg string) (lines []sourceLine) {
	prefix := pkg + "."
	if pkg == s.home {
		prefix = ""
	}
	// A nested module must precede the one around it.
	for _, root := range slices.Backward(slices.Sorted(maps.Keys(s.folders))) {
		below, ok := strings.CutPrefix(pkg+"/", importPath(root)+"/")
		if !ok {
			continue
		}
		dir := path.Clean(below)
		entries, _ := fs.ReadDir(s.folders[root], dir)
		for _, e := range entries {
			if path.Ext(e.Name()) == ".go" {
				text, _ := fs.ReadFile(s.folders[root], path.Join(dir, e.Name()))
				lines = append(lines, parseLines(path.Join(root, dir, e.Name()), text, prefix)...)
			}
		}
		if len(lines) > 0 {
			break
		}
	}
	return lines
}

// parseLines returns the lines of the declarations in a file. prefix precedes their names.
func parseLines(file string, text []byte, prefix string) (lines []sourceLine) {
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
	seen := map[site]int{}
	lineages := map[int]*lineage{}
	for _, declaration := range syntax.Decls {
		name := prefix + cmp.Or(nameOf(declaration), strings.ReplaceAll(path.Base(file), " ", "_"))
		yields := map[int]bool{}
		for node := range ast.Preorder(declaration) {
			if mayYield(node) {
				yields[lineOf(node.Pos())] = true
			}
		}
		leading := leadingLines(declaration, lineOf)
		for n := lineOf(declaration.Pos()); n <= lineOf(declaration.End()); n++ {
			first := site{function: name, statement: singleSpaced(statements[n-1])}
			line := sourceLine{location{fmt.Sprint(path.Base(file), ":", n), file}, first, yields[n], nil}
			line.leading = lineages[leading[n]]
			lineages[n] = &lineage{first.statement, line.leading}
			line.repetition = seen[first]
			seen[first]++
			lines = append(lines, line)
		}
	}
	return lines
}

// leadingLines maps the lines of a declaration to the earlier ones that guard or precede them.
func leadingLines(declaration ast.Decl, lineOf func(token.Pos) int) map[int]int {
	leading := map[int]int{}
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

// nameOf returns the name of a function or method, or "" for other declarations and for init.
func nameOf(declaration ast.Decl) string {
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
