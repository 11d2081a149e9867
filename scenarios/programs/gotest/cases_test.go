//go:build expensive && linux

package gotest

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"schism/checker"
)

// counterCode loses an update only in the 30th round, so that few seeds find it.
const counterCode = `package m

import ("sync"; "sync/atomic")

type Counter struct{ n atomic.Int64 }

func (c *Counter) Add(round int) {
	if round != 30 { c.n.Add(1); return }
	n := c.n.Load()
	c.n.Store(n + 1)
}

func Count() int64 {
	var c Counter
	for round := range 40 {
		var wg sync.WaitGroup
		wg.Go(func() { c.Add(round) })
		wg.Go(func() { c.Add(round) })
		wg.Wait()
	}
	return c.n.Load()
}
`

const counterTests = `package m

import ("flag"; "testing")

var planted = flag.Bool("planted", false, "")

func TestAll(t *testing.T) {
	t.Run("count", func(t *testing.T) {
		if Count() != 80 {
			t.Error("lost")
		}
	})
	t.Run("always", func(t *testing.T) {
		t.Error("wrong")
		if *planted {
			t.Error("wrong")
		}
		panic("later")
	})
}
`

// edit replaces texts in a file. pairs holds each old text and its replacement.
func edit(t *testing.T, file string, pairs ...string) {
	t.Helper()
	text, err := os.ReadFile(file)
	must(t, err)
	for i := 0; i < len(pairs); i += 2 {
		if !strings.Contains(string(text), pairs[i]) {
			t.Fatalf("%s has no %q:\n%s", file, pairs[i], text)
		}
	}
	must(t, os.WriteFile(file, []byte(strings.NewReplacer(pairs...).Replace(string(text))), 0o666))
}

func savedFiles(prefix string) []string {
	files, _ := filepath.Glob("testdata/schism/" + prefix + "*")
	return files
}

func TestBothLivesOfACase(t *testing.T) {
	enterModule(t, map[string]string{"go.mod": "module m\n\ngo 1.27\n", "m.go": counterCode, "m_test.go": counterTests})
	const hunt, few = "-plain=false -seeds 1-60 ", "-plain=false -seeds 1-2 "
	run(t, checker.Invalid, few)
	if _, err := os.Stat("testdata"); err == nil {
		t.Fatal("a call without -save has written a folder")
	}
	mustMatch(t, run(t, checker.Invalid, hunt+"-save"), `(^saved: .* is a known failure\n){3}FAIL$`)
	for _, file := range savedFiles("TestAll-always") {
		edit(t, file, "variants 100", "variants 2")
	}
	file := savedFiles("TestAll-count")[0]
	text, _ := os.ReadFile(file)
	mustMatch(t, string(text), `^symptom a failure in TestAll at t.Error\("lost"\)$`,
		`^needs switch pass \d in Counter.Add at c.n.Store\(n \+ 1\)$`, `^    m_test.go:10: lost$`)

	// The failures stay known after lines have moved. They hide no other, not even an equal check behind them.
	edit(t, "m_test.go", "var planted", "\n\nvar planted", "if Count", "t.Log(1)\nif Count")
	edit(t, "m.go", "type Counter", "var log sync.Mutex\n\ntype Counter",
		"\tn := c.n", "\tlog.Lock()\n\tlog.Unlock()\n\tn := c.n")
	mustMatch(t, run(t, checker.Valid, few), `\A(known: .*\n){3}ok .*\t1 known to fail;`,
		`^known: TestAll/always has a panic at m_test.go:21 in 2 seeds; see testdata/schism/TestAll-always-`)
	mustMatch(t, run(t, checker.Valid, "-plain=false -seed 1"), `for its report, use -case \S+/TestAll-always-`)
	mustEnd(t, run(t, checker.Valid, few+"-json"), map[action]string{skip: "All All/count All/always"})
	mustMatch(t, run(t, checker.Invalid, few+". -planted"), `shown +seed \d, a failure at m_test.go:19$`)
	mustMatch(t, run(t, checker.Invalid, "-plain=false -case "+file), `seeds +\d\d of 100 failed`)

	// Both are fixed.
	const bug, fix = "c.n.Store(n + 1)", "c.n.Add(1 + n - n)"
	edit(t, "m.go", bug, fix)
	edit(t, "m_test.go", `t.Error("wrong")`, "", `panic("later")`, "")
	mustMatch(t, run(t, checker.Valid, few), `^warning: `+file+` no longer shows its failure`, `\t1 passed;`)
	mustMatch(t, run(t, checker.Valid, few+"-save"), `(^saved: .* is now a regression case\n){3}`)
	mustMatch(t, run(t, checker.Valid, few+"-run /count"),
		`\Aok .*\t1 passed, 1 regression case passed, 2 cases left out; 102 runs`)

	// The bug is back in other words. The seeds miss it, and the case cannot become known again.
	edit(t, "m.go", fix, "c.n.Swap(1 + n)")
	out := run(t, checker.Invalid, few+"-run /count -save")
	mustMatch(t, out, `seeds +0 of 2 failed\n +shown +variant \d+ of `+file, `^regression: TestAll/count fails in `,
		`^not saved: TestAll/count has a failure at m_test.go:13, against which `+file)
	mustMatch(t, run(t, checker.Invalid, note(out, "replay")), `lost\n +seeds +1 of 1 failed`)
	if got := savedFiles(""); len(got) != 3 {
		t.Error(got)
	}

	edit(t, "m.go", "c.n.Swap(1 + n)", fix, "Add(round", "Increment(round")
	edit(t, "m_test.go", `"always"`, `"never"`)
	edit(t, savedFiles("TestAll-always")[0], "test TestAll/", "test TestGone/")
	mustMatch(t, run(t, checker.Invalid, few), `^stale: .* needs the function Counter.Add, which is gone; write`,
		`^stale: .* the test TestGone,`, `^stale: .* the subtest TestAll/always,`,
		`^FAIL\tm\t.*1 passed, 3 stale cases;`)

	edit(t, file, "seed ", "seed x")
	mustMatch(t, run(t, checker.Invalid, few), `\A`+file+`:\d+: want a whole number.*\n.*\[setup failed\]`)
}

