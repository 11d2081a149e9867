package steps_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"schism/scenarios"
	"schism/scenarios/internal/hunt/rapidcheck"
	"schism/scenarios/steps"
	"schism/sim"
)

// electionIn returns the last words "elected at" of an output, by which a test tells its seeds apart.
func electionIn(t *testing.T, output string) string {
	t.Helper()
	all := regexp.MustCompile(`elected at .*`).FindAllString(output, -1)
	if all == nil {
		t.Fatalf("no run has failed:\n%s", output)
	}
	return regexp.QuoteMeta(all[len(all)-1]) + "\n"
}

func TestRunsOfCheckDiffer(t *testing.T) {
	times := map[time.Duration]int{}
	checkWalks(t, raft.WithServers(3), 40, func(_ *rapid.T, c *steps.Cluster) { times[c.Now()]++ })
	for at, runs := range times {
		if runs > 1 {
			t.Errorf("%d runs have their first leader at %v", runs, at)
		}
	}
}

func TestCheckMayRepeatChosenSeeds(t *testing.T) {
	c := newChild(t, func() { steps.Check(t, store, func(*rapid.T, *steps.Cluster) {}, fewSeeds) })
	expect(t, c.passes("-rapid.checks=30", "-test.v"), "30 valid runs")
}

// Each seed has its own digest, so the runs of Run are the measure for those of Check.
func TestCheckRunsEachNamedSeed(t *testing.T) {
	c := newChild(t, func() {
		s := raft.WithServers(3)
		steps.Run(t, s, func(_ *testing.T, c *steps.Cluster) { fmt.Println("Run has", c.Digest()) }, firstSeeds(5))
		steps.Check(t, s, func(t *rapid.T, c *steps.Cluster) {
			fmt.Println("Check has", c.Digest())
			if rapid.IntRange(0, 3).Draw(t, "n") == 3 {
				t.SkipNow()
			}
		}, firstSeeds(5))
	})

	for _, args := range [][]string{
		{"-rapid.checks=2"},
		{"-rapid.checks=2", "SCHISM_RUNS=9"},
		{"-rapid.checks=1", "SCHISM_SEEDS=101-108", "SCHISM_SHARD=2/2"},
	} {
		output := c.passes(append(args, "-test.v")...)
		ofRun := regexp.MustCompile(`Run (has .*)`).FindAllStringSubmatch(output, -1)
		ofCheck := regexp.MustCompile(`Check (has .*)`).FindAllStringSubmatch(output, -1)
		if len(ofRun) < 4 || !slices.EqualFunc(ofRun, ofCheck, func(a, b []string) bool { return a[1] == b[1] }) {
			t.Errorf("%q: Run and Check have other runs:\n%s", args, output)
		}
		reject(t, output, `\[rapid\] OK`)
	}
}

func TestVariablesThatAreNotObeyedInFullGiveANotice(t *testing.T) {
	c := newChild(t, func() { steps.Check(t, store, func(*rapid.T, *steps.Cluster) {}) })
	output := c.passes("SCHISM_RUNS=1000", "SCHISM_TIME=1ns", "SCHISM_COVERPROFILE=cover.out", "-test.v")
	expect(t, output, "the time limit has ended the search after 1 valid run", "SCHISM_COVERPROFILE covers only hunts")
}

func TestFailureOfCheckKeepsItsNamedSeed(t *testing.T) {
	c := newChild(t, func() {
		steps.Check(t, raft.WithServers(3), func(t *rapid.T, c *steps.Cluster) {
			n := rapid.IntRange(10, 1000).Draw(t, "n")
			fmt.Println("elected at", c.Now())
			switch {
			case c.Now().String() != os.Getenv("FAILS_AT"):
			case os.Getenv("EXITS") != "":
				c.OnMessage(func(_, _ sim.NodeID, _ sim.Message) { os.Exit(1) })
				c.Sleep(time.Second)
			default:
				t.Fatalf("the number is %d", n)
			}
		}, firstSeeds(9))
	})
	failsAt := "FAILS_AT=" + strings.Fields(c.passes("SCHISM_SEED=7", "-rapid.checks=1"))[2]

	output := c.fails(failsAt, "-rapid.checks=4") // the seed 7 is in the second round
	expect(t, output, "the number is 10\n", "specify SCHISM_SEED=7 and -run=", "repeat   SCHISM_SEED=7 go test")
	expect(t, c.fails(append(c.repeatArguments(output), failsAt)...), "after 0 tests: the number is 10\n")
	expect(t, c.fails(failsAt, "EXITS=1"), `with seed 7 and -rapid.seed=\d+`, `SCHISM_SEED=7 go test .* -rapid.seed=`)
}

