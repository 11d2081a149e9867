//go:build unix

package farm

import (
	"bytes"
	"crypto/rand"
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"schism/cmd/farm/internal/child"
	"schism/cmd/farm/internal/ledger"
	"schism/cmd/farm/internal/queue"
	"schism/cmd/farm/internal/worker"
	"schism/scenarios"
	"schism/scenarios/tool"
)

// serve starts serve with an embedded server, and returns its address.
func (s site) serve(args ...string) (*process, string) {
	address := freeAddress()
	return s.start(append([]string{"serve --listen", address}, args...)...), address
}

// natsServer starts a server with more lines of configuration, and returns its address.
func (s site) natsServer(config string) string {
	address := freeAddress()
	s.write("nats.conf", `jetstream {store_dir: data}, listen: "`+address+"\"\n"+config)
	s.start("nats-server nats.conf")
	return address
}

// buggySeeds returns the seeds up to last in which a register with the given number of bugs has one.
func buggySeeds(t *testing.T, bugs int, last uint64) []uint64 {
	twin := scenarios.Table{registerWith("twin", slices.Repeat([]string{"panic"}, bugs)...)}
	o := scenarios.HuntOptions{Seeds: scenarios.Seeds{First: 1, Last: last}, KeepGoing: true}
	return seedsOf(scenarios.HuntAll(t.Context(), twin, o).Findings)
}

func seedsOf(findings []tool.Finding) (seeds []uint64) {
	for _, f := range findings {
		seeds = append(seeds, f.Seed)
	}
	return seeds
}

func TestRunThatKillsItsProcessIsAFinding(t *testing.T) {
	t.Parallel()
	s := newSite(t, "fatal")
	serve, address := s.serve("all --seeds 1-16 --json")
	s.start("work --slots 1 --url", address).exits(0)
	if left := must(filepath.Glob(s.path("schism-farm-*"))); left != nil {
		t.Errorf("the dead processes have left %q", left)
	}
	got := parse[farmResult](serve.exits(1))
	if h, want := got.Hunt, buggySeeds(t, 2, 16); h.Runs != 16 || !slices.Equal(seedsOf(h.Findings), want) ||
		len(h.Best) != 1 || h.Best[0].Best.ID != child.CrashID || len(got.Cases) != 1 {
		t.Fatalf("got %+v, want crashes with the seeds %v", got, want)
	}
	report := must(os.ReadFile(filepath.Join(s.dir, got.Cases[0].Dir, "report.txt")))
	if !regexp.MustCompile("stack overflow|planted exit").Match(report) {
		t.Errorf("the report lacks the output of the process:\n%s", report)
	}
}

func TestRunThatNeverEndsHasNoVerdict(t *testing.T) {
	t.Parallel()
	s, seed := newSite(t, "hanging"), buggySeeds(t, 1, 50)[0]
	serve, address := s.serve("all --seeds", scenarios.Seeds{First: seed, Last: seed}.String(), brisk)
	s.start("work --slots 1 --timeout 200ms --url", address)
	serve.exits(3, `"runs":1,"violations":0,"mutants_found":0,"unknown":1,`)
}

func TestTaskThatNoWorkerSurvivesHasNoVerdict(t *testing.T) {
	t.Parallel()
	s := newSite(t, "planted")
	serve, address := s.serve("correct --seeds 1 --ack-wait 1m")
	tasks := must(s.connect(address).Tasks(t.Context()))
	for n := 0; n < worker.MaxDeliveries; {
		for _, d := range must(tasks.Fetch(t.Context(), 1)) {
			must(0, d.Nak())
			n++
		}
	}
	s.start("work --slots 1 --url", address)
	serve.exits(3, "no verdict: correct seed 1")
}

func TestLostTasksAreQueuedAgain(t *testing.T) {
	t.Parallel()
	s := newSite(t, "planted")
	serve, address := s.serve("buggy --seeds 1-30", brisk)
	tasks := must(s.connect(address).Tasks(t.Context()))
	for lost := false; !lost; {
		for _, d := range must(tasks.Fetch(t.Context(), 1)) {
			lost = d.Ack() == nil // without a result
		}
	}
	nc := must(nats.Connect(address, nats.Timeout(patience), withOwnToken(address)))
	defer nc.Close()
	must(0, nc.Publish("schism.hunt.results.damaged", []byte("not a result")))
	s.start("work --slots 1 --url", address)
	serve.equalsHunt("buggy --seeds 1-30")
}

func TestWorkerExtendsItsTask(t *testing.T) {
	t.Parallel()
	s := newSite(t, "planted")
	s.hold()
	serve, address := s.serve("correct --seeds 1", brisk)
	serve.await(s.connect(address), hasTasks)
	nc := must(nats.Connect(address, nats.Timeout(patience), withOwnToken(address)))
	defer nc.Close()
	acks := must(nc.SubscribeSync("$JS.ACK.>"))
	s.start("work --slots 1 --url", address)
	for range 2 {
		if m := must(acks.NextMsg(patience)); string(m.Data) != "+WPI" {
			t.Fatalf("a running task was acknowledged with %s", m.Data)
		}
	}
	s.release()
	serve.exits(0)
}

