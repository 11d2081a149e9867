package calls

// Needs is a set of checks that only some operations need. A scenario has the checks for its own workload, so a script
// with other operations must add theirs.
type Needs uint8

// The checks are named after the operations that need them.
const (
	// Members stands for changes of the membership. Each quorum must then be one of the membership in force.
	Members Needs = 1 << iota
	// Moves stands for transfers of the leadership, whose target may be no server of the run.
	Moves
	Watches
	Leases
)

// Has reports whether n has any of the checks.
func (n Needs) Has(checks Needs) bool { return n&checks != 0 }
