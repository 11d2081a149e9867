package recording

import (
	"bytes"
	"slices"
	"testing"

	"schism/scenarios/harness"
)

func TestLogsOfProgramsAreMergedByTime(t *testing.T) {
	got := logLines(&harness.Report{Attachments: map[string]*bytes.Buffer{
		"n1.log":  bytes.NewBufferString("0.000001s    starts\n0.000003s    panic\n\tmain.go:7\n"),
		"n2.log":  bytes.NewBufferString("0.000002s    \x1b[2J"),
		"n2.data": bytes.NewBufferString("0.000002s    no log"),
	}})
	want := []LogLine{{1000, "n1", "starts"}, {2000, "n2", `\u001b[2J`}, {3000, "n1", "panic"}, {3000, "n1",
		"main.go:7"}}
	if !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestLogsHaveNoColorCodes(t *testing.T) {
	log := bytes.NewBufferString("1s \x1b[1;32mINFO\x1b[0m ready\n")
	got := logLines(&harness.Report{Attachments: map[string]*bytes.Buffer{"n1.log": log}})
	if want := []LogLine{{1e9, "n1", "INFO ready"}}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
