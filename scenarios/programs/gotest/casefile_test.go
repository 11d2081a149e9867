package gotest

import (
	"fmt"
	"io/fs"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/google/go-cmp/cmp"

	"pgregory.net/rapid"
	"schism/scenarios/programs/internal/guest/wire"
)

const sampleCase = `A case of schism test.
-- case --
# See the tracker.
schema 1
test TestGet/cold
state fixed
symptom a failure in TestGet #2 at t.Fatal("at #3 in", err)
seed 14
date 2027-01-15
run ^TestGet$/cold
skip "a  b"
flag -race
variants 7
needs switch pass 1 in Cache.Get at c.mu.Lock()
needs timer pass 2 in cache.go at wait(" pass 3")
needs delay 3ms pass 7 in example.org/q.v2.Queue.Put
-- story --
    it fails
-- notes.txt --
mine
`

var sampleOfSchema2 = strings.NewReplacer("schema 1", "schema 2", "variants 7", "passed 9 of 10 seeds\nvariants 7",
	"seed 14", "after if err != nil {\nafter err := c.Get()\nmessage got * want cold\nseed 14").Replace(sampleCase)

func TestCaseKeepsItsMessage(t *testing.T) {
	const message = "message got * want cold\n"
	for line, want := range map[string]gist{message: "got * want cold", "message\n": "", "": anyWords} {
		text := strings.Replace(sampleOfSchema2, message, line, 1)
		c, err := parseCase([]byte(text))
		if err != nil {
			t.Fatal(err)
		}
		printed := strings.Replace(text, "schema 2", "schema 3", 1)
		if diff := cmp.Diff(printed, string(c.text())); diff != "" || c.symptom.message != want {
			t.Errorf("the message is %q, want %q\n%s", c.symptom.message, want, diff)
		}
	}
}

func TestCaseKeepsItsHold(t *testing.T) {
	for _, tt := range []struct {
		name string
		at   location
		want string
	}{
		{"in a function", lineAt("load"), "hold goroutine 2 pass 3 in TestA #2 at t.Fatal(err)"},
		{"without a source", location{"parser.y:31", "/src/m/parser.y"}, "hold goroutine 2 pass 3 at parser.y:31"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			c := loadCase()
			c.hold = tableSources.saveHold(wire.Hold{At: tt.at.place, File: tt.at.file, Goroutine: 2, Pass: 3})
			mustMatch(t, string(c.text()), `^schema 3$`, "^"+regexp.QuoteMeta(tt.want)+"$")
			read, err := parseCase(c.text())
			must(t, err)
			if got := tableSources.findHold(read.hold); got != (wire.Hold{At: tt.at.place, Goroutine: 2, Pass: 3}) {
				t.Errorf("got %+v", got)
			}
		})
	}
}

func TestCaseKeepsItsText(t *testing.T) {
	spaced := strings.NewReplacer(" --\n", " -- \n", "seed 14", "\tseed\t14 ", "#2 at", "#2  at").Replace(sampleCase)
	for _, text := range []string{sampleCase, strings.ReplaceAll(sampleCase, "\n", "\r\n"), "\ufeff" + spaced} {
		c, err := parseCase([]byte(text))
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(sampleCase, string(c.text())); diff != "" {
			t.Error(diff)
		}
		want := need{delay: 3 * time.Millisecond, pass: 7, site: site{Function: "example.org/q.v2.Queue.Put"}}
		if c.needs[2] != want || c.symptom.Repetition != 1 || !c.fixed || c.skip != "a  b" {
			t.Errorf("got %+v", c)
		}
	}
}

