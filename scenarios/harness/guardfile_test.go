package harness

import "testing"

func TestStoryOfAFailureHasItsOwnFileOnlyAfterTheFix(t *testing.T) {
	for _, tt := range []struct {
		name, expect, story string
		want                int
	}{
		{"fixed", Clean, "it failed\n", 1},
		{"fixed, without a story", Clean, "", 0},
		{"still failing", "lost", "it failed\n", 0},
	} {
		c := &Case{Expect: tt.expect, Guard: &Guard{Violation: "lost", Story: tt.story}}
		rigWant(t, tt.name, len(c.guardFiles()), tt.want)
	}
}

func TestGuardTakesTheStoryOfTheCaseOnlyWhileThatFails(t *testing.T) {
	for _, tt := range []struct{ name, expect, file, want string }{
		{"still failing", "lost", "", "of the case"},
		{"with its own file", "lost", "of the failure", "of the failure"},
		{"fixed", Clean, "", ""},
	} {
		c := &Case{Expect: tt.expect, Story: "of the case", Guard: &Guard{Violation: "lost"}}
		rigFails(t, tt.name, c.parseGuardFiles(archive{fileFailure: {text: tt.file}}), "")
		rigWant(t, tt.name, c.Guard.Story, tt.want)
	}
}

func TestLinesOfAGuardAreChecked(t *testing.T) {
	for lines, want := range map[string]string{
		"guards lost\nneeds faults 2\nneeds mark elected": "",

		"guards two words":               "guards:",
		"guards Clean":                   "guards:",
		"guards lost\nneeds faults many": "needs:",
		"guards lost\nneeds faults -1":   "needs:",
		"guards lost\nneeds crashes 2":   "needs:",
		"guards lost\nneeds mark":        "needs:",

		"guards lost\nneeds check mine\nneeds Check Program.StopsWithin 3s": "",

		"guards lost\nneeds check":          "needs:",
		"guards lost\nneeds check mine 3":   "needs:",
		"guards lost\nneeds check mine -3s": "needs:",
	} {
		_, err := parseRigCase(rigHead+lines, "")
		rigFails(t, lines, err, want)
	}
}
