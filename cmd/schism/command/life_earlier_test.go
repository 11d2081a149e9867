//go:build expensive

package command_test

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"schism/cmd/schism/command"
	"schism/scenarios"
)

// This file tests the life of a failure that ci has reported. Rapid draws a bug, and then narrows and widens the test,
// lowers its claim, fixes the bug, renames the case, and calls ci for a second service. Four things must hold:
//
//  1. With its bug present and all its inputs still in the test, the case fails ci.
//  2. Once the test lacks an input that the bug needs, the case does not fail ci, and is not said to be fixed.
//  3. A case that is saved, under any name, is no earlier failure any more.
//  4. Another service says nothing about the case, as long as the test that has found it exists.

// earlierBug is a bug of the cabinet that shows only if its test has the word input.
type earlierBug struct{ name, input string }

var (
	earlierBugs = []earlierBug{{"lacks-delete", "deletes"}, {"has-small-values", "large-values"},
		{"has-few-keys", "many-keys"}, {"unsynced", "power-loss"}, {"forgets", "amnesia"}}
	// testInputs lists the words that widen the test.
	testInputs = []string{"deletes", "large-values", "many-keys", "power-loss", "amnesia", "pause", "safe-mode"}
)

// shopTable returns the scenario of a service. Every service calls it server/own.
func shopTable(r revision) scenarios.Table {
	r = maps.Clone(r)
	w := lifeWorkload(r)
	w.PerClient = []int{12}
	w.ValueSize = []int{16}
	if !r["many-keys"] {
		w.Keys = []int{3}
	}
	if r["deletes"] {
		w.Operations = []string{"read", "write", "delete"}
	}
	if r["large-values"] {
		w.ValueSize = []int{16, 4096}
	}

	script := "1s heal"
	for _, fault := range [][2]string{{"pause", "2s pause n1; 2100ms resume n1"}, {"amnesia", "13s provoke n1 forgets"},
		{"power-loss", "14s crash n1 losing 100%; 14100ms restart n1"}} {
		if r[fault[0]] {
			script += "; " + fault[1]
		}
	}

	r["only-fast"] = !r["safe-mode"]
	y := cabinetSystem(r)
	y.Service = w.Service()
	if r["default"] {
		return defaultTable(r, y, script)
	}
	own := scenarios.Scenario{Name: "server/own", Servers: 1, Clients: 2, Network: scenarios.LAN(),
		Disk: scenarios.SSD(), HealAt: lifeLength}
	if r["known"] {
		own.Known = []scenarios.KnownFinding{{ID: "linearizability", Marks: []string{"forgets"}, Reason: "a bug"}}
	}
	return scenarios.Table{scenarios.Hosting(own, y).WithFaults(script)}
}

// shop is a repository with the services orders and users. Only orders has a bug.
type shop struct {
	rapid.TB
	test *testing.T
	dir  string
	// orders is the folder of the test of that service, and now is its revision.
	orders string
	now    revision
}

func newShop(t rapid.TB, test *testing.T, now revision) *shop {
	s := &shop{TB: t, test: test, dir: test.TempDir(), orders: "orders", now: now}
	s.write("go.mod", "module shop\n")
	for _, service := range []string{"orders", "users"} {
		s.write(service+"/schism_test.go", "package main\n\nfunc TestSchism(t *testing.T) {}\n")
	}
	return s
}

func (s *shop) path(name string) string { return filepath.Join(s.dir, name) }

func (s *shop) must(err error) {
	if err != nil {
		s.Fatalf("%v", err)
	}
}

func (s *shop) write(name, text string) {
	s.must(os.MkdirAll(filepath.Dir(s.path(name)), 0o777))
	s.must(os.WriteFile(s.path(name), []byte(text), 0o666))
}

// schism runs the command for the test of a service.
func (s *shop) schism(service string, r revision, args ...string) (int, string) {
	code, stdout, stderr := command.ExecuteInTest(s.test.Context(), s.path(service), shopTable(r), args...)
	s.Logf("%s %v: schism %q: exit code %d\n%s%s", service, r, args, code, stderr, lastLines(stdout, 30))
	return code, stderr + stdout
}

// ci makes the given number of new runs for a service.
func (s *shop) ci(service string, r revision, seeds int) (int, string) {
	s.must(os.MkdirAll(s.path(service+"/testdata/cases"), 0o777))
	return s.schism(service, r, "ci", "--corpus", s.path(service+"/testdata/cases"), "--artifacts", s.path("artifacts"),
		"--commit", "000000000001", "--workers", "1", "--seeds-per-scenario", fmt.Sprint(seeds))
}

var replayedFile = regexp.MustCompile(`(?m)^ +replay .* (\S+\.txtar)$`)

// find lets ci report a failure of orders, and returns its file. It returns "" if these seeds show none.
func (s *shop) find() string {
	_, text := s.ci(s.orders, s.now, 2)
	if found := replayedFile.FindStringSubmatch(text); found != nil {
		return found[1]
	}
	return ""
}

