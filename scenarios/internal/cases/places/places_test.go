package places_test

import (
	"strings"
	"testing"

	"pgregory.net/rapid"

	"schism/nemesis"
	"schism/scenarios/internal/cases/places"
	"schism/scenarios/internal/cases/sites"
	"schism/sim"
)

// program returns a program with one file, in whose text a semicolon separates lines.
func program(text string) places.Program {
	source := []byte("package main\n" + strings.ReplaceAll(text, ";", "\n"))
	return sites.Programs{sites.OfFiles([]string{"m/a.go"}, func(string) []byte { return source })}
}

const (
	buggy  = "func put() {; write(); remove(1); rename(1, 2); }; func serve() {; put(); }"
	faults = "1s stall goroutine n1 at a.go:5 from a.go:8 for 1ms then crash\n" +
		"2s before 9s stall goroutine n1 draw 7 for 1s\n" +
		"3s stall goroutine n2 at a.go:3 for 1s\n"
)

func schedule(t testing.TB, text string) nemesis.Schedule {
	s, err := nemesis.ParseSchedule(text)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// run returns a run of the schedule in which its first faults have stalled at the given places in the given file.
func run(s nemesis.Schedule, file string, at ...string) *sim.Result {
	r := new(sim.Result)
	for i, place := range at {
		r.Applied = append(r.Applied, sim.AppliedFault{When: s[i].When, What: s[i].Do})
		stall := sim.Stall{At: place, Pass: 3, For: 1e9}
		r.Stalls = append(r.Stalls, sim.Stalled{Stall: stall, Fault: i, Files: [2]string{file}})
	}
	return r
}

func recordedText(t testing.TB) string {
	s := schedule(t, faults)
	r := run(s, "m/a.go", "a.go:5", "a.go:4")
	r.Violation = &sim.Violation{ID: "exit:main.put.func1", Place: "a.go:5"}
	return places.Set{}.Record(program(buggy), s, r).String()
}

// reread returns the recorded set and its schedule, as they are read with another version of the program.
func reread(t *testing.T, source string) (places.Set, nemesis.Schedule) {
	set, err := places.Parse(recordedText(t))
	if err != nil {
		t.Fatal(err)
	}
	s := schedule(t, faults)
	return set.Resolve(program(source), s), s
}

func TestStallsFollowTheirStatementsAndKeepTheRecordedOnes(t *testing.T) {
	for _, tt := range []struct{ name, source, named, drawn, violation, missed string }{
		{"unchanged", buggy, "at a.go:5 from a.go:8", "a.go:4", "put", "is now at a.go:4"},
		{"a comment", "// a;" + buggy, "at a.go:6 from a.go:9", "a.go:5", "put", "is now at a.go:5"},
		{"renamed", ";" + strings.ReplaceAll(buggy, "put", "set"), "at a.go:6 from a.go:9", "a.go:5", "set", "now at"},
		{"fixed", strings.Replace(buggy, "remove(1);", "", 1), "at a.go:4 from a.go:7", "removed-a.go:4", "put",
			"the statement in put is gone"},
		{"deleted", "func f() {;;;g(1);}", "at removed-a.go:5 from removed-a.go:8", "removed-a.go:4", "put",
			"the function put is gone"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			set, s := reread(t, tt.source)
			if !strings.Contains(s[0].String(), tt.named) {
				t.Errorf("got %s, want %s", s[0], tt.named)
			}
			needs := set.Needs(s)
			if len(needs) != 2 || needs[1].Stall.At != tt.drawn || !strings.Contains(needs[1].Missed(), tt.missed) {
				t.Errorf("the needs are %+v", needs)
			}
			if got, want := set.Violation("exit:main.put.func1"), "exit:main."+tt.violation+".func1"; got != want {
				t.Errorf("the violation is %s, want %s", got, want)
			}
			if set.String() != recordedText(t) || set.Recorded(s).String() != faults || set.Bare(s) != nil {
				t.Errorf("it is written as\n%s%s", set.Recorded(s), set)
			}
		})
	}
}

