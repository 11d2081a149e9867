//go:build expensive

package command_test

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"schism/cmd/schism/command"
	"schism/nemesis"
	"schism/scenarios"
)

// This file has the accidents of a life: files are copied, renamed and damaged, and tests lose their scenarios.

// fileEdit replaces the matches of a pattern in a case.
type fileEdit struct{ pattern, replacement string }

var (
	// ageing gives a case the form that earlier releases have written.
	ageing = fileEdit{`(?m)^constant .*\n`, ""}
	// damages lists the results of typos, merges and full disks.
	damages = []fileEdit{{`(?s).*`, ""}, {`(?s)-- schedule --.*`, ""}, {`(?m)^seed `, "sead "},
		{`(?m)^seed .*`, "<<<<<<< a\n$0\n=======\n>>>>>>> b"}, {`(?m)^expect .*\n`, ""},
		{`(?m)^-- schedule --`, "$0\n1s crash n9"}, {`(?m)^-- workload --`, "$0\nc1 0s wirte x"}}
)

func (e fileEdit) apply(file string) error {
	text, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	return os.WriteFile(file, regexp.MustCompile(e.pattern).ReplaceAll(text, []byte(e.replacement)), 0o666)
}

func (l *life) copyFile(from, to string) {
	text, err := os.ReadFile(from)
	l.must(err)
	l.must(os.MkdirAll(filepath.Dir(to), 0o777))
	l.must(os.WriteFile(to, text, 0o666))
}

// changeFile renames a drawn case, makes it older, or checks a damaged copy of it.
func (l *life) changeFile() {
	if len(l.failures) == 0 {
		return
	}
	c := oneOf(l.chance, "case", slices.Concat(l.failures, l.kept)...)
	switch oneOf(l.chance, "change", "rename", "age", "damage") {
	case "rename":
		renamed := strings.TrimSuffix(c.file, ".txtar") + "-mine.txtar"
		if _, err := os.Stat(renamed); err != nil {
			l.must(os.Rename(c.file, renamed))
			c.file = renamed
		}
	case "age":
		l.must(ageing.apply(c.file))
		c.isOld = true
	case "damage":
		l.verifyDamaged(c)
	}
}

// verifyDamaged checks that no entrance passes a damaged copy of a case, with or without its bug.
func (l *life) verifyDamaged(c *savedCase) {
	dir := filepath.Join(l.dir, "damaged")
	copied := &savedCase{file: filepath.Join(dir, "copy.txtar")}
	l.copyFile(c.file, copied.file)
	l.must(oneOf(l.chance, "damage", damages...).apply(copied.file))

	ci := []string{"ci", "--corpus", dir, "--seeds-per-scenario", "1", "--shrink-time", "0",
		"--artifacts", filepath.Join(l.dir, "of-damaged")}
	for _, args := range [][]string{{"replay", copied.file}, {"replay", dir}, ci} {
		code, stdout, _ := command.Execute(l.test.Context(), l.table(l.now), args...)
		if code == 0 || strings.Contains(stdout, "1 case, 1 passed") || strings.Contains(stdout, "no longer fails") {
			l.Fatalf("%q exits with %d for a damaged case:\n%s", args, code, stdout)
		}
	}
	if l.outcomeInTest(copied) == casePasses || l.hasGuards && l.outcomeInGuard(copied) == casePasses {
		l.Fatalf("a Go test passes a damaged case without a word")
	}
	l.seen["damaged"]++
}

// defaultTable returns two default scenarios of y, unless the test assumes that the clocks are right.
func defaultTable(r revision, y scenarios.System, script string) (table scenarios.Table) {
	name := "server"
	if r["renamed-table"] {
		name = "shop"
	}
	if r["right-clocks"] {
		y.Assumes = nemesis.TakesRate
	}
	y.Sizes = []int{1}

	for _, s := range scenarios.Usual(name, y) {
		switch filepath.Base(s.Name) {
		case "calm":
			table = append(table, s)
		case "clock-skew":
			table = append(table, s.WithFaults(script))
		}
	}
	return table
}

// verifyAccident lets something happen to an open failure that is no fix, and checks that ci still answers for it.
func (l *earlierLife) verifyAccident() {
	record := filepath.Join(filepath.Dir(l.file), ".reported", filepath.Base(l.file)+".json")
	want := `\d earlier cases? ha(s|ve) (a violation|violations|no verdict)`
	accident := oneOf(l.draw, "accident", "damage", "damaged record", "download", "renamed-table", "right-clocks",
		"age")
	switch accident {
	case "damage":
		l.must(oneOf(l.draw, "damage", damages...).apply(l.file))
	case "damaged record":
		l.must(os.Truncate(record, 10))
	case "download":
		l.must(os.Remove(record))
		want = `earlier cases? with no record`
	case "renamed-table":
		l.now[accident] = true
	case "age":
		l.must(ageing.apply(l.file))
		l.now["safe-mode"] = true
		want = regexp.QuoteMeta(l.file) + ": still fails"
	case "right-clocks":
		l.now[accident] = true
		want = regexp.QuoteMeta(l.file) + ": still fails"
	}

	code, text := l.ci(l.orders, l.now, 1)
	if !regexp.MustCompile(want).MatchString(text) || code == 0 && accident != "download" {
		l.Fatalf("ci does not answer for an open failure after the accident %q", accident)
	}
	l.seen["accident"]++
}