func TestCommandOfCheckRepeatsItsFailure(t *testing.T) {
	for i, args := range [][]string{
		nil,
		{"SCHISM_SEEDS=5000-5200"},
		{"SCHISM_SEED=117"},
		{"SCHISM_RUNS=50", "SCHISM_SHARD=3/4"},
		{"SCHISM_SHARD=2/4", "RAPID_STEPS=300"},
		{"-test.short", "-rapid.nofailfile"},
	} {
		t.Run(fmt.Sprint(i), func(t *testing.T) {
			c := newChild(t, func() {
				steps.Check(t, raft.WithServers(3), func(t *rapid.T, c *steps.Cluster) {
					actions := 0
					t.Repeat(map[string]func(*rapid.T){"count": func(*rapid.T) { actions++ }})
					if actions > 0 {
						t.Fatalf("elected at %d, with %d actions", c.Now(), actions)
					}
				})
			})
			const asDrawn = "-rapid.shrinktime=0"
			output := c.fails(append(args, asDrawn)...)
			again := append(c.repeatArguments(output), asDrawn)
			expect(t, c.fails(again...), electionIn(t, output))

			elsewhere := child{t, t.TempDir()} // it lacks rapid's file
			expect(t, elsewhere.fails(again...), electionIn(t, output))
		})
	}
}

func TestDiscardedRunHidesNoViolation(t *testing.T) {
	for _, tt := range []struct {
		name string
		end  func(outer *testing.T, t *rapid.T, c *steps.Cluster)
	}{
		{"skip", func(_ *testing.T, t *rapid.T, _ *steps.Cluster) { t.SkipNow() }},
		{"filter", func(_ *testing.T, t *rapid.T, _ *steps.Cluster) {
			rapid.Int().Filter(func(int) bool { return false }).Draw(t, "no value")
		}},
		{"cleanup", func(_ *testing.T, t *rapid.T, _ *steps.Cluster) { t.Cleanup(t.SkipNow) }},
		{"outer", func(outer *testing.T, _ *rapid.T, _ *steps.Cluster) { outer.SkipNow() }},
		{"limit", func(_ *testing.T, _ *rapid.T, c *steps.Cluster) { c.Sleep(time.Hour) }},
	} {
		t.Run(tt.name, func(outer *testing.T) {
			output, _ := failing(outer, func() {
				runs := 0
				steps.Check(outer, store, func(t *rapid.T, c *steps.Cluster) {
					runs++
					if runs == 2 {
						loseWrite(outer, c)
						tt.end(outer, t, c)
					}
				}, unshrunk)
			})
			expect(outer, output, "VIOLATION linearizability")
		})
	}
}

func TestEachFailureOfCheckIsRepeated(t *testing.T) {
	for _, tt := range []struct {
		name string
		fail func(t *rapid.T, c *steps.Cluster)
		want string
	}{
		{"panic", func(*rapid.T, *steps.Cluster) { panic("the reason") }, "the reason"},
		{"cleanup", func(t *rapid.T, _ *steps.Cluster) { t.Cleanup(func() { t.Error("the reason") }) }, "the reason"},
		{"panic_in_cleanup", func(t *rapid.T, _ *steps.Cluster) {
			t.Cleanup(func() { panic("the reason") })
		}, "the reason"},
		{"skip", func(t *rapid.T, _ *steps.Cluster) {
			t.Error("the reason")
			t.SkipNow()
		}, "the reason"},
		{"limit_in_cleanup", func(t *rapid.T, c *steps.Cluster) {
			t.Cleanup(func() { c.Sleep(time.Hour) })
			panic("the reason")
		}, "the reason"},
		{"no_verdict", func(_ *rapid.T, c *steps.Cluster) { c.Fault("crash n1 forever") }, "has no verdict"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			c := newChild(t, func() {
				steps.Check(t, store, func(t *rapid.T, c *steps.Cluster) {
					if rapid.IntRange(0, 3).Draw(t, "n") == 3 {
						tt.fail(t, c)
					}
				})
			})
			output := c.fails()
			expect(t, output, tt.want, "draw n: 3", "the timeline of memory/calm in Test[^ ]*:")
			reject(t, output, "flaky")
			expect(t, c.fails(c.repeatArguments(output)...), "after 0 tests", tt.want)
		})
	}
}