func TestInterruptedHuntResumes(t *testing.T) {
	t.Parallel()
	s := newSite(t, "planted")
	s.hold()
	s.allow(5)
	serve, address := s.serve("correct --seeds 1-50 --ack-wait 12s")
	work := s.start("work --slots 1 --url", address)
	serve.await(s.connect(address), hasRuns)
	status := "status --patience 10m --url " + address
	s.start(status).exits(0, " of 50 runs (", " runs/s, ")
	s.start(status, "--name other").exits(2, `there is no hunt named "other"`)
	newSite(t, "fatal").start(work.args).exits(2, "the hunt has the build")

	must(0, work.cmd.Process.Signal(os.Interrupt))
	work.exits(130)
	must(0, serve.cmd.Process.Signal(os.Interrupt))
	serve.exits(130, "refused the worker", "the same command resumes")
	s.start(serve.args, "--seeds 1-51").exits(2, "has the seeds 1-50, not 1-51")
	s.start(serve.args, "--time 1ns").exits(0, " of 50 runs (", "0 workers")

	s.release()
	s.start(work.args)
	for range 2 { // the second time prints the stored result
		s.start(serve.args).exits(0, "50 of 50 runs (100 %)", "no violation in 50 runs; checked", ": valid\n")
	}
}

func TestOnlyTheLatestCoordinatorSaves(t *testing.T) {
	t.Parallel()
	s, ctx := newSite(t, "planted"), t.Context()
	address := s.natsServer("")
	old, next := s.connect(address), s.connect(address)
	must(0, old.Create(ctx, 1, patience))
	must(0, old.Save(ctx, &ledger.Ledger{}))
	must(0, next.Save(ctx, must(next.Load(ctx))))
	if err := old.Save(ctx, &ledger.Ledger{}); !errors.Is(err, queue.ErrReplaced) {
		t.Errorf("the replaced coordinator saves with %v", err)
	}

	nc := must(nats.Connect(address, nats.Timeout(patience), withOwnToken(address)))
	defer nc.Close()
	js := must(jetstream.New(nc, jetstream.WithDefaultTimeout(patience)))
	must(0, must(js.Stream(ctx, "schism_hunt_state")).Purge(ctx))
	if err := next.Save(ctx, &ledger.Ledger{}); err != nil || must(old.Load(ctx)) == nil {
		t.Errorf("a lost ledger is not restored: %v", err)
	}
}

func TestCaseCanBeLargerThanAMessage(t *testing.T) {
	t.Parallel()
	s, ctx, data := newSite(t, "planted"), t.Context(), make([]byte, 3<<20)
	conn := s.connect(s.natsServer(""))
	must(0, conn.Create(ctx, 1, patience))
	must(rand.Read(data))
	if !bytes.Equal(must(conn.Object(ctx, must(conn.PutObject(ctx, data)))), data) {
		t.Error("the object has changed")
	}
}

func TestWrongCallsAreRefused(t *testing.T) {
	t.Parallel()
	s := newSite(t, "planted")
	s.write("empty", "\n")
	running, taken := s.serve("all --store other")
	running.await(s.connect(taken), hasTasks)
	serve, work := "serve all --listen "+freeAddress(), "work --url "+taken
	for args, want := range map[string]string{
		serve + " corect":             "did you mean correct",
		serve + " --seeds 2-1":        "the first is greater",
		serve + " --name a.b":         "letters, digits and dashes",
		serve + " --ack-wait 0":       "at least 1s",
		serve + " --replicas 3":       "need --url",
		serve + " --token-file empty": "is empty",
		serve + " --listen " + taken:  "address already in use",
		work + " --slots -1":          "must be positive",
		work + " --creds missing":     "no such file",
	} {
		s.start(args).exits(2, want)
	}
}

func TestFarmKeepsTheCasesAndFewTablesOfItsSweeps(t *testing.T) {
	t.Parallel()
	s := newSite(t, "swept")
	serve, address := s.serve("correct buggy --seeds 1-40 --json")
	s.start("work --slots 1 --url", address).exits(0)
	serve.equalsHunt("correct buggy --seeds 1-40")

	again, _ := s.serve("correct buggy --seeds 1-40")
	again.exits(1, "80 of 80 seeds (100 %)", "correct: 37 further seeds swept, 37 with only valid runs")
}

func TestFarmSweepsTheSeedsThatHuntWould(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		code int
		says string
	}{
		"correct":                  {0, "1 of 1 seed (100 %)"},
		"raft/kv/calm --seeds 1-9": {3, "seed 1: the sweep of"},
	} {
		s := newSite(t, "swept")
		serve, address := s.serve(name)
		s.start("work --slots 1 --url", address).exits(0)
		serve.exits(tt.code, tt.says)
	}
}
