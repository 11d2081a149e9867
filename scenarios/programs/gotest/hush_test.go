//go:build expensive && linux

package gotest

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"schism/checker"
)

// lostUpdate has a test that fails in some seeds. The lines with a plus sign are added later.
const lostUpdate = `package p

import (
	+"log/slog"
	"sync"
	"testing"
	"time"
)

func TestCounter(t *testing.T) {
	var mu sync.Mutex
	var wg sync.WaitGroup
	var order []int
	n := 0
	+t.Log("begins")
	for i := range 4 {
		wg.Go(func() {
			time.Sleep(time.Duration(i/2) * time.Millisecond)
			+slog.Info("reads", "worker", i)
			mu.Lock()
			seen := n
			mu.Unlock()
			+t.Logf("has seen %d", seen)
			mu.Lock()
			n = seen + 1
			order = append(order, i)
			mu.Unlock()
		})
	}
	wg.Wait()
	if n != 4 {
		t.Errorf("got %d, %v at %d", n, order, time.Now().UnixNano())
	}
}
`

// replayedSeeds is the largest number of failing seeds that are replayed with the new statements.
var replayedSeeds = 3

func TestReplayedSeedsSurviveNewLogStatements(t *testing.T) {
	enterModule(t, map[string]string{
		"go.mod":    "module m\n\ngo 1.27\n",
		"p_test.go": regexp.MustCompile(`\t+\+.*\n`).ReplaceAllString(lostUpdate, ""),
	})
	const flags = "-plain=false -shrink 0 -delay 2s "
	_, list, _ := strings.Cut(note(run(t, checker.Invalid, flags+"-seeds 1-30"), "seeds"), ": ")
	list, _, _ = strings.Cut(list, "(")
	seeds := strings.Fields(strings.Trim(list, ". "))
	seeds = seeds[:min(len(seeds), replayedSeeds)]
	messages := map[string]string{}
	for _, seed := range seeds {
		messages[seed] = regexp.MustCompile(`got \d.*`).FindString(run(t, checker.Invalid, flags+"-seed "+seed))
	}

	withLogs := strings.ReplaceAll(lostUpdate, "\t+", "\t")
	must(t, os.WriteFile("p_test.go", []byte(withLogs), 0o666))
	for _, seed := range seeds {
		mustMatch(t, run(t, checker.Invalid, flags+"-seed "+seed), `p_test.go:32: `+regexp.QuoteMeta(messages[seed]),
			`p_test.go:23: has seen \d`, `INFO reads worker=3`, `^these log statements are new, .*: p_test.go:15, `)
	}

	fixed := strings.Replace(withLogs, "n = seen + 1", "n++", 1)
	must(t, os.WriteFile("p_test.go", []byte(fixed), 0o666))
	mustMatch(t, run(t, checker.Valid, flags+"-seed "+seeds[0]), `\A=== RUN`, `has seen \d`, `^--- PASS: TestCounter`)
}
