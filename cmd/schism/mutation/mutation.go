// Package mutation plants small bugs into Go source, all at once, each with a number that switches it on.
//
// A hunt for bugs is only as good as the bugs that it would find. [Plant] rewrites the files of a package so that the
// program behaves as before, until the variable of [Switch] in its environment has the number of a [Bug]. So thousands
// of bugs need one build.
//
//	if term < n.term { return }      becomes      if ((term < n.term) && !mutated(7)) { return }
//
// The package does not run anything; the command mutate does.
//
// This package serves schism's other packages, and is not stable API.
package mutation

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"hash/crc32"
	"strconv"
)

// Switch is the environment variable with the number of the bug that is on. No number, or 0, is none.
const Switch = "SCHISM_MUTANT"

// Survey is the value of [Switch] with which no bug is on, and the program prints [Reached] and the number of a bug to
// standard error when that bug would first have made a difference to the statements that are executed.
const (
	Survey  = -1
	Reached = "reached "
)

// Kind is the kind of a bug.
type Kind string

// The kinds of bugs.
const (
	// GuardSkipped: a condition that leads to a return, continue, break or panic never holds.
	GuardSkipped Kind = "guard skipped"
	// BoundMoved: a comparison treats equal values in the other way.
	BoundMoved Kind = "bound moved by one"
	// CallDropped: a call whose results are unused does not happen.
	CallDropped Kind = "call dropped"
	// UpdateDropped: a field keeps its old value.
	UpdateDropped Kind = "update dropped"
	// EffectsSwapped: two calls in a row that both have effects on the world happen in the other order.
	EffectsSwapped Kind = "effects swapped"
	// ReturnsEarly: a function without results leaves out the second half of its statements.
	ReturnsEarly Kind = "returns before"
)

// Bug is a planted bug.
type Bug struct {
	// Number switches the bug on.
	Number int
	Kind   Kind
	// File and Line are its place. Func is the function, and Code the text that the bug changes, on one line.
	File string
	Line int
	Func string
	Code string
}

// String returns the bug on one line, such as `raft/vote.go:31 grants: guard skipped: term < n.term`.
func (b *Bug) String() string {
	return fmt.Sprintf("%s:%d %s: %s: %s", b.File, b.Line, b.Func, b.Kind, b.Code)
}

// InSample reports whether the bug is one of a sample of about each n-th bug. The answer does not depend on its line or
// its number, so a sample stays the same while other code changes.
func (b *Bug) InSample(n int) bool {
	return int(crc32.ChecksumIEEE([]byte(b.File+b.Func+string(b.Kind)+b.Code))>>1)%n == 0
}

// Plant returns the source of a file with bugs, and appends them to bugs. Their numbers follow that of the last element
// of bugs. name is the name of the file in their descriptions. The package needs the declaration of [Declaration], too.
func Plant(name string, source []byte, bugs []Bug) ([]byte, []Bug, error) {
	set := token.NewFileSet()
	file, err := parser.ParseFile(set, name, source, parser.SkipObjectResolution)
	if err != nil {
		return nil, bugs, err
	}
	p := planter{set: set, source: source, name: name, bugs: bugs}
	for _, d := range file.Decls {
		if f, ok := d.(*ast.FuncDecl); ok && f.Body != nil && !onlyDescribes(f) {
			p.function = f.Name.Name
			p.returnEarly(f)
			ast.Inspect(f.Body, p.visit)
		}
	}
	return p.rewritten(), p.bugs, nil
}

// Declaration returns a file that declares, in the package with the given name, the function that the bugs call.
func Declaration(pkg string) []byte {
	return []byte("package " + pkg + `

import (
	"os"
	"strconv"
)

var (
	mutantOn, _    = strconv.Atoi(os.Getenv("` + Switch + `"))
	mutantsReached [1 << 16]bool
)

func mutated(number int) bool {
	if mutantOn == ` + strconv.Itoa(Survey) + ` && !mutantsReached[number] {
		mutantsReached[number] = true
		print("` + Reached + `", number, "\n")
	}
	return number == mutantOn
}
`)
}
