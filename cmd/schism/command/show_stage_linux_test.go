package command

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"schism/scenarios"
)

// BenchmarkFilms reports the CPU time and the size of the pages that play the answers of the guide to quorums.
func BenchmarkFilms(b *testing.B) {
	used := func() float64 {
		var usage syscall.Rusage
		if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
			b.Fatal(err)
		}
		return time.Duration(usage.Utime.Nano() + usage.Stime.Nano()).Seconds()
	}

	answers := quorumAnswers(b)
	var seconds, megabytes []float64
	for b.Loop() {
		for _, args := range answers {
			before := used()
			page := stageOf(b, args)
			seconds = append(seconds, used()-before)
			megabytes = append(megabytes, float64(len(page))/1e6)
		}
	}

	for unit, values := range map[string][]float64{"CPU-s": seconds, "MB": megabytes} {
		slices.Sort(values)
		b.ReportMetric(values[len(values)/2], "median-"+unit)
		b.ReportMetric(slices.Max(values), "max-"+unit)
	}
}

func TestShowOpensItsFile(t *testing.T) {
	dir := t.TempDir()
	opener := filepath.Join(dir, "xdg-open")
	if err := os.WriteFile(opener, []byte("#!/bin/sh\necho \"$1\" >\"$0.url\"\n"), 0o755); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", dir)

	var out strings.Builder
	Run(scenarios.All, []string{"show", "raft/kv/calm", "--faults", "1s call get x", "--format", "stage", "--open",
		"-o", filepath.Join(dir, "a #1.html")}, &out, &out)

	var url []byte
	for try := 0; try < 3000 && len(url) == 0; try++ { // the command does not wait for the browser
		time.Sleep(10 * time.Millisecond)
		url, _ = os.ReadFile(opener + ".url")
	}
	if !strings.HasPrefix(string(url), "file:///") || !strings.HasSuffix(string(url), "/a%20%231.html\n") {
		t.Errorf("the browser has got %q; the output is %s", url, &out)
	}
}