// conclusionOn returns the rest of the line with which ci concludes on a file, or "".
func conclusionOn(file, text string) string {
	_, rest, _ := strings.Cut(text, "earlier  "+file)
	line, _, _ := strings.Cut(rest, "\n")
	return line
}

// earlierLife is one draw of the property.
type earlierLife struct {
	*shop
	draw    chance
	bug     earlierBug
	file    string
	isSaved bool
	seen    coverage
}

func TestLivesOfEarlierFailures(t *testing.T) {
	setDraws(t, earlierLives)
	setUpLives(t)

	seen := coverage{}
	test := t
	rapid.Check(t, func(t *rapid.T) {
		l := &earlierLife{draw: chance{t}, seen: seen}
		l.bug = oneOf(l.draw, "bug", earlierBugs...)
		now := revision{l.bug.name: true, unstated: oneOf(l.draw, unstated, false, true)}
		for _, input := range testInputs {
			now[input] = input == l.bug.input || oneOf(l.draw, input, false, true)
		}

		now["default"] = oneOf(l.draw, "has an accident", false, false, true)
		l.shop = newShop(t, test, now)
		if l.file = l.find(); l.file == "" {
			return
		}
		if now["default"] {
			l.verifyAccident()
			return
		}
		for range 3 {
			l.step()
			l.verify()
		}
	})
	seen.require(t, "open", "excluded", "fixed", "saved", "of another service", "accident")
}

// step makes one drawn change.
func (l *earlierLife) step() {
	toggle := func(word string) { l.now[word] = !l.now[word] }
	switch oneOf(l.draw, "step", "input", "input", "needed input", "needed input", "bug", "claim", "rename", "save",
		"users", "move") {
	case "input":
		toggle(oneOf(l.draw, "input", testInputs...))
	case "needed input":
		toggle(l.bug.input)
	case "bug":
		toggle(l.bug.name)
	case "claim":
		toggle(oneOf(l.draw, "claim", "convergent", "may-lose"))
	case "rename":
		renamed := strings.TrimSuffix(l.file, ".txtar") + "-mine.txtar"
		l.must(os.Rename(l.file, renamed))
		l.file = renamed
	case "save":
		l.now[l.bug.name] = false
		saved := l.path(l.orders + "/testdata/cases/lost-write.txtar")
		code, text := l.schism(l.orders, l.now, "save", l.file, "-o", saved)
		l.isSaved = l.isSaved || code == 0 || strings.Contains(text, "is saved, but does not pass")
	case "users":
		l.verifyUsers()
	case "move":
		l.must(os.Rename(l.path(l.orders), l.path(l.orders+"2")))
		l.orders += "2"
	}
}

// verify compares the conclusion of ci with the truth.
func (l *earlierLife) verify() {
	code, text := l.ci(l.orders, l.now, 1)
	line := conclusionOn(l.file, text)
	isPresent := l.now[l.bug.name]
	isLowered := l.now["convergent"] || l.now["may-lose"]
	isOpen := strings.Contains(line, ": still fails") || strings.Contains(line, ": fails differently")

	switch {
	case l.isSaved && line != "":
		l.Fatalf("a saved case is still an earlier failure")
	case l.isSaved:
		l.seen["saved"]++
	case line == "":
		l.Fatalf("ci has forgotten its failure")
	case isPresent && (strings.Contains(line, "no longer fails") || strings.Contains(line, " is gone")):
		l.Fatalf("an unfixed bug is said to be gone")
	case isOpen && (!isPresent || !l.now[l.bug.input]):
		l.Fatalf("a case fails that today's test cannot produce")
	case isOpen && (code != 1 || !strings.Contains(line, "delete "+l.file)):
		l.Fatalf("an open failure does not fail ci, or ci does not say how to dismiss it")
	case isOpen:
		l.seen["open"]++
	case code == 0 && isPresent && !strings.Contains(line, ": excluded: "):
		l.Fatalf("ci passes beside an open failure")
	case isLowered:
		l.seen["lowered"]++
	case isPresent && l.now[l.bug.input]:
		l.verifyNamed(line)
	case code == 3 && l.mayBeOfUsers(line):
		l.seen["without an owner"]++
	case isPresent && (code != 0 || !strings.Contains(line, ": excluded: ")):
		l.Fatalf("ci does not pass and name the input that the test now excludes")
	case isPresent:
		l.seen["excluded"]++
	case code != 0:
		l.Fatalf("ci fails without a bug")
	default:
		l.seen["fixed"]++
	}
}

// verifyNamed checks the conclusion on a case that passes although the test can still show its bug. That is right only
// if the case has relied on a further input, such as a key that no later write has overwritten.
func (l *earlierLife) verifyNamed(line string) {
	names := map[string]string{"deletes": `operation "delete"`, "large-values": "values of 4096",
		"many-keys": "its key"}
	isNamed := func(input string) bool {
		isExcluded := strings.Contains(line, ": excluded: ") && strings.Contains(line, names[input])
		return !l.now[input] && (isExcluded || l.mayBeOfUsers(line))
	}
	if !slices.ContainsFunc(slices.Sorted(maps.Keys(names)), isNamed) {
		l.Fatalf("an open bug has turned green")
	}
	l.seen["excluded by a further input"]++
}

