package explain

import (
	"slices"

	"schism/scenarios/harness"
)

// guess is a rule that chooses steps which the failed check has not named. Each must earn its place: "make explain
// WITHOUT=NAME" prints the reports of planted bugs that change without it, and at least one must be worse.
type guess struct {
	name string
	// find runs before the slice is made, and show while its roots are chosen. Either may be nil.
	find func(*inquiry)
	show func(q *inquiry, roots map[uint64]rank)
}

// guesses lists the guesses in the order in which they run. The steps that a later one requires rank higher.
var guesses = []guess{
	{name: "hops", find: (*inquiry).addHops, show: (*inquiry).showHops},
	{name: "context", show: (*inquiry).showContext},
	{name: "changes", find: (*inquiry).addChanges},
	{name: "damage", find: func(q *inquiry) { q.damage = q.findDamage() }},
	{name: "last-updates", find: func(q *inquiry) { q.damage.support = append(q.lastUpdates(), q.damage.support...) }},
	{name: "strikes", find: func(q *inquiry) { q.strikes = q.crashesAndStalls() }},
	{name: "trail", find: (*inquiry).followTrail},
	{name: "failed-calls", find: func(q *inquiry) { q.required = append(q.required, q.failedCalls()...) }},
	{name: "lost-commit", find: func(q *inquiry) { q.required = append(q.required, q.lostCommit()...) }},
	{name: "large-write", find: func(q *inquiry) { q.require(q.largeWrite()) }},
	{name: "needed-losses", find: (*inquiry).requireLosses},
	{name: "refusal", find: func(q *inquiry) { q.require(q.sinceAcceptance()...) }},
	{name: "complaints", find: func(q *inquiry) { q.require(q.complaints()...) }},
	{name: "blockage", find: func(q *inquiry) { q.blockage = q.blockedStep() }},
	{name: "silence", find: func(q *inquiry) { q.silent, q.busy = q.lastActivities() }},
	{name: "unanswered", find: func(q *inquiry) { q.inVain = q.unanswered() }},
	{name: "divergence", find: (*inquiry).showDivergence},
	{name: "loop", find: func(q *inquiry) { q.repeating = q.loop() }},
	{name: "logs", show: (*inquiry).showLogs},
	{name: "requests", show: (*inquiry).showRequests},
	{name: "last-replies", show: (*inquiry).showLastReplies},
}

// Guesses returns the names that [Without] accepts.
func Guesses() (names []string) {
	for _, g := range guesses {
		names = append(names, g.name)
	}
	return names
}

// Without is [Explain] without the named guesses.
func Without(c *harness.Case, names ...string) (*harness.Report, *harness.Slice, error) {
	r, trace, err := Follow(c)
	if err != nil {
		return nil, nil, err
	}
	q := trace.newInquiry(c, r)
	q.guesses = slices.DeleteFunc(slices.Clone(guesses), func(g guess) bool { return slices.Contains(names, g.name) })
	q.findClues()

	slice := q.slice()
	if q.isShrunk() {
		slice.Passing = Passing(c, r)
	}
	return r, slice, nil
}

// require puts steps before the other required ones. It ignores nil.
func (q *inquiry) require(steps ...*event) { q.required = slices.Concat(withoutNil(steps), q.required) }

// followTrail follows the violation through the messages and files of the servers.
func (q *inquiry) followTrail() {
	if q.programs.any {
		q.follow()
	} else {
		q.followMachines()
	}
}

func (q *inquiry) requireLosses() {
	var losses []*event
	losses, q.needsLoss = q.neededLosses()
	q.require(losses...)
}