func TestRegressionCaseGuardsATestBehindItsTag(t *testing.T) {
	const test = "//go:build slow\n\npackage m\n\nimport \"testing\"\n\n" +
		"func TestA(t *testing.T) { if broken { t.Fail() } }"
	const saved = "-- case --\nschema 3\ntest TestA\nstate fixed\nsymptom a failure\nseed 1\n" +
		"flag -tags=slow\nvariants 3"
	enterModule(t, map[string]string{"go.mod": "module m\n\ngo 1.27\n", "m.go": "package m\n\nvar broken = false\n",
		"m_test.go": test, "testdata/schism/a.txtar": saved})
	mustMatch(t, run(t, checker.Valid, ""), `\Aok .*\t1 regression case passed; 3 runs`)

	edit(t, "m.go", "false", "true")
	out := run(t, checker.Invalid, "")
	mustMatch(t, out, `^regression: TestA fails in variant 1 `)
	run(t, checker.Invalid, note(out, "replay"))

	// The package now has tests without the tag too.
	must(t, os.WriteFile("b_test.go", []byte("package m\nimport \"testing\"\nfunc TestB(*testing.T) {}"), 0o666))
	mustMatch(t, run(t, checker.Invalid, "-seeds 1-2"), `^regression: TestA `, `\t1 passed, 1 failed;`)
}

const seatTests = `package m

import ("sync"; "sync/atomic"; "testing"; "time")

func TestSeat(t *testing.T) {
	var taken atomic.Bool
	var winners atomic.Int32
	var wg sync.WaitGroup
	for i := range 2 {
		wg.Go(func() {
			time.Sleep(time.Duration(i) * 30 * time.Millisecond)
			if take(&taken) { winners.Add(1) }
		})
	}
	wg.Wait()
	if winners.Load() != 1 { t.Error("two winners") }
}

func take(taken *atomic.Bool) bool { return claim(taken) }

func claim(flag *atomic.Bool) bool {
	if flag.Load() { return false }
	return !flag.Swap(true)
}
`

func TestRegressionCaseFollowsItsCodeIntoAHelper(t *testing.T) {
	const saved = "-- case --\nschema 3\ntest TestSeat\nstate fixed\nseed 1\nvariants 20\n" +
		`symptom a failure in TestSeat at if winners.Load() != 1 { t.Error("two winners") }` + "\n" +
		"needs delay 31ms pass 1 in take at taken.Store(true)"
	const args = "-plain=false -seeds 1-2 -delay 0"
	enterModule(t, map[string]string{"go.mod": "module m\n\ngo 1.27\n", "m_test.go": seatTests,
		"testdata/schism/a.txtar": saved})
	mustMatch(t, run(t, checker.Valid, args), `1 regression case passed`)

	edit(t, "m_test.go", "return !flag.Swap(true)", "flag.Store(true)\nreturn true")
	out := run(t, checker.Invalid, args)
	mustMatch(t, out, `seeds +0 of 2 failed`, `^regression: `)
	run(t, checker.Invalid, note(out, "replay"))

	edit(t, "m_test.go", "if take(", "if claim(", "return claim(taken)", "return false")
	mustMatch(t, run(t, checker.Unknown, args), `^no verdict: .* no variant has paused a goroutine in or below take;`)
}

