package experiment

// This file decides when a fault that a user has written is a mistake, in a script as in a test in steps. Its author
// would otherwise believe that the system has survived it.

// Effect is the outcome of one written fault in one run.
type Effect struct {
	// Step is the position of the fault in the script.
	Step int
	// Line is the result of [StepText]. Kind leaves out the target too, as in "crash" or "provoke snapshot".
	Line, Kind string
	// Missed is the reason why the fault had no effect, or "" if it had one.
	Missed string
	// MayMiss is set if the lack of an effect is no mistake. A repair may be a precaution, and a rule, a cut or a hold
	// is active even if no message meets it. For example, a test may hold RequestVote to show that none is sent.
	MayMiss bool
	// IsLeaderless is set if a role of the fault has depended on the leader while no server claimed to lead.
	IsLeaderless bool
}

// EnoughMisses is the number of misses from which a fault without any hit is a mistake. A fault that hits half of the
// time misses so often in a row once in a million tests.
const EnoughMisses = 20

// Tries adds up the effects of one written fault: of a line of a script, or of one kind of fault at one call in a test.
// The order of the runs does not matter.
type Tries struct {
	// Misses leaves out the effects with MayMiss.
	Misses int  `json:"misses,omitempty"`
	HasHit bool `json:"hit,omitempty"`
}

// TriesOf returns the count for one effect. A miss counts only in a valid run, since any other may have ended before
// the fault had its chance.
func TriesOf(e Effect, isValid bool) Tries {
	switch {
	case e.Missed == "":
		return Tries{HasHit: true}
	case isValid && !e.MayMiss:
		return Tries{Misses: 1}
	}
	return Tries{}
}

// Add adds further tries of the same fault.
func (t *Tries) Add(other Tries) {
	t.Misses += other.Misses
	t.HasHit = t.HasHit || other.HasHit
}

// IsMistake reports whether the fault has missed so often, and without a hit, that its test has no verdict.
func (t Tries) IsMistake() bool { return !t.HasHit && t.Misses >= EnoughMisses }

// IsUndecided reports whether the fault has only missed, but too seldom to be a mistake.
func (t Tries) IsUndecided() bool { return !t.HasHit && t.Misses > 0 && !t.IsMistake() }
