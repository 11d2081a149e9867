//go:build expensive && linux

package steps_test

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/scenarios"
	"schism/scenarios/internal/systemtest/contract"
	"schism/scenarios/programs"
	"schism/scenarios/steps"
	"schism/sim"
)

// habits gives plainraft two flags, with which it stays correct.
const habits = `package main

import (
	"flag"
	"fmt"
	"net/http"
)

var (
	redirects = flag.Bool("redirect", false, "a follower sends its clients to the next of three servers")
	timeout   = flag.Duration("timeout", electionTimeout, "the shortest election timeout")
)

func (r *Raft) refuse(w http.ResponseWriter, request *http.Request) {
	if !*redirects {
		http.Error(w, "not the leader", http.StatusServiceUnavailable)
		return
	}
	next := (r.name[1]-'0')%3 + 1
	http.Redirect(w, request, fmt.Sprintf("http://n%d:8080%s", next, request.RequestURI), 307)
}
`

// raftWithHabits returns the directory of that copy of plainraft.
func raftWithHabits(t *testing.T) string {
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("../programs/examples/plainraft")); err != nil {
		t.Fatal(err)
	}
	for _, edit := range []struct{ file, old, new string }{
		{"go.mod", "", "module cluster\n\ngo 1.27\n"},
		{"habits.go", "", habits},
		{"store.go", `http.Error(w, "not the leader", http.StatusServiceUnavailable)`, "r.refuse(w, request)"},
		{"raft.go", "electionTimeout + rand.N(electionTimeout)", "*timeout + rand.N(*timeout)"},
	} {
		file := filepath.Join(dir, edit.file)
		source, _ := os.ReadFile(file) // the first two are new
		if !strings.Contains(string(source), edit.old) {
			t.Fatalf("%s lacks %q", edit.file, edit.old)
		}
		edited := strings.Replace(string(source), edit.old, edit.new, 1)
		if err := os.WriteFile(file, []byte(edited), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// threeOf returns a cluster of three servers from that directory.
func threeOf(dir string, log programs.Log, flags ...string) programs.Cluster {
	cluster := raftProgram()
	log.Marks = map[string]string{contract.MarkLeads: "leads term", contract.MarkFollows: "steps down"}
	cluster.Sizes = []int{3}
	cluster.Server = programs.Program{Dir: dir, Package: ".", Log: log, Args: append(flags, cluster.Server.Args...)}
	return cluster
}

func TestContractOnPrograms(t *testing.T) {
	const refusal = `replied "503 not the leader"`
	dir := raftWithHabits(t)
	patterns := raftProgram().Server.Log
	onlyLeads := programs.Log{Leads: patterns.Leads}
	for _, tt := range []struct {
		name    string
		cluster programs.Cluster
		seeds   uint64
		reply   string
		refuses map[string]string
	}{
		{"patterns", threeOf(dir, patterns), 1, refusal, nil},
		{"only-leads", threeOf(dir, onlyLeads), 1, refusal, map[string]string{"Leads": "down; set Log.Follows"}},
		{"no-patterns", threeOf(dir, programs.Log{}), 2, refusal,
			map[string]string{"Leader": needsLeader, "Leads": needsLeader}},
		{"redirects", threeOf(dir, patterns, "-redirect"), 1, `replied "307 Temporary Redirect \(to n\d\)"`, nil},
	} {
		t.Run(tt.name, func(t *testing.T) {
			refuses := simpleStoreRefuses()
			maps.Copy(refuses, tt.refuses)
			contract.Test(t, contract.Column{Scenario: calmOf(t, tt.name, tt.cluster), Seeds: tt.seeds, Reply: tt.reply,
				Refuses: refuses})
		})
	}

	t.Run("slow elections", func(t *testing.T) {
		y := threeOf(dir, patterns, "-timeout=5s").System(t)
		c := steps.Start(t, scenarios.Table(scenarios.Usual("slow", y)).Must("slow/calm"))
		if !slices.ContainsFunc(c.Servers(), c.Leads) {
			t.Error("the steps have begun before the first election")
		}
	})

	t.Run("second failover", func(t *testing.T) {
		s := calmOf(t, "failovers", threeOf(dir, onlyLeads))
		for _, tt := range []struct{ first, second, want string }{
			{"isolate leader for 3s", "crash leader", "1 valid run"},
			{"isolate leader for 3s", "isolate leader", "1 valid run"},
			{"isolate leader", "crash leader", "down; set Log.Follows"},
		} {
			r := record(t, s, func(_ testing.TB, c *steps.Cluster) {
				old := c.Leader()
				c.Fault("%s", tt.first)
				c.Sleep(6 * time.Second)
				c.Fault("%s", tt.second)
				c.Leads(old)
			})
			expect(t, r.log, tt.want)
			reject(t, r.log, "no longer leads")
		}
	})

	t.Run("reports", func(t *testing.T) {
		s := calmOf(t, "reports", threeOf(dir, onlyLeads))
		r := record(t, s, func(_ testing.TB, c *steps.Cluster) {
			old := c.Leader()
			c.Fault("isolate leader for 3s")
			c.Sleep(5 * time.Second)
			c.Until(func() bool { return !c.Leads(old) })
		})
		expect(t, r.log, "notice: Leads has assumed .*Log.Follows", "1 valid run")

		r = record(t, s, func(_ testing.TB, c *steps.Cluster) {
			_, err := c.At(sim.Server(c.Leader().Number()%3 + 1)).Get("x")
			c.Must(err)
		})
		expect(t, r.log, `gives up "get x" after "503 not the leader"`, `logs     .*-steps\.logs`)
	})
}