func TestManySequencesOfBugsAndEdits(t *testing.T) { checkSequences(t, 200) }

const messageTests = `package m

import ("errors"; "log"; "math/rand/v2"; "testing")

func load() error { return errors.New("opened twice") }

func TestCheck(t *testing.T) {
	// more
	if err := load(); err != nil {
		t.Fatal(err)
	}
}

func TestBare(t *testing.T) {
	t.Log(t.TempDir(), rand.Int(), load())
	t.FailNow()
}

func TestSilent(t *testing.T) {
	t.Log("first")
	load()
	t.Fail()
}

func TestLoop(t *testing.T) {
	for _, err := range []error{errors.ErrUnsupported, load()} {
		t.Error(err)
	}
}

func TestPanic(t *testing.T) { panic(load()) }

func TestExit(t *testing.T) { log.Fatal(load()) }

func TestOtherExit(t *testing.T) {
	if false {
		log.Fatal("no leader")
	}
	log.Fatal("no leader")
}
`

func TestKnownFailureHidesNoOtherMessageOrExit(t *testing.T) {
	enterModule(t, map[string]string{"go.mod": "module m\n\ngo 1.27\n", "m_test.go": messageTests})
	const args = "-plain=false -seeds 1-2 "
	mustMatch(t, run(t, checker.Invalid, args+"-save"), `another message at that line: "opened twice"`)
	edit(t, "m_test.go", "// more", "if err := error(nil); err != nil {\nt.Fatal(err)\n}", "first", "second")
	mustMatch(t, run(t, checker.Valid, args), `\t7 known to fail;`)
	edit(t, "m_test.go", "opened twice", "data lost", "if false", "if true")
	mustEnd(t, run(t, checker.Invalid, args+"-json"),
		map[action]string{fail: "Check Bare Loop Panic Exit OtherExit", skip: "Silent"})
}

const bubbleTests = `package m

import ("testing"; "testing/synctest")

func expect(t *testing.T, ok bool) {
	t.Helper()
	if !ok {
		t.Error("wrong")
	}
}

func TestBubble(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		expect(t, false)
		expect(t, 1 < 2)
	})
}
`

func TestCheckInABubbleIsLocatedAtTheCallOfItsHelper(t *testing.T) {
	enterModule(t, map[string]string{"go.mod": "module m\n\ngo 1.27\n", "m_test.go": bubbleTests})
	const args = "-plain=false -seeds 1-2 "
	run(t, checker.Invalid, args+"-save")
	mustMatch(t, run(t, checker.Valid, args), `\Aknown: TestBubble has a failure at m_test.go:14 .*\nok `)
	edit(t, "m_test.go", "1 < 2", "1 > 2")
	mustMatch(t, run(t, checker.Invalid, args), `shown .* a failure at m_test.go:15$`)

	const released = "-- case --\nschema 1\ntest TestBubble\nstate known\nseed 1\n" +
		`symptom a failure in expect at t.Error("wrong")`
	must(t, os.WriteFile(savedFiles("")[0], []byte(released), 0o666))
	run(t, checker.Valid, args)
}

func TestEditedCheckRenewsItsKnownFailure(t *testing.T) {
	enterModule(t, map[string]string{"go.mod": "module m\n\ngo 1.27\n",
		"m_test.go": "package m\n\nimport \"testing\"\n\nfunc TestA(t *testing.T) {\n\tt.Error(1)\n}\n"})
	const args = "-seeds 1-2 -env TOKEN=secret "
	run(t, checker.Invalid, args+"-save")
	file := savedFiles("")[0]
	edit(t, file, "flag -env=TOKEN\n", "# mine\nflag -env=TOKEN\n", "variants 100", "variants 3")
	edit(t, "m_test.go", "Error(1)", "Error(2)")
	mustMatch(t, run(t, checker.Invalid, args+"-save"), `^saved: `+file+` is renewed, and still a known failure\nFAIL$`)
	text, _ := os.ReadFile(file)
	mustMatch(t, string(text), `^# mine$`, `^state known\nsymptom .* t.Error\(2\)$`, `^variants 3$`)
}
