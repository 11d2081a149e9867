package maelstrom

import (
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"schism/scenarios/programs/internal/maelstrom/cluster"
)

// maxRecorded bounds the runs whose figures are kept, and so the memory of a long hunt.
const maxRecorded = 1000

// figures collects the figures of the runs of a hunt. It is safe for concurrent use.
type figures struct {
	mu       sync.Mutex
	runs     map[uint64]cluster.Figures
	hasEnded bool
}

// add implements cluster.Test.Record.
func (f *figures) add(run cluster.Figures) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.runs == nil {
		f.runs = map[uint64]cluster.Figures{}
	}

	// The explanation of a failure repeats its seed with changes, so the first run counts.
	_, isRepeated := f.runs[run.Run]
	if !f.hasEnded && !isRepeated && run.Operations > 0 && len(f.runs) < maxRecorded {
		f.runs[run.Run] = run
	}
}

// keep drops the figures of all runs but those with the given IDs.
func (f *figures) keep(ids map[uint64]bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	maps.DeleteFunc(f.runs, func(id uint64, _ cluster.Figures) bool { return !ids[id] })
}

// summary holds the figures of all recorded runs. Scripts rely on its JSON form.
type summary struct {
	Runs       int `json:"runs"`
	Operations int `json:"operations"`
	Messages   struct {
		Servers float64 `json:"servers"`
		Worst   float64 `json:"servers_worst_run"`
		All     float64 `json:"all"`
	} `json:"messages_per_operation"`
	Latencies *latencies `json:"stable_latencies_ms,omitempty"`
}

// latencies holds percentiles in milliseconds.
type latencies struct {
	Median int64 `json:"median"`
	P95    int64 `json:"p95"`
	P99    int64 `json:"p99"`
	Max    int64 `json:"max"`
}

// end ends the recording, and returns its summary, or nil if it has no runs.
func (f *figures) end() *summary {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.hasEnded = true
	if len(f.runs) == 0 {
		return nil
	}
	var sum cluster.Figures
	var worst float64
	for run := range maps.Values(f.runs) {
		sum.Operations += run.Operations
		sum.Messages += run.Messages
		sum.PeerMessages += run.PeerMessages
		sum.StableLatencies = append(sum.StableLatencies, run.StableLatencies...)
		worst = max(worst, perOperation(run.PeerMessages, run))
	}

	s := &summary{Runs: len(f.runs), Operations: sum.Operations}
	s.Messages.Servers = perOperation(sum.PeerMessages, sum)
	s.Messages.Worst = worst
	s.Messages.All = perOperation(sum.Messages, sum)
	if all := sum.StableLatencies; len(all) > 0 {
		slices.Sort(all)
		s.Latencies = &latencies{percentile(all, 50), percentile(all, 95), percentile(all, 99), percentile(all, 100)}
	}
	return s
}

// lines returns the text of s, which may be nil.
func (s *summary) lines() []string {
	if s == nil {
		return nil
	}

	lines := []string{fmt.Sprintf("messages per operation: %.2f between servers (%.2f in the worst run), %.2f in all",
		s.Messages.Servers, s.Messages.Worst, s.Messages.All)}
	if l := s.Latencies; l != nil {
		lines = append(lines, fmt.Sprintf("stable latencies: median %d ms, 95 %% %d ms, 99 %% %d ms, maximum %d ms",
			l.Median, l.P95, l.P99, l.Max))
	}
	return lines
}

func perOperation(messages int, of cluster.Figures) float64 {
	return float64(messages) / float64(of.Operations)
}

// percentile returns a percentile of sorted times as Jepsen computes it, in whole milliseconds.
func percentile(sorted []time.Duration, percent int) int64 {
	return sorted[min(len(sorted)-1, len(sorted)*percent/100)].Milliseconds()
}
