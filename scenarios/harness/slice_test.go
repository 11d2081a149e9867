package harness

import "testing"

func TestOnlyAWrappedSliceIsFittedToAKnownTerminal(t *testing.T) {
	rigWant(t, "no slice", (*Slice)(nil).Within(80), nil)
	rigWant(t, "not wrapped", new(Slice).Within(80).Width, 0)
	rigWant(t, "no terminal", (&Slice{Width: 120}).Within(0).Width, 120)
	rigWant(t, "a terminal", (&Slice{Width: 120}).Within(80).Width, 80)
	rigWant(t, "text without a slice", (*Slice)(nil).Wrap("a b"), "a b")
	rigWant(t, "text without a width", new(Slice).Wrap("a b"), "a b")
}

func TestOnlyARepeatedLineCanHaveOtherNumbers(t *testing.T) {
	rigMentions(t, "varied", (&SliceLine{Times: 2, Varied: true}).Extent(), "other numbers", true)
	rigMentions(t, "alike", (&SliceLine{Times: 2}).Extent(), "other numbers", false)
	rigWant(t, "once", (&SliceLine{Times: 1, Varied: true}).Extent(), "")
}

func TestColonStandsOnlyBetweenAnEventAndItsResult(t *testing.T) {
	for want, line := range map[string]SliceLine{
		"Vote: grants": {What: "Vote", Text: "grants"}, "Vote": {What: "Vote"}, "grants": {Text: "grants"},
	} {
		rigWant(t, want, line.Words(), want)
	}
}
