package survey

import (
	"slices"
	"strings"

	"schism/scenarios/internal/clients/promise"
)

// classesWhere returns the classes of the rows that meet a condition, as a list in a sentence, or "".
func (r *Result) classesWhere(meets func(*Row) bool) string {
	var classes []promise.Class
	for _, row := range r.Rows {
		if meets(row) {
			classes = append(classes, row.Class)
		}
	}
	return promise.Faults(classes)
}

// comparison returns the lines that state the claim, and say where it is broken.
func (r *Result) comparison() []string {
	lines := []string{""}
	for _, p := range r.claim.Promises {
		faults := "up to " + promise.Faults([]promise.Class{p.UpTo})
		switch p.UpTo {
		case promise.NoFaults:
			faults = "without faults"
		case promise.DiskErrors:
			faults = "under all faults"
			if len(r.claim.Promises) > 1 {
				faults = "under all harsher faults"
			}
		}
		lines = append(lines, "The test claims "+r.claim.Claim(p.UpTo)+" "+faults+".")
	}
	if caveat := promise.FaultCaveat(r.claim.Assumes()); caveat != "" {
		lines = append(lines, "Hunts leave out the harsher faults, so "+caveat+".")
	}
	if classes := r.classesWhere(func(row *Row) bool { return row.ClaimStatus == broken }); classes != "" {
		lines = append(lines, "The claim is broken with "+classes+".",
			"That is a bug, unless the server's documentation allows it.")
	} else {
		lines = append(lines, "No run has broken the claim. A survey is no pass: hunts make many more runs.")
	}
	hidesLoss := func(row *Row) bool {
		p, _ := r.claim.For(row.Class)
		return row.ClaimStatus == held && row.OldestLoss > p.MayLose && !promise.AllowsEveryLoss(p.Level)
	}
	if classes := r.classesWhere(hidesLoss); classes != "" {
		lines = append(lines, "With "+classes+", reads lacked updates after a crash, and the level of the claim",
			"takes such reads for stale ones. Hunts may therefore miss the losses in the table.")
	}
	return lines
}

// advice returns the lines that say how to complete the table, and what the test could change.
func (r *Result) advice() []string {
	lines := slices.Concat(r.reservations(), r.weakerClaim(), r.waysPastFailures())
	if len(lines) == 0 {
		return nil
	}
	return append([]string{""}, lines...)
}

// reservations returns the lines on the reasons not to trust the table.
func (r *Result) reservations() (lines []string) {
	if r.Interrupted {
		lines = append(lines, "The survey has ended early, so the table rests on fewer runs than it should.")
	}
	if r.isTooShort {
		lines = append(lines, "Some classes have had too few runs for a promise. Give the survey more time.")
	}
	if slices.ContainsFunc(r.Rows, func(row *Row) bool { return row.AnyAge }) {
		lines = append(lines,
			"A flush period of minutes also looks like a loss of any age. If the server documents one, state",
			"it as the MayLose of a promise, which postpones the last crash, and survey again.")
	}
	if slices.ContainsFunc(r.Rows, (*Row).isSpoiledByExits) {
		lines = append(lines,
			"Panics or exits have left a row without a verdict. To measure it, fix them, or give the server",
			"the flag with which it recovers. If it exits on purpose, to be started again, set Program.MayExit.")
	}
	if slices.ContainsFunc(r.Rows, func(row *Row) bool { return row.showsRefused }) {
		lines = append(lines, "Check the refusals before you trust the table:")
		lines = append(lines, indented(promise.RefusalAdvice())...)
	}
	return lines
}

// weakerClaim returns the lines that offer promises for the broken rows, and name the rows that get none.
func (r *Result) weakerClaim() (lines []string) {
	if r.isTooShort {
		return nil
	}
	if allowed := r.classesWhere(func(row *Row) bool { return row.isAllowed }); allowed != "" {
		imports := ""
		if strings.Contains(strings.Join(r.Promises, ""), "time.") {
			imports = `, and import "time"`
		}
		lines = append(lines, "Only if the documentation allows what happened with "+allowed+",",
			"make these the promises of the services.Workload"+imports+":")
		lines = append(lines, indented(r.claim.PromisesLines(r.offered))...)
	}
	if left := r.classesWhere(func(row *Row) bool { return row.ClaimStatus == broken && !row.isAllowed }); left != "" {
		lines = append(lines, "There is no weaker promise to offer for "+left+":",
			"the survey has found none that allows these runs and would still show the loss of an old write.")
	}
	return lines
}

// waysPastFailures returns the lines on the violations that no promise concerns.
func (r *Result) waysPastFailures() (lines []string) {
	if slices.ContainsFunc(r.Rows, func(row *Row) bool { return row.Claim != "" && row.hasBugs() }) {
		lines = append(lines,
			"No promise excuses a panic, an exit or another violation, so a hunt will report those of the table.")
	}
	if len(r.Known) > 0 {
		lines = append(lines, "To hunt on until the panics and exits are fixed, list them in your table of scenarios:")
		lines = append(lines, indented(promise.KnownLines(r.Known))...)
	}
	for _, statement := range r.Statements {
		lines = append(lines, "Writes never continued with a server down. If that is by design, set:", "  "+statement)
	}
	return lines
}

func indented(lines []string) (all []string) {
	for _, line := range lines {
		all = append(all, "  "+line)
	}
	return all
}