func TestNeedIsNotMetAtAnotherStatement(t *testing.T) {
	set, s := reread(t, buggy)
	drawn := set.Needs(s)[1]
	if !drawn.IsMetIn(s, run(s, "m/a.go", "a.go:5", "a.go:4")) {
		t.Error("the recorded run does not meet the need")
	}
	if drawn.IsMetIn(s, run(s, "m/a.go", "a.go:5", "a.go:3")) {
		t.Error("another draw meets the need")
	}
	if drawn.IsMetIn(s, run(s, "lib/a.go", "a.go:5", "a.go:4")) {
		t.Error("a file of another package meets the need")
	}
}

func TestEditedScheduleLacksItsNeed(t *testing.T) {
	set, _ := reread(t, buggy)
	for edit, want := range map[string]int{"a.go:5 from a.go:8 pass 2": 0, "a.go:4": 1} {
		if got := set.Orphans(schedule(t, strings.Replace(faults, "a.go:5 from a.go:8", edit, 1))); len(got) != want {
			t.Errorf("with a stall at %s, it lacks %v", edit, got)
		}
	}
}

func TestLaterFailureKeepsAStatementThatIsGone(t *testing.T) {
	edited := strings.Replace(buggy, "rename(1, 2);", "", 1)
	set, s := reread(t, edited)
	set.Record(program(edited), s, new(sim.Result)).Resolve(program(buggy), s)
	if s.String() != faults {
		t.Errorf("with the statement back, the schedule is\n%s", s)
	}
}

func TestParseNamesTheWrongLine(t *testing.T) {
	const place = "place a.go:1 in f at g()\n"
	for _, text := range []string{
		"\nline", "\nplace a.go:1", "\nafter f()", place + place, place + "elsewhere -1", "\nneeds 1s crash n1",
		"\nneeds 1s stall goroutine n1 draw 1 for 1s", place + "violation exit:f at a.go:2",
		"\nneeds 1s stall goroutine n1 draw 1 for 1s; it became crash n1",
		"\nhits", "\nhits 1s crash n1", "\nneeds ; called from a.go:1",
		place + "needs 1s stall goroutine n1 at a.go:1 for 1s; called from",
		place + "needs 1s stall goroutine n1 at a.go:1 for 1s; called from a.go:2",
		place + "hits 1s stall goroutine n1 at a.go:1 from a.go:1 for 1s; called from a.go:1",
	} {
		if _, err := places.Parse(text); err == nil || !strings.HasPrefix(err.Error(), "line 2: ") {
			t.Errorf("%q: %v", text, err)
		}
	}
}

// checkStable checks that a text which parses can be used, and is then written and read without a change.
func checkStable(t rapid.TB, text string, s nemesis.Schedule) {
	set, err := places.Parse(text)
	if err != nil {
		return
	}
	set.Resolve(program(buggy), s).Needs(s)
	if again, err := places.Parse(set.String()); err != nil || again.String() != set.String() {
		t.Fatalf("%q becomes %q, and then %q: %v", text, set, again, err)
	}
}

// withCaller is a further line for recordedText.
const withCaller = "needs 3s stall goroutine n2 at a.go:3 for 1s; called from a.go:8\n"

func TestEditedTextsAreStable(t *testing.T) {
	text := recordedText(t) + withCaller
	if set, err := places.Parse(text); err != nil || !strings.Contains(set.String(), withCaller) {
		t.Fatalf("%q becomes %q: %v", text, set, err)
	}
	rapid.Check(t, func(r *rapid.T) {
		at := rapid.IntRange(0, len(text)).Draw(r, "at")
		end := min(len(text), at+rapid.IntRange(0, 30).Draw(r, "cut"))
		checkStable(r, text[:at]+rapid.StringN(0, 3, -1).Draw(r, "new")+text[end:], schedule(t, faults))
	})
}

func FuzzParse(f *testing.F) {
	f.Add(recordedText(f) + withCaller)
	f.Fuzz(func(t *testing.T, text string) { checkStable(t, text, schedule(t, faults)) })
}