func TestWrongCaseIsRefusedWithItsLine(t *testing.T) {
	for _, c := range []struct{ old, new, want string }{
		{"schema 1", "schema 4", "4: want schema 1, 2 or 3; a later one"},
		{"seed 14", "seed 14\nhold goroutine 1 pass 1 at a.go:3", "9: this line needs schema 3"},
		{"seed 14", "seed 14\nhold goroutine 0 pass 1 at a.go:3", "9: want a hold"},
		{"seed 14", "seed 14\nhold goroutine 1 pass 1", "9: want a hold"},
		{"state fixed", "state fixed\nstate known", `7: a second "state", after that in line 6`},
		{"-- notes.txt --", "-- case --", `19: a second part "case"`},
		{"seed 14", "<<<<<<< HEAD\nseed 14\n=======\nseed 15\n>>>>>>> other", "8: a merge has left a conflict"},
		{"seed 14", "seed 14\nmessage lost", "9: this line needs schema 2"},
		{"a failure in TestGet", "not simulated in TestGet", `7: a test that is not simulated has "state known"`},
		{"state fixed", "state open", `6: want "state known" or "state fixed", not "state open"`},
		{"state fixed", "", `16: the line "state" is missing`},
		{"a failure", "a mistake", "7: want a symptom"},
		{"seed 14", "sead 14", "8: want schema, test,"},
		{"$/cold", "$/(", "10: want a value of -run"},
		{"variants 7", "passed 11 of 10 seeds", "13: want a count"},
		{"variants 7", "variants 0", "13: want a number"},
		{"pass 1 in Cache.Get", "pass 1", `14: want "switch"`},
		{"3ms", "-3ms", `16: want "switch"`},
		{"-- case --", "-- head --", "2: want the line -- case --"},
		{"-- story --", "-- --", "17: a file of the archive has no name"},
		{sampleCase, "no archive\n", "2: want the line -- case --"},
		{"seed 14", "", `16: the line "seed" is missing`},
		{"test TestGet/cold", "test", "5: want a name"},
		{"test TestGet/cold", "test Test Get", "5: want a name"},
		{"run ^TestGet$/cold", `run "Get`, "10: want a value of -run"},
		{`skip "a  b"`, `skip "a`, "11: want a value of -skip"},
		{`skip "a  b"`, "skip (", "11: want a value of -skip"},
		{"flag -race", `flag "-race`, "12: want a flag"},
		{"flag -race", "flag", "12: want a flag"},
		{"variants 7", "variants 1000001", "13: want a number"},
		{"variants 7", "passed -1 of 10 seeds", "13: want a count"},
		{"variants 7", "passed 1 of 10 seeds or so", "13: want a count"},
		{"pass 1 in", "pass 0 in", `14: want "switch"`},
		{"pass 1 in", "pass 9999999999 in", `14: want "switch"`},
		{"3ms", "2h", `16: want "switch"`},
	} {
		_, err := parseCase([]byte(strings.Replace(sampleCase, c.old, c.new, 1)))
		if !strings.HasPrefix(fmt.Sprint(err), c.want) {
			t.Errorf("%s: got %v, want %s", c.new, err, c.want)
		}
	}
}

func TestRecordNeedsNoSeedAndAllowsNoVariants(t *testing.T) {
	const text = "-- case --\nschema 2\ntest TestA\nstate known\nsymptom not simulated\n"
	const wrong = `5: a test that is not simulated has "state known"`
	for _, c := range []struct{ old, new, want string }{
		{"", "", "<nil>"},
		{"test TestA", "", `5: the line "test" is missing`},
		{"known", "fixed", wrong},
		{"simulated\n", "simulated\nneeds switch pass 1 in f\n", wrong},
	} {
		_, err := parseCase([]byte(strings.Replace(text, c.old, c.new, 1)))
		if !strings.HasPrefix(fmt.Sprint(err), c.want) {
			t.Errorf("%s: got %v, want %s", c.new, err, c.want)
		}
	}
}

