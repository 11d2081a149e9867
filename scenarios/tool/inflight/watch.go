package inflight

import (
	"context"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"schism/scenarios/internal/process/checkout"
	"schism/scenarios/tool/wholefile"
	"schism/sim/printable"
)

// Watch starts the watcher of this test process, unless it has one, and calls [AbortHangs]. It leaves no goroutine
// behind. If no process can be started, the runs are not recorded.
func Watch() error {
	startWatcher()
	return AbortHangs()
}

// startWatcher returns the watcher, whose input must stay reachable: its finalizer would close it.
var startWatcher = sync.OnceValue(func() *child {
	if _, supervised := Supervised(); supervised || flag.Lookup("test.run") == nil {
		return nil
	}
	c, err := newChild(watcher, TestArgs("^$"))
	if err != nil {
		return nil
	}
	c.Stderr = os.Stderr
	if c.Start() != nil {
		c.close()
		return nil
	}
	record.Lock()
	defer record.Unlock()
	record.dir = c.dir
	return c
})

const (
	// watcherTime bounds the search for the run that has ended a test. The go command waits at least 5 s for the end of
	// the output.
	watcherTime = 4 * time.Second
	// suspiciousAge is the time in flight from which an interrupted run is worth a report.
	suspiciousAge = 5 * time.Second
)

// watch waits for the end of the test process, and prints the runs that were in flight in its record in dir.
func watch(dir string, signals <-chan os.Signal) {
	_, _ = io.Copy(io.Discard, os.Stdin)
	entries := readEntries(dir)
	advice := adviceAfterCrash(dir)
	end := time.Now()
	os.RemoveAll(dir)
	lost := hangsOf(entries)
	event := "the process ended"
	switch {
	case lost != nil:
	case len(signals) > 0:
		entries = slices.DeleteFunc(entries, func(e entry) bool { return end.Sub(e.Start) < suspiciousAge })
		event = "the process was interrupted"
	case len(entries) > 1:
		ctx, cancel := context.WithTimeout(context.Background(), watcherTime)
		defer cancel()
		lost = findCrash(ctx, entries, testCommand)
	}
	if lost == nil {
		lost = unfinished(entries, event, end)
	}
	for _, l := range lost {
		l.print()
	}
	if len(lost) == 0 && advice != "" {
		text := "\nschism: a fatal error has ended the process outside any run\n" + advice + "\n"
		fmt.Fprint(os.Stderr, printable.Log(text))
	}
}

// testCommand returns the arguments and the variables with which the test binary repeats r. The arguments of the
// watcher are those of TestArgs.
func testCommand(r Run) (args, env []string) {
	args = append(slices.Clone(os.Args[1:]), "-test.run="+r.Test)
	if r.RapidSeed != 0 {
		args = append(args, fmt.Sprint("-rapid.seed=", r.RapidSeed))
	}
	if r.File == "" && (r.RapidSeed == 0 || r.NeedsSeed) {
		env = []string{fmt.Sprint("SCHISM_SEED=", r.Seed), "SCHISM_SHARD="}
	}
	return args, env
}

// print prints the message about a run of a test.
func (l Loss) print() { fmt.Fprint(os.Stderr, printable.Log(l.report())) }

// report returns the message about a run of a test. It saves a drawn case.
func (l Loss) report() string {
	first, rest, _ := strings.Cut(l.Text, "\n")
	text := fmt.Sprintf("\nschism: %v: %s\n", l.Run, first)
	switch {
	case l.Case != "":
		file, err := wholefile.Create(l.Artifacts, wholefile.Stem(l.Scenario)+"-lost", ".txtar", []byte(l.Case))
		if err == nil {
			file, err = filepath.Abs(file)
		}
		if err != nil {
			return fmt.Sprintf("%sno case was kept: %v\n%s", text, err, rest)
		}
		text += fmt.Sprintf("replay   SCHISM_CASE=%s %s\n", checkout.ShellWord(file), l.Command)
	case l.Command == "":
	case l.File != "":
		text += fmt.Sprintf("replay   %s\n", l.Command)
	case l.RapidSeed != 0 && l.NeedsSeed:
		text += fmt.Sprintf("replay   SCHISM_SEED=%d %s -rapid.seed=%d\n", l.Seed, l.Command, l.RapidSeed)
	case l.RapidSeed != 0:
		text += fmt.Sprintf("replay   %s -rapid.seed=%d\n", l.Command, l.RapidSeed)
	default:
		text += fmt.Sprintf("replay   SCHISM_SEED=%d %s\n", l.Seed, l.Command)
	}
	return text + rest
}
