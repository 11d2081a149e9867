package sim

import (
	"fmt"
	"slices"
)

// Violation is a finding: something that must never happen happened. It is an error, so that an
// Observer can return it.
type Violation struct {
	// ID is stable: the same fault in the same code has the same ID in every run, so that a
	// shrinker can tell whether it still holds the same failure. "election-safety", "panic:Step".
	ID string
	// Subkind distinguishes the ways in which one check can fail, such as "stuck"; "" is none. It is as stable as the
	// ID, so programs match it, and never Detail. For the exit of a whole program, it holds the constant words of the
	// program's last message, such as "open: file missing".
	Subkind string
	// Detail is free text, a pure function of the choices of the run.
	Detail string
	Node   NodeID
	At     Time
	Seq    uint64
	// Evidence lists the facts that contradict each other, followed by zero values. Reports begin with their steps. It
	// is an array, so that violations can be compared.
	Evidence [6]Fact `json:"-"`
	// Nodes lists the first nodes that the violation is about, followed by zeros. Node, in whose step it was found,
	// need not be among them; see [Violation.Involves].
	Nodes [8]NodeID `json:"-"`
	// Place is the file and the line at which a node has panicked, or a program has ended or hangs, such as
	// "store.go:31", or "". Unlike the ID, it changes when the file is edited.
	Place string `json:",omitempty"`
	// Source is the text of the line at Place in a whole program, or "". Unlike Place, it survives edits elsewhere.
	// If the file has that text more than once, Source begins with as many earlier lines as it takes to tell the
	// places apart. One space stands for each run of white space. The ID of a hang names no function, so its Source
	// begins with the name of the file: "store.go: wg.Wait()".
	Source string `json:"-"`
	// OtherSource is the Source of the other access of a data race, or "".
	OtherSource string `json:"-"`
}

// Violatef returns a violation with the given ID; the world fills in node, time and event number. It cites
// each argument that has a method Fact() Fact, such as a [Reign] or a checker.Position. Each [NodeID] among the
// arguments is added to Nodes.
func Violatef(id, format string, args ...any) *Violation {
	v := &Violation{ID: id, Detail: fmt.Sprintf(format, args...)}
	for _, arg := range args {
		switch a := arg.(type) {
		case interface{ Fact() Fact }:
			v.Cite(a.Fact())
		case NodeID:
			v.Involve(a)
		}
	}
	return v
}

// Involve adds nodes to v.Nodes, as far as there is room, and returns v. It skips duplicates and zeros.
func (v *Violation) Involve(nodes ...NodeID) *Violation {
	for _, n := range nodes {
		if free := slices.Index(v.Nodes[:], 0); free >= 0 && !slices.Contains(v.Nodes[:], n) {
			v.Nodes[free] = n
		}
	}
	return v
}

// Involves reports whether n is v.Node, or one of v.Nodes.
func (v *Violation) Involves(n NodeID) bool {
	return n != 0 && (n == v.Node || slices.Contains(v.Nodes[:], n))
}

// Error returns "ID: detail".
func (v *Violation) Error() string { return v.ID + ": " + v.Detail }
