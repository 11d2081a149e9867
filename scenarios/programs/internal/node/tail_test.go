package node

import (
	"context"
	"runtime/debug"
	"runtime/pprof"
	"slices"
	"strings"
	"testing"
)

func TestTailLeavesOutStackTraces(t *testing.T) {
	const frames = "main.(*db).open\n\t/src/db.go:31\nruntime.goexit\n\t/go/src/runtime/asm_amd64.s:1771\n"
	var labelled string
	pprof.Do(t.Context(), pprof.Labels("method", "PUT", "path", "/a[1]"), func(context.Context) {
		labelled = string(debug.Stack())
	})
	tests := []struct {
		name, log string
		want      []string
	}{
		{"no trace", "a\nb\nc\nd\n", []string{"b", "c", "d"}},
		{"debug.Stack", "a\nb\nthe index is damaged\n" + string(debug.Stack()) + "\n",
			[]string{"a", "b", "the index is damaged"}},
		{"log.Print", "an error\n2009/11/10 23:00:00 " + string(debug.Stack()), []string{"an error"}},
		{"labels", "an error\n" + labelled, []string{"an error"}},
		{"a sentence about a goroutine", "goroutine 7 [worker] has failed:\n",
			[]string{"goroutine 7 [worker] has failed:"}},
		{"pkg/errors", "no such file\n" + frames + "cannot open\n" + frames, []string{"no such file", "cannot open"}},
		{"a line after a trace", "a\n" + frames + "b\n", []string{"a", "b"}},
		{"a sentence with a place", "the check has failed at\n\tdb.go:31\n",
			[]string{"the check has failed at", "\tdb.go:31"}},
		{"only a trace", frames, nil},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			var got tail
			for line := range strings.Lines(test.log) {
				got.add(strings.TrimSuffix(line, "\n"))
			}
			if !slices.Equal(got.lines, test.want) {
				t.Errorf("got %q, want %q", got.lines, test.want)
			}
		})
	}
}
