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

// The files life_*_test.go test the whole life of saved cases. Rapid draws a store with one or two bugs, the way in
// which each failure is saved, and then fixes, returned bugs, saves, edits of the test, and changes of the files. It
// also draws the subcommand or the Go test that checks the cases. Four things must hold:
//
//  1. Each saved file is replayed, or the result counts it as skipped and gives the reason.
//  2. No command replaces the case of another failure.
//  3. With its bug present, a case fails or names the part that it could not test.
//  4. With its bug fixed and any other bug listed as known, a case never fails. It passes without a weakness if the
//     store has no bug at all, and the test is as it was.
//
// life_earlier_test.go has the property for the failures that ci has reported, and that are not yet saved.
//
// -rapid.checks=1000 makes more draws, and -rapid.seed other ones.

// bugStore is a store whose bugs can be switched on, together with its test.
type bugStore struct {
	bugs []lifeBug
	// edits lists the changes of the test or of the store that fix no bug.
	edits []string
	// styles lists other ways to write the same test. They change no result.
	styles []string
	// servers is a value of --servers with which the store works.
	servers string
	// size is the number of servers of its scenarios; 0 is 1.
	size int
	// hasGuards is set for the store that runEntrance tests.
	hasGuards bool
	// system returns the store in a revision.
	system func(revision) scenarios.System
}

// script returns the faults of all bugs.
func (s bugStore) script() string {
	var lines []string
	for _, b := range s.bugs {
		lines = append(lines, b.faults)
	}
	return strings.Join(append(lines, "3s recover"), "; ")
}

// table returns the scenarios of the test in a revision.
func (s bugStore) table(r revision) scenarios.Table {
	y := s.system(maps.Clone(r))
	calm := scenarios.Scenario{Name: "store/calm", Servers: max(1, s.size), Clients: 2, Network: scenarios.LAN(),
		Disk: scenarios.SSD(), HealAt: lifeLength}
	if r["more-clients"] {
		calm.Clients = 4
	}
	faulty := calm
	faulty.Name = "store/faulty"
	faulty.Plan = scenarios.Scripted(strings.ReplaceAll(s.script(), "; ", "\n"))

	table := scenarios.Table{scenarios.Hosting(calm, y), scenarios.Hosting(faulty, y)}
	for _, b := range s.bugs {
		if r["known-"+b.name] {
			if r["moved-panic"] {
				b.id = strings.Replace(b.id, ").Step", ").giveUp", 1)
			}
			table = table.WithKnown(scenarios.KnownFinding{ID: b.id, Marks: []string{b.name}, Reason: b.name})
		}
	}
	return table
}

// lifeBug is a bug that its faults always trigger. The store reaches a mark with the bug's name when the bug strikes.
type lifeBug struct {
	name, id, faults string
	// hiddenBy lists the edits after which the saved run may pass although the store has the bug.
	hiddenBy string
}

// revision holds the names of the bugs that the store has, and of the edits that have been made. With "known-" before
// its name, the test lists a bug as known.
type revision map[string]bool

// setting returns the name of the setting that one bug of each store needs.
func (r revision) setting() string {
	if r["renamed"] {
		return "durability"
	}
	return "mode"
}

// savedCase is a file that a life has saved.
type savedCase struct {
	file string
	// bugs lists those that give the saved run its violation, each by itself.
	bugs []string
	// found is the revision in which the run has failed.
	found revision
	// hasDroppedSetting is set once save has reported that the case no longer has a setting of its failure.
	hasDroppedSetting bool
	// isOld is set if the case does not note its constants, and so cannot miss them.
	isOld bool
	// needsSnapshot is set for a regression case whose first save has still seen snapshots.
	needsSnapshot bool
}

// life is one draw of the property.
type life struct {
	chance
	bugStore
	test *testing.T
	seen coverage
	now  revision
	// dir holds the corpus, and a folder for each failure.
	dir, corpus    string
	failures, kept []*savedCase
}

// setUpLives keeps the commands of a test in its own process and its own folders.
func setUpLives(t *testing.T) {
	t.Setenv("GITHUB_ACTIONS", "")
	t.Setenv("GITHUB_STEP_SUMMARY", "")
	t.Setenv("SCHISM_WATCH", "0")
	t.Setenv("TMPDIR", t.TempDir())
}

