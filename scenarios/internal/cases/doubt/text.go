package doubt

import (
	"fmt"
	"strconv"
	"strings"

	"schism/sim/printable"
)

// sentences holds the clause of each kind, in which "it" is the case.
var sentences = [...]string{
	OtherTest:        "it does not fail in this test, but may belong to another one",
	ExcludedInput:    "the test no longer has {subject}",
	ChangedArguments: "{subject}",
	UnreadSetting:    "the test no longer has its setting {quoted}",
	LostConstant:     "the test no longer has its setting {quoted}",
	GainedFields:     "its operations have gained the field{s} {subject}",
	Excused:          "{subject} excuses {detail} in its runs",
	LostCheck:        "it needs {subject}, {detail}",
	ImpliedCheck:     "it needs {subject}, {detail}",
	RuleOff:          "{subject} was on throughout only {count} of its {total} run{total s}",
	LeftClaim:        "it passes only without {subject}, which the system does not claim to survive",
	UnclaimedRun: "it does not repeat its saved run, and passes without {subject}, which this system does not " +
		"claim to survive",
	OtherWait:        "a wait of its test now ends differently in its own run",
	FailedTrial:      "its system fails the trial run ({subject})",
	NotReproduced:    "not reproduced since schism changed; that does not show a fix",
	HiddenByKnown:    "a known finding hides {subject} in its runs, and that may be its own bug",
	HiddenByPlanted:  "Scenario.Finds hides {subject} in its runs, and that may be its own bug",
	FewJudged:        "the known finding {subject} leaves only {count} of its {total} run{total s} judged",
	NoWholeVariant:   "none of its variants is valid with all its faults",
	OwnRunHidden:     "another failure hides the result of its own run",
	NotShrunk:        "it was not shrunk to the end, and another failure may have the same cause",
	MissedStall:      "{subject}",
	OrphanFault:      "it needs the fault {whole}, which its schedule lacks",
	FewFaults:        "it needs {total} fault{total s} with an effect, and has {count}",
	IdleFault:        "the fault {whole} never hits its target",
	LostMark:         "it never reaches the mark {subject}",
	KnownMark:        "the mark {subject} belongs to a known finding",
	FormerCheck:      "the check {subject}, which has found the former violation",
	LostClaim:        "the system no longer claims to survive {subject}",
	KnownRuns:        "{count} further run{s} had a known finding",
	PlantedRuns:      "{count} further run{s} had a violation in Scenario.Finds",
	FormerRuns:       "{count} further run{s} with the former setting {quoted} had another violation or no verdict",
	UnsafeRuns:       "{count} further run{s} with a fault outside the claim had another violation or no verdict",
	StoppedRuns:      "{count} run{s} stopped early, since a wait ended differently",
	TentativeStalls:  "{count} stall{s} that the failure may not need no longer happened",
	Combinations:     "of the settings that the case lacks, it had each value, but not each combination",
	RanWithout:       "it ran without {subject}, which the system does not claim to survive",
	MovedLines:       "the case names its lines only by number, and they may have moved",
	Chance:           "this may be chance, since the case was not shrunk to the end, so hunt again",
	Unproven:         "not tested: {subject}",
	NotDeterministic: "the system is not deterministic, so a replay may pass",
	OtherSimulator:   "it was saved by {subject} schism, which may be why its run differs",
	Roles: "its run has changed, so {quoted} may now meet another server or end otherwise; undo the fix to see " +
		"whether the case still fails",
}

// String returns the doubt as a clause.
func (d Doubt) String() string {
	text := sentences[d.Kind]
	if d.Kind == FewJudged && d.Subject == "" {
		text = "other failures leave only {count} of its {total} run{total s} judged"
	}
	return strings.NewReplacer("{subject}", d.Subject, "{quoted}", printable.Excerpt(d.Subject),
		"{whole}", strconv.Quote(d.Subject), "{detail}", d.Detail,
		"{count}", strconv.Itoa(d.Count), "{s}", printable.Plural(d.Count, "", "s"),
		"{total}", strconv.Itoa(d.Total), "{total s}", printable.Plural(d.Total, "", "s")).Replace(text)
}

// Edit returns the change of the case or of the test that ends a doubt about a passing case.
func (d Doubt) Edit() string {
	switch d.Kind {
	case UnreadSetting: // save keeps this need, since the setting may only have a new name
		return `if the bug does not need it, delete that line "setting" from the case`
	case LostConstant:
		return "if the bug does not need it, " + DeleteConstants(d.Subject)
	case GainedFields:
		return fmt.Sprintf(`write "%s:VALUE" into the stored ones, also in the original run, or add the path to the `+
			`line "fields" if their text cannot name it`, d.Detail)
	case Excused, ImpliedCheck: // such a need would outlast its line
		return "restore that check in the test, or delete the case"
	case LeftClaim:
		return "if this is another mode of the system, give its scenarios a separate name, and if the claim is gone " +
			"for good, " + d.Detail
	case FailedTrial:
		return "correct that; a hunt of its scenario prints the whole message"
	case OtherWait:
		return "leave the case as it is, or save a new run of that test"
	case UnclaimedRun:
		return "give this system a name of its own, or delete that fault from the case"
	case HiddenByKnown, FewJudged:
		return "fix that bug, or narrow its entry in Known or Finds"
	case NoWholeVariant:
		return `correct its section "waits" if you have edited the case, and otherwise replace the case`
	case HiddenByPlanted:
		return "give the mutant's scenarios a separate name"
	}
	return `if the case still fails with its fix undone, delete or lower its line "needs", and otherwise ` +
		"replace the case"
}

// DeleteConstants returns the edit after which a regression case no longer asks for the given former constants.
func DeleteConstants(former ...string) string {
	var lines []string
	for _, c := range former {
		lines = append(lines, strconv.Quote("constant "+c))
	}
	return fmt.Sprintf("delete the %s %s from the case", printable.Plural(len(lines), "line", "lines"),
		strings.Join(lines, " and "))
}
