//go:build unix

package farm

import (
	"context"
	"fmt"
	"os"
	"sync"
	"testing"
	"time"

	"schism/cmd/farm/internal/ledger"
	"schism/cmd/farm/internal/worker"
	"schism/scenarios"
)

// cpu returns the CPU seconds of processes that have ended, with those of their children.
func cpu(all ...*process) (seconds float64) {
	for _, p := range all {
		seconds += (p.cmd.ProcessState.UserTime() + p.cmd.ProcessState.SystemTime()).Seconds()
	}
	return seconds
}

// timing holds fields of hunt --json.
type timing struct {
	Runs    int
	Seconds float64 `json:"wall_s"`
}

// BenchmarkTwoWorkers compares serve and two workers with two independent hunts of 20 s, on as many runs. The metrics
// are ratios of runs a second, and of runs per CPU second of all processes. The two alternate, since the speed
// of a shared machine changes by more than they differ.
func BenchmarkTwoWorkers(b *testing.B) {
	const scenario = "raft/kv/standard"
	b.Setenv("GOMAXPROCS", "1")
	var wall, used [2]float64 // of the hunts, and of the farm
	for range 5 * b.N {
		s := newSite(b, "built-in")
		const hunt = "hunt " + scenario + " --time 20s --json --seeds"
		odd, even := s.start(hunt, "1-1000000000/2"), s.start(hunt, "2-1000000000/2")
		x, y := parse[timing](odd.exits(0)), parse[timing](even.exits(0))

		serve, address := s.serve(scenario, fmt.Sprint("--json --seeds 1-", x.Runs+y.Runs))
		one, two := s.start("work --slots 1 --url", address), s.start("work --slots 1 --url", address)
		farm := parse[struct{ Hunt timing }](serve.exits(0)).Hunt
		b.Logf("%d runs: %.1f s in the farm", x.Runs+y.Runs, farm.Seconds)
		wall[0], wall[1] = wall[0]+(x.Seconds+y.Seconds)/2, wall[1]+farm.Seconds
		used[0], used[1] = used[0]+cpu(odd, even), used[1]+cpu(serve, one.exits(0), two.exits(0))
	}
	b.ReportMetric(wall[0]/wall[1], "wall-ratio")
	b.ReportMetric(used[0]/used[1], "cpu-ratio")
}

// synthetic answers each task at once, with the summary of a real one.
type synthetic struct {
	worker.Executor
	summary scenarios.HuntSummary
}

func (e synthetic) Hunt(_ context.Context, t ledger.Task) (*ledger.Result, error) {
	e.summary.Runs = t.Seeds.Count()
	return &ledger.Result{Task: t, Summary: e.summary, Spent: time.Hour}, nil // so that each task has one seed
}

// BenchmarkQueue measures the tasks that serve and its embedded server handle for 200 workers, which have a connection
// each, in a hunt of all built-in scenarios. The cores that it can feed are the tasks in 5 s, their default length.
func BenchmarkQueue(b *testing.B) {
	sample := scenarios.HuntAll(b.Context(), scenarios.Table{scenarios.Must("raft/kv/dense")},
		scenarios.HuntOptions{Seeds: scenarios.Seeds{First: 1, Last: 100}})
	slots := []worker.Executor{synthetic{summary: sample.Summaries[0]}}
	for b.Loop() {
		s := newSite(b, "built-in")
		serve, address := s.serve("all")
		observer := s.connect(address)
		build := serve.await(observer, hasTasks).Build
		ctx, stop := context.WithCancel(b.Context())
		var workers sync.WaitGroup
		for i := range 200 {
			conn := s.connect(address)
			workers.Go(func() { _ = worker.Run(ctx, conn, fmt.Sprint(i), build, slots) })
		}
		first := serve.await(observer, func(l *ledger.Ledger) bool { return len(l.Workers) == 200 })
		time.Sleep(10 * time.Second)
		last := must(observer.Load(ctx))
		stop()
		workers.Wait()
		must(0, serve.cmd.Process.Signal(os.Interrupt))
		before, _ := first.Progress()
		after, _ := last.Progress()
		rate := float64(after-before) / (last.Elapsed - first.Elapsed).Seconds()
		b.ReportMetric(rate, "tasks/s")
		b.ReportMetric(5*rate, "cores")
		b.ReportMetric(float64(after)/cpu(serve.exits(130)), "tasks/cpu-s")
	}
}