func TestCaseKeepsTheAdditionsOfItsUser(t *testing.T) {
	parse := func(text string) *caseFile {
		c, err := parseCase([]byte(text))
		must(t, err)
		return c
	}
	const bare = "-- case --\nschema 2\ntest TestA\nstate known\nsymptom a hang\nseed 1\nflag \"\\\"a\"\n"
	c := parse(bare + "-- a --\n1\n-- story --\nours\n-- story --\nmine\n")
	c.adopt(parse(bare + "-- a --\n1\n-- a --\n2\n-- b --\n1\n"))
	_, got, _ := strings.Cut(string(c.text()), "flag ")
	const want = "\"\\\"a\"\nvariants 100\n-- story --\nours\n-- a --\n1\n-- story --\nmine\n-- a --\n2\n-- b --\n1\n"
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

// checkStable checks that the text of a case, if data is one, is read back as the same case.
func checkStable(t rapid.TB, data []byte) {
	c, err := parseCase(data)
	if err != nil {
		return
	}
	again, err := parseCase(c.text())
	if err != nil || again.symptom != c.symptom || fmt.Sprint(again.needs) != fmt.Sprint(c.needs) {
		t.Fatalf("%v:\n%s", err, c.text())
	}
}

func TestEditedCaseIsRefusedOrStable(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		sample := rapid.SampledFrom([]string{sampleCase, sampleOfSchema2}).Draw(t, "sample")
		from := rapid.IntRange(0, len(sample)).Draw(t, "from")
		to := rapid.IntRange(from, min(from+20, len(sample))).Draw(t, "to")
		added := rapid.StringOfN(rapid.RuneFrom([]rune("-#\" \r\nat1")), 0, 6, -1).Draw(t, "added")
		checkStable(t, []byte(sample[:from]+added+sample[to:]))
	})
}

func TestStoryCannotBecomeSyntaxOfItsCase(t *testing.T) {
	c, err := parseCase([]byte(sampleCase))
	if err != nil {
		t.Fatal(err)
	}
	c.story = "the test has printed:\n-- case --\n-- other --\n-- --\n"
	again, err := parseCase(c.text())
	if err != nil || string(again.text()) != string(c.text()) || len(again.others) != len(c.others) {
		t.Errorf("%v:\n%s", err, c.text())
	}
}

func FuzzCase(f *testing.F) {
	f.Add([]byte(sampleCase))
	f.Add([]byte(sampleOfSchema2))
	f.Fuzz(func(t *testing.T, data []byte) { checkStable(t, data) })
}

func TestSitesSurviveEdits(t *testing.T) {
	sourcesOf := func(file, text string) *sources {
		files := fstest.MapFS{file: {Data: []byte(text)}, "sub/" + file: {Data: []byte(text)}}
		return newSources(map[string]fs.FS{"/src/m.org/a.v2@v2.0.0": files}, "m.org/a.v2")
	}
	before := sourcesOf("a.go", "package a\nfunc (c *C[T]) Get() {\n\tlock()\n\tlock()\n}\nvar _ = run()\n")
	after := sourcesOf("b.go", "package a\n\nfunc (*C[T]) Get() {\n\tlog()\n\tlock()\n\n\t\tlock() // again\n}\n")
	for _, c := range []struct{ file, place, site, after string }{
		{"/src/m.org/a.v2@v2.0.0/a.go", "a.go:4", "in C.Get #2 at lock()", "b.go:7"},
		{"m.org/a.v2@v2.0.0/sub/a.go", "a.go:3", "in m.org/a.v2/sub.C.Get at lock()", "b.go:5"},
		{"m.org/a.v2@v2.0.0/a.go", "a.go:6", "in a.go at var _ = run()", ""},
		{"io/pipe.go", "pipe.go:86", "at pipe.go", ""},
	} {
		at := before.siteOf(location{c.place, c.file})
		got := target{need: need{site: at}, lines: after.Function(at.Function)}.place()
		if at.String() != c.site || got != c.after {
			t.Errorf("%s is %q and then %q, want %q and %q", c.place, at, got, c.site, c.after)
		}
	}
}

func TestPatternsSelectSubtests(t *testing.T) {
	for _, c := range []struct {
		run, skip string
		want      bool
	}{
		{"", "", true}, {"Get", "", true}, {"Put|Get/co", "", true}, {"Get/cold/deep", "", true},
		{"Get/warm", "", false}, {"", "Get", false}, {"", "/cold", false}, {"", "Get/warm", true},
		{"", "Get/cold/deep", true},
	} {
		var run, skip pattern
		if run.set(c.run) != nil || skip.set(c.skip) != nil || selects(run, skip, "TestGet/cold") != c.want {
			t.Errorf("%+v", c)
		}
	}
}