// mayBeOfUsers reports whether ci has rightly given no conclusion, since the moved test has not yet repeated its case.
func (l *earlierLife) mayBeOfUsers(line string) bool {
	return l.orders != "orders" && strings.Contains(line, "may belong to another one")
}

// verifyUsers calls ci for the service without a bug.
func (l *earlierLife) verifyUsers() {
	code, text := l.ci("users", revision{}, 1)
	lacksOwner := code == 3 && l.mayBeOfUsers(text)
	if code != 0 && !lacksOwner || l.orders == "orders" && strings.Contains(text, "earlier  ") {
		l.Fatalf("a service concludes on the failure of another one")
	}
	if line := conclusionOn(l.file, text); strings.Contains(line, "no longer") {
		l.Fatalf("a service takes the failure of a moved test for fixed or excluded")
	}
	l.seen["of another service"]++
}

func TestRecordWithoutItsTestCountsForEveryTest(t *testing.T) {
	setUpLives(t)
	s := newShop(t, t, revision{"forgets": true, "amnesia": true})
	file := s.find()
	expect := func(situation, want string) {
		t.Helper()
		_, text := s.ci("users", s.now, 1)
		if got := conclusionOn(file, text); !strings.HasPrefix(got, want) || (got == "") != (want == "") {
			t.Errorf("%s: got the conclusion %q, want %q", situation, got, want)
		}
	}
	record := s.path("artifacts/.reported/" + filepath.Base(file) + ".json")
	stored, err := os.ReadFile(record)
	s.must(err)

	// The two services now have the same bug, and so an equal case.
	expect("the test exists", "")
	expect("both tests have found it", ": still fails")
	if _, text := s.ci(s.orders, s.now, 1); conclusionOn(file, text) == "" {
		t.Error("the second test has taken the record from the first")
	}
	s.must(os.Rename(s.path("orders"), s.path("moved")))
	if _, text := s.ci("moved", s.now, 1); !strings.Contains(conclusionOn(file, text), "still fails") {
		t.Error("one of two owners has lost the record by a move")
	}
	expect("the other owner has moved", ": still fails")
	s.must(os.Rename(s.path("moved"), s.path("orders")))

	s.must(os.WriteFile(record, regexp.MustCompile(`,"Tests":.*"Checksum":\d+`).ReplaceAll(stored, nil), 0o666))
	expect("an older release has written the record", ": still fails")

	s.must(os.WriteFile(record, stored, 0o666))
	s.must(os.Remove(s.path("orders/schism_test.go")))
	s.write("billing/schism_test.go", "package main\n\nfunc TestSchism(t *testing.T) {}\n")
	s.now["forgets"] = false
	expect("the test is gone, and its case passes", ` (of a former test in "orders"): no verdict`)
	s.now["forgets"] = true
	expect("the test is gone, and its case repeats", ` (of a former test in "orders"): still fails`)
	if _, text := s.ci("billing", s.now, 1); conclusionOn(file, text) != "" {
		t.Error("the test that has repeated the case has not become its owner")
	}
}

func TestCaseKeepsAConstantThatHasBecomeAChoice(t *testing.T) {
	setUpLives(t)
	s := newShop(t, t, revision{"unsynced": true, "power-loss": true})
	file := s.find()

	s.now["safe-mode"] = true
	if _, text := s.ci("orders", s.now, 1); !strings.Contains(conclusionOn(file, text), "exactly as saved") {
		t.Error("the case has got the new value")
	}
	if code, _ := s.schism("orders", s.now, "replay", file); code != 1 {
		t.Errorf("replay exits with %d", code)
	}
}

func TestCaseIsSavedAlthoughItsFixHasRemovedASetting(t *testing.T) {
	setUpLives(t)
	s := newShop(t, t, revision{"forgets": true, "amnesia": true, "safe-mode": true})
	file := s.find()

	fixed := revision{"amnesia": true, "renamed": true}
	_, text := s.schism("orders", fixed, "save", file, "-o", s.path("orders/testdata/cases")+"/")
	if !strings.Contains(text, "drops a need") {
		t.Fatal("save has kept all settings")
	}
	if _, text := s.ci("orders", fixed, 1); conclusionOn(file, text) != "" {
		t.Error("the saved case is still an earlier failure")
	}
}

func TestCasesOfAnotherTestAreNotUnread(t *testing.T) {
	setUpLives(t)
	s := newShop(t, t, revision{})
	t.Chdir(s.dir)
	ci := func() int {
		code, _ := s.schism("orders", s.now, "ci", "--commit", "000000000001", "--seeds-per-scenario", "1")
		return code
	}

	s.schism("users", s.now, "save", "server/own", "-o", "users/testdata/cases/")
	if code := ci(); code != 0 {
		t.Errorf("with a case of another test, the exit code is %d", code)
	}
	s.write("schism_test.go", "package main\n\nfunc TestSchism(t *testing.T) {}\n")
	s.schism("orders", s.now, "save", "server/own", "-o", "stray/cases/")
	if code := ci(); code != 3 {
		t.Errorf("with a stray case, the exit code is %d", code)
	}
}