func checkLives(t *testing.T, draws int, store bugStore) coverage {
	setDraws(t, draws)
	setUpLives(t)

	seen := coverage{}
	test := t
	rapid.Check(t, func(t *rapid.T) {
		l := &life{chance: chance{t}, bugStore: store, test: test, seen: seen, now: revision{}, dir: test.TempDir()}
		l.corpus = filepath.Join(l.dir, "cases")
		l.live()
	})
	return seen
}

func (l *life) live() {
	l.bugs = rapid.Permutation(l.bugs).Draw(l.T, "bugs")[:oneOf(l.chance, "number of bugs", 1, 2, 2)]
	for _, b := range l.bugs {
		l.now[b.name] = true
	}
	for _, style := range l.styles {
		l.now[style] = oneOf(l.chance, style, false, true)
	}

	// Most lives begin as a team would: it finds a bug, fixes it and keeps its case, and then turns to the next one.
	for range l.bugs {
		if c := l.find(); c != nil && l.below(5, "is fixed at once") < 4 {
			l.fixAndKeep(c)
		}
	}
	for range 2 + l.below(4, "steps") {
		l.step()
		l.verify()
	}
}

// step makes one drawn change.
func (l *life) step() {
	drawn := oneOf(l.chance, "bug", l.bugs...)
	bug := drawn.name
	switch oneOf(l.chance, "step", "bug", "bug", "edit", "hide", "hide", "known", "keep", "find", "move", "file",
		"refactor") {
	case "bug":
		l.toggle(bug)
	case "edit":
		l.toggle(oneOf(l.chance, "edit", slices.Concat(l.edits, l.styles)...))
	case "hide":
		l.now[bug] = true
		l.toggle(oneOf(l.chance, "edit", strings.Fields(drawn.hiddenBy)...))
	case "known":
		l.now[bug] = true
		l.toggle("known-" + bug)
	case "keep":
		if all := slices.Concat(l.failures, l.kept); len(all) > 0 {
			l.fixAndKeep(oneOf(l.chance, "case", all...))
		}
	case "find":
		l.find()
	case "move":
		l.moveAside()
	case "file":
		l.changeFile()
	case "refactor":
		l.now[bug] = true
		for _, style := range l.styles {
			l.toggle(style)
		}
	}
}

func (l *life) toggle(word string) { l.now[word] = !l.now[word] }

// schism runs the command in the present revision, and returns its exit code and all its output.
func (l *life) schism(args ...string) (int, string) {
	code, stdout, stderr := command.Execute(l.test.Context(), l.table(l.now), args...)
	l.Logf("%v: schism %q: exit code %d\n%s%s", l.now, args, code, stderr, lastLines(stdout, 25))
	if code == 2 && !strings.Contains(stderr, refusedSave) && !strings.Contains(stderr, weakenedSave) {
		l.Fatalf("%s has ended with an error", args[0])
	}
	return code, stderr + stdout
}

// refusedSave is the error of save for a run that today's test cannot judge. For example, a weaker level needs the
// final reads, which shrinking may have removed.
const refusedSave = "the run has no verdict"

// weakenedSave is the error of save for a regression case that may have lost its point.
const weakenedSave = ": not saved, since "

func lastLines(text string, n int) string {
	lines := slices.Collect(strings.Lines(text))
	return strings.Join(lines[max(0, len(lines)-n):], "")
}

func (l *life) must(err error) {
	if err != nil {
		l.Fatalf("%v", err)
	}
}