func TestCaseOfTheSecondCheckIsReplayed(t *testing.T) {
	c := newChild(t, func() {
		steps.Check(t, registerOf(false, new(int)), func(*rapid.T, *steps.Cluster) {})
		steps.Check(t, store, func(_ *rapid.T, c *steps.Cluster) { loseWrite(t, c) }, unshrunk)
	})
	variable := regexp.MustCompile(`SCHISM_CASE=\S+`).FindString(c.fails("-rapid.checks=1"))
	expect(t, c.fails(variable), "fails as saved: linearizability")
}

func TestLimitOfVirtualTimeEndsAWalk(t *testing.T) {
	c := newChild(t, func() {
		runs := 0
		steps.Check(t, store, func(t *rapid.T, c *steps.Cluster) {
			runs++
			if runs == 1 {
				c.Sleep(time.Hour)
				t.Fatal("the walk continues")
			}
		})
	})
	expect(t, c.passes("-rapid.checks=3", "-test.v"), "has ended the steps of 1 of 3 valid runs")
	expect(t, c.fails("-rapid.checks=1"), "no run has reached the end of the test")
}

func TestCheckWithoutARunIsSkipped(t *testing.T) {
	c := newChild(t, func() {
		t.Run("check", func(t *testing.T) { steps.Check(t, store, func(*rapid.T, *steps.Cluster) {}) })
	})
	output := c.passes("-test.short", "-rapid.checks=4", "-test.v")
	expect(t, output, `SKIP: \w+/check`, "have left no run")
	reject(t, output, "0 valid runs")
}

func TestCheckEndsBeforeTheTimeout(t *testing.T) {
	c := newChild(t, func() {
		now := time.Now()
		rapidcheck.Clock = func() time.Time { return now }
		runs := 0
		defer func() { fmt.Println("there were", runs, "runs") }()
		steps.Check(t, store, func(t *rapid.T, c *steps.Cluster) {
			now = now.Add(time.Minute)
			runs++
			numbers := rapid.SliceOfN(rapid.Int(), 20, 20).Draw(t, "numbers")
			if os.Getenv("FAILS") != "" && numbers[0] != numbers[19] {
				t.Fatal("the numbers differ")
			}
		})
	})
	output := c.passes("-test.timeout=1h", "-rapid.checks=200000000", "-test.v")
	expect(t, output, "the timeout of go test has ended the search after 57 valid runs")
	reject(t, output, `\[rapid\]`)
	if files, _ := filepath.Glob(filepath.Join(c.dir, "*")); files != nil {
		t.Errorf("the search has left the files %q", files)
	}

	output = c.fails("-test.timeout=1h", "FAILS=1") // the shrinking would take hundreds of runs
	expect(t, output, `failed after \d+ tests: the numbers differ`, "draw numbers", "repeat   ", `were [23]\d runs`)
}

// Rapid looks for the methods Output and Context, which its own interface for tests lacks.
func TestPropertyHasTheOutputOfItsTest(t *testing.T) {
	c := newChild(t, func() {
		steps.Check(t, scenarios.Must("raft/kv/calm"), func(t *rapid.T, _ *steps.Cluster) {
			_, _ = t.Output().Write([]byte("a note\n"))
		})
	})
	expect(t, c.passes("-test.v", "-rapid.v", "-rapid.checks=1"), "a note")
}
