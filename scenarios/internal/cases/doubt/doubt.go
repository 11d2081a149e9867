// Package doubt holds the reasons why the passing runs of a saved case may prove nothing. The packages that find such a
// reason return a [Doubt], and package corpus decides by its kind. Only text.go has sentences.
package doubt

import (
	"fmt"
	"slices"
)

// Doubt is one reason. The comment of each kind names the other fields that it uses.
type Doubt struct {
	Kind            Kind
	Subject, Detail string
	Count, Total    int
}

// Kind is the kind of a doubt.
type Kind uint8

// The kinds.
const (
	// The test has changed, so its runs could pass even with the bug, whatever their faults have hit.

	OtherTest        Kind = iota + 1 // an earlier failure may belong to another test
	ExcludedInput                    // Subject names the input
	ChangedArguments                 // Subject describes the change of the servers' arguments
	UnreadSetting                    // Subject is the setting with its value
	LostConstant                     // the same, for a setting that had only one value
	GainedFields                     // Subject lists Count paths, and Detail is the name of the first
	Excused                          // the field Subject excuses the violation Detail
	LostCheck                        // Subject names the check, and Detail its shortfall
	ImpliedCheck                     // the same, if the violation itself implies the need
	RuleOff                          // Count of Total runs have checked the rule Subject
	LeftClaim                        // Subject names the faults, and Detail the edits that accept their loss
	UnclaimedRun                     // Subject names a fault of a case that is no regression case
	OtherWait                        // a recorded wait ends differently in the case's own run
	FailedTrial                      // Subject is the error of the system's trial run
	NotReproduced                    // another simulator has saved the failure

	// Another failure hides the bug.

	HiddenByKnown   // Subject is the violation
	HiddenByPlanted // Subject is the violation
	FewJudged       // Count of Total runs were judged; Subject is the known finding, if it is one
	NoWholeVariant  // each variant has ended at a wait, or has failed outside the claim
	OwnRunHidden
	NotShrunk

	// The runs have missed something that the bug needs.

	MissedStall // Subject describes the miss
	OrphanFault // Subject is a needed fault that the schedule lacks
	FewFaults   // Count of the Total needed faults have had an effect
	IdleFault   // Subject is the fault
	LostMark    // Subject is the mark

	// These only limit the meaning of a result, or name a need that a save has dropped.

	KnownMark   // Subject is a mark by which a known finding recognizes its bug
	FormerCheck // Subject is the check
	LostClaim   // Subject names the faults
	KnownRuns   // Count runs
	PlantedRuns
	FormerRuns      // Count runs with the former setting Subject
	UnsafeRuns      // Count runs
	StoppedRuns     // Count runs
	TentativeStalls // Count stalls
	Combinations
	RanWithout // Subject names the faults
	MovedLines
	Chance
	Roles    // Subject is a fault that names a role
	Unproven // Subject is a check that may be unable to fail
	NotDeterministic
	OtherSimulator // Subject is "an earlier" or "a later"
)

// IsMiss reports whether the runs have missed a fault or a situation, although the test could still see the bug.
func (k Kind) IsMiss() bool { return MissedStall <= k && k <= LostMark }

// Each returns a doubt of the given kind for each of the subjects.
func Each[T fmt.Stringer](kind Kind, subjects []T) (doubts []Doubt) {
	for _, s := range subjects {
		doubts = append(doubts, Doubt{Kind: kind, Subject: s.String()})
	}
	return doubts
}

// Has reports whether one of the doubts has the given kind.
func Has(doubts []Doubt, kind Kind) bool {
	return slices.ContainsFunc(doubts, func(d Doubt) bool { return d.Kind == kind })
}
