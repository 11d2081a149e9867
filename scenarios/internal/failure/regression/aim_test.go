package regression

import (
	"fmt"
	"strings"
	"testing"

	"schism/nemesis"
	"schism/scenarios/internal/cases/places"
	"schism/scenarios/internal/cases/sites"
	"schism/scenarios/internal/observe/programio"
)

// targetIn returns the target of a stall in fsync, called from compact, in a program whose lines end with semicolons.
func targetIn(t *testing.T, source string) *target {
	const fault = "1s stall goroutine n1 at a.go:3 from a.go:6 pass 2 for 1ms then crash"
	set, err := places.Parse("place a.go:3 in fsync at f.Sync()\nafter func fsync() {\n" +
		"place a.go:6 in compact at fsync(1)\nafter func compact() {\nneeds " + fault)
	if err != nil {
		t.Fatal(err)
	}
	schedule, _ := nemesis.ParseSchedule(fault)
	text := []byte("package main\n" + strings.ReplaceAll(source, ";", "\n"))
	program := sites.Programs{sites.OfFiles([]string{"m/a.go"}, func(string) []byte { return text })}
	return &target{Need: set.Resolve(program, schedule).Needs(schedule)[0]}
}

func TestFormsOfAStallStayInItsFunctions(t *testing.T) {
	const fsync, compact = "func fsync() {; f.Sync(); };", "func compact() {; fsync(1); };"
	reached := &programio.Observation{Changes: []programio.ChangingCall{
		{Lines: []string{"a.go:3", "b.go:1"}},
		{Lines: []string{"a.go:3", "b.go:2", "a.go:6"}},
	}}
	for _, tt := range []struct{ name, source, want string }{
		{"unchanged", fsync + compact, "a.go:3<a.go:6#1 "},
		{"extracted", "func fsync() {; flush(); };" + compact + "func flush() {; f.Sync(); }",
			"a.go:3<#2 a.go:3<a.go:6#2 a.go:9<#2 a.go:9<a.go:6#1 "},
		{"the call is replaced", fsync + "func compact() {; commit(); }", "a.go:3<a.go:6#2 "},
		{"the caller is gone", fsync, ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			target := targetIn(t, tt.source)
			target.tryOthers(reached)
			if !target.IsGone() {
				target.tryLooser(target.Stall)
			}
			got := ""
			for _, s := range target.untried {
				got += fmt.Sprintf("%s<%s#%d ", s.At, s.From, s.Pass)
			}
			if got != tt.want {
				t.Errorf("got %q, want %q", got, tt.want)
			}
		})
	}
}