// find saves a failure in a drawn way. It returns nil if the present revision shows none.
func (l *life) find() *savedCase {
	dir, err := os.MkdirTemp(l.dir, "found")
	l.must(err)
	way := oneOf(l.chance, "way", []string{"store/faulty"}, []string{"store/faulty", "--servers", l.servers},
		[]string{"store/calm", "--faults", l.script()})
	l.schism(slices.Concat([]string{"hunt", "--seeds", "1-8", "--workers", "1", "--artifacts", dir}, way)...)
	files, _ := scenarios.CaseFiles(dir)
	if len(files) == 0 {
		return nil
	}

	c := &savedCase{file: files[0], found: maps.Clone(l.now)}
	if oneOf(l.chance, "is shrunk", false, true, true) {
		l.schism("shrink", c.file, "--runs", "25", "--time", "0", "--workers", "1", "-o", c.file)
	}
	if oneOf(l.chance, "has a common name", false, true) {
		c.file = filepath.Join(dir, "bug.txtar")
		l.must(os.Rename(files[0], c.file))
	}

	for _, b := range l.bugs {
		if l.failsWithOnly(c, b) {
			c.bugs = append(c.bugs, b.name)
		}
	}
	if c.bugs == nil {
		l.seen["a failure that needs both bugs"]++
		return nil
	}
	l.failures = append(l.failures, c)
	l.seen["found: "+c.bugs[0]]++
	return c
}

// failsWithOnly reports whether the saved run has its violation if the store has no other bug than the given one.
func (l *life) failsWithOnly(c *savedCase, bug lifeBug) bool {
	r := maps.Clone(l.now)
	for _, b := range l.bugs {
		r[b.name] = b == bug
	}
	saved, err := l.table(r).ReadCase(c.file)
	l.must(err)
	report, err := saved.Run(scenarios.Options{})
	l.must(err)
	return report.ID() == saved.Expect
}

var (
	savedFile = regexp.MustCompile(`(?m)^(\S+\.txtar): clean; as a regression case`)
	// failureParts matches the parts of a file that identify its failure.
	failureParts = regexp.MustCompile(`(?m)^(scenario|seed|servers|guards|c\d+|[\d.]+\S*s) .*`)
)

// fixAndKeep fixes the bugs of a case, and saves it into the corpus while the other bugs are listed as known.
func (l *life) fixAndKeep(c *savedCase) {
	for _, name := range c.bugs {
		l.now[name] = false
	}
	after := maps.Clone(l.now)
	for _, b := range l.bugs {
		l.now["known-"+b.name] = l.now[b.name]
	}

	before := l.failuresInCorpus()
	_, text := l.schism("save", c.file, "-o", l.corpus+"/")
	for file, failure := range l.failuresInCorpus() {
		if failure != before[file] {
			l.Fatalf("save has replaced the case of another failure")
		}
	}
	if strings.Contains(text, refusedSave) {
		l.judge(c, caseHasNoVerdict)
		return
	}
	if strings.Contains(text, weakenedSave) {
		l.judge(c, caseIsUntested)
		return
	}
	m := savedFile.FindStringSubmatch(text)
	if m == nil || strings.Contains(text, "does not pass: violation") {
		l.Fatalf("a known finding has failed the case of a fixed bug")
	}

	kept := *c
	kept.file = m[1]
	if !slices.Contains(l.kept, c) {
		kept.needsSnapshot = !l.now[noSnapshots]
	}
	kept.hasDroppedSetting = c.hasDroppedSetting || strings.Contains(text, "drops a need: the test no longer")
	l.kept = slices.DeleteFunc(l.kept, func(other *savedCase) bool { return other.file == kept.file })
	l.kept = append(l.kept, &kept)
	if filepath.Base(kept.file) != filepath.Base(c.file) {
		l.seen["a name was taken"]++
	}
	l.now = after
}

// failuresInCorpus maps each kept file to the lines that identify its failure.
func (l *life) failuresInCorpus() map[string]string {
	failures := map[string]string{}
	for _, c := range l.kept {
		text, err := os.ReadFile(c.file)
		l.must(err)
		failures[c.file] = strings.Join(failureParts.FindAllString(string(text), -1), "\n")
	}
	return failures
}

// moveAside moves the first of several kept cases into a folder below the corpus, as a tidy user might.
func (l *life) moveAside() {
	if len(l.kept) < 2 || slices.ContainsFunc(l.kept, l.isAside) {
		return
	}
	file := filepath.Join(l.corpus, "older", fmt.Sprint("moved-", filepath.Base(l.kept[0].file)))
	l.must(os.MkdirAll(filepath.Dir(file), 0o777))
	l.must(os.Rename(l.kept[0].file, file))
	l.kept[0].file = file
}

func (l *life) isAside(c *savedCase) bool { return filepath.Dir(c.file) != l.corpus }
