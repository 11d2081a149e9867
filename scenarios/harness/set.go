package harness

import (
	"fmt"
	"slices"
	"strings"

	"schism/checker"
	"schism/sim"
	"schism/sim/printable"
)

// SetOp is an operation of [Set]: "add 1.2" or "read". A server answers a read with a []string of its elements, which
// it must not change afterwards, and an add with nil.
type SetOp struct {
	Add     bool
	Element string
}

// String returns the operation as it stands in a case.
func (o SetOp) String() string {
	if o.Add {
		return "add " + o.Element
	}
	return "read"
}

// Set returns a built-in service: clients add unique elements to a grow-only set and read all of it. Its judge requires
// only that a read returns elements that were added, each once. System.Eventual adds the guarantees of the system.
func Set() ServiceOf[SetOp, []string] {
	return ServiceOf[SetOp, []string]{
		Op: func(pick func(n int) int, unique string) SetOp {
			if pick(2) == 0 {
				return SetOp{}
			}
			return SetOp{Add: true, Element: unique}
		},
		Parse:    parseSet,
		ReadOnly: func(op SetOp) bool { return !op.Add },
		Judge: func(history []sim.Op, _ checker.Budget) []checker.Report {
			return []checker.Report{judgeElements(history)}
		},
	}
}

// parseSet parses an operation that SetOp.String has printed.
func parseSet(text string) (SetOp, error) {
	switch f := strings.Fields(text); {
	case len(f) == 1 && f[0] == "read":
		return SetOp{}, nil
	case len(f) == 2 && f[0] == "add":
		return SetOp{Add: true, Element: f[1]}, nil
	}
	return SetOp{}, fmt.Errorf("want an operation such as \"add 1.2\" or \"read\", not %s", printable.Excerpt(text))
}

// judgeElements checks that each read returns distinct elements whose adds were called before it returned.
func judgeElements(history []sim.Op) checker.Report {
	added := map[string]uint64{}
	for _, op := range slices.Backward(history) {
		if in := op.Input.(SetOp); in.Add && op.Outcome != sim.Failed {
			added[in.Element] = op.CallSeq
		}
	}
	r, reads := checker.Passed("set-elements", 0), 0
	for _, op := range history {
		if op.Input.(SetOp).Add || op.Outcome != sim.OK {
			continue
		}
		reads++
		elements, _ := op.Output.([]string)
		elements = slices.Sorted(slices.Values(elements))
		for i, element := range elements {
			switch call, ok := added[element]; {
			case !ok || call > op.ReturnSeq:
				r.Reason = fmt.Sprintf("%s read %q, which no client had added", op.Client, element)
				r.Subkind = "unwritten"
			case i > 0 && elements[i-1] == element:
				r.Reason = fmt.Sprintf("%s read %q twice in one answer", op.Client, element)
				r.Subkind = "duplicate"
			default:
				continue
			}
			r.Verdict, r.Core, r.Blocked = checker.Invalid, []sim.Op{op}, 0
			return r
		}
	}
	r.Examined(reads, "reads return only elements that were added")
	return r
}
