//go:build expensive && linux

package steps_test

import (
	"bytes"
	"os"
	"testing"
	"time"

	"pgregory.net/rapid"

	"schism/checker/model"
	"schism/scenarios"
	"schism/scenarios/programs"
	"schism/scenarios/steps"
	"schism/sim"
)

func raftProgram() programs.Cluster {
	return programs.Cluster{Sizes: []int{5},
		Server: programs.Program{Package: "schism/scenarios/programs/examples/plainraft",
			Args: []string{"-name={name}", "-peers={peers}"},
			Log:  programs.Log{Leads: `leads term (\d+)`, Follows: `steps down`}},
		Clients: programs.HTTP{Port: 8080, Get: "GET /{key}", Put: "PUT /{key}?v={value}"}}
}

var journalProgram = programs.Cluster{Sizes: []int{1},
	Server: programs.Program{Package: "schism/scenarios/programs/examples/journal"},
	Clients: programs.HTTP{Port: 8080, Get: "GET /kv/{key}", Put: "PUT /kv/{key}/{value}",
		Requests: map[string]string{"delete": "DELETE /kv/{key}"}}}

func calmOf(t *testing.T, name string, c programs.Cluster) *scenarios.Scenario {
	y := c.System(t)
	y.TimeScale = 1
	return scenarios.Table(scenarios.Usual(name, y)).Must(name + "/calm")
}

func TestSameStepsOnAProgram(t *testing.T) {
	s := calmOf(t, "raft", raftProgram())
	for _, test := range portableTests {
		steps.Run(t, s, test, fewSeeds)
	}
	steps.Run(t, s, func(_ *testing.T, c *steps.Cluster) { // the second world is made while a task waits
		c.Go(func() { c.Put("x", "1") })
		c.Go(func() { c.Fault("provoke follower sigterm") })
		c.Sleep(time.Second)
	}, fewSeeds)

	r := record(t, s, func(_ testing.TB, c *steps.Cluster) { c.Delete("x") })
	expect(t, r.log, `"delete x": .*delete`)
	r = record(t, s, func(_ testing.TB, c *steps.Cluster) { c.Put("x", " pad ") })
	expect(t, r.log, `a read could not recognize the value " pad "`)
	r = record(t, s, func(_ testing.TB, c *steps.Cluster) {
		c.Must(c.At(sim.Server(c.Leader().Number()%5+1)).Put("x", "1"))
	})
	expect(t, r.log, `gives up "put x 1" after "503`)
}

func TestPatternThatNeverMatchesLeavesNoVerdict(t *testing.T) {
	for _, tt := range []struct{ name, applied, want string }{
		{"correct", `applied (\d+): (.*)`, "1 valid run"},
		{"misspelled", `aplied (\d+): (.*)`, "has no verdict: Log.Applied has matched no line in 1 run"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			cluster := raftProgram()
			cluster.Server.Log.Applied = tt.applied
			r := record(t, calmOf(t, "raft", cluster), func(_ testing.TB, c *steps.Cluster) { c.Must(c.Put("x", "1")) })
			expect(t, r.log, tt.want)
		})
	}
}

func TestProgramUnderTheFaultsOfItsScenario(t *testing.T) {
	s := calmOf(t, "journal", journalProgram).WithFaults("1s crash n1; 2s restart n1")
	r := record(t, s, func(t testing.TB, c *steps.Cluster) {
		c.Go(func() { writeUnderFaults(c) })()
		reply, err := steps.Call[model.Reply](c, "get x")
		c.Must(err)
		t.Log("x is", reply.Value)
	})
	expect(t, r.log, "x is last", "1 valid run .* with 1 of its faults")
}

func TestProgramShowsOnlyItsClaimToLead(t *testing.T) {
	s := calmOf(t, "raft", raftProgram())
	steps.Run(t, s, func(t *testing.T, c *steps.Cluster) {
		old := c.Leader()
		pieces := 0
		c.OnMessage(func(from, _ sim.NodeID, _ sim.Message) {
			if from == old {
				pieces++
			}
		})
		c.Until(func() bool { return pieces >= 10 })

		c.Fault("isolate leader")
		c.Until(func() bool { return c.Leader() != old })
		if !c.Leads(old) || !c.Leads(c.Leader()) {
			t.Error("the old and the new leader should both claim to lead")
		}
		c.Fault("heal")
		c.Until(func() bool { return !c.Leads(old) })
	}, fewSeeds)

	r := record(t, s, func(_ testing.TB, c *steps.Cluster) { c.State(c.Leader()) })
	expect(t, r.log, "shows no log.*use Leads")
}

func TestClientFindsALeaderThatNoLogShows(t *testing.T) {
	cluster := raftProgram()
	cluster.Server.Log = programs.Log{}
	steps.Run(t, calmOf(t, "raft", cluster), overlapping, fewSeeds)
}

func TestWalksOnProgramsRaiseNoAlarm(t *testing.T) {
	checkWalks(t, calmOf(t, "raft", raftProgram()), programWalks, walk)
	checkWalks(t, calmOf(t, "journal", journalProgram), programWalks, func(t *rapid.T, c *steps.Cluster) {
		word := rapid.SampledFrom([]string{"red", "green", "blue"})
		fault := rapid.SampledFrom([]string{"crash n1", "crash n1 losing 100%", "provoke n1 sigterm",
			"disk n1 sync-error 50%"})
		t.Repeat(map[string]func(*rapid.T){
			"put":     func(t *rapid.T) { c.Put(word.Draw(t, "key"), word.Draw(t, "value")) },
			"get":     func(t *rapid.T) { c.Get(word.Draw(t, "key")) },
			"delete":  func(t *rapid.T) { c.Go(func() { c.Delete("red") }) },
			"fault":   func(t *rapid.T) { c.Fault("%s", fault.Draw(t, "fault")) },
			"recover": func(t *rapid.T) { c.Fault("recover") },
			"sleep":   func(t *rapid.T) { c.Sleep(time.Second) },
		})
	})
}

func TestWalkFindsTheBugOfTheClusterTutorial(t *testing.T) {
	output, _ := failing(t, func() {
		example := os.DirFS(os.Getenv("STEPS_CHILD") + "/../programs/examples/plainraft")
		if err := os.CopyFS("server", example); err != nil {
			t.Fatal(err)
		}
		source, _ := os.ReadFile("server/replication.go")
		source = bytes.Replace(source, []byte(">= r.majority()"), []byte(">= 2"), 1)
		os.WriteFile("server/replication.go", source, 0o666)
		os.WriteFile("server/go.mod", []byte("module cluster\n\ngo 1.27\n"), 0o666)

		cluster := raftProgram()
		cluster.Server.Dir = "server"
		cluster.Server.Package = "."
		s := calmOf(t, "raft", cluster)
		t.Run("walk", func(t *testing.T) { steps.Check(t, s, walk, scenarios.WithShrinking(10)) })
		t.Run("replay", func(t *testing.T) { scenarios.Table{s}.Replay(t, ".") })
	})
	expect(t, output, "VIOLATION linearizability", "fails as saved")
}

func TestEveryFaultIsAStepOfAProgram(t *testing.T) {
	checkEveryFault(t, calmOf(t, "raft", raftProgram()), "provoke leader sigterm", "stall goroutine n1 draw 3 for 1s")
}

func TestWaitsOfAProgramHoldWithOtherSeeds(t *testing.T) {
	checkWaitsWithOtherSeeds(t, calmOf(t, "raft", raftProgram()).WithFaults("1s crash leader for 2s"))
}
