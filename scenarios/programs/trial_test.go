//go:build expensive && linux

package programs_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/nemesis"
	"schism/scenarios"
	"schism/scenarios/programs"
	"schism/scenarios/services"
	"schism/sim"
)

// registers returns three servers with clients that fit them, after a change.
func registers(change func(*programs.Cluster, *programs.HTTP)) programs.Cluster {
	h := programs.HTTP{Port: 8080, Get: requests["kv"]["read"], Put: requests["kv"]["write"], Refused: []int{500}}
	c := objects("kv", nil)
	c.Sizes = nil
	change(&c, &h)
	c.Clients = h
	return c
}

func withArgs(args ...string) func(*programs.Cluster, *programs.HTTP) {
	return func(c *programs.Cluster, _ *programs.HTTP) { c.Server.Args = args }
}

// strict returns c with clients that learn no replies, and so need the patterns that a trial run suggests.
func strict(c programs.Cluster) programs.Cluster {
	settings := map[string][]string{"client.replies": {"strict"}}
	maps.Copy(settings, c.Settings)
	c.Settings = settings
	return c
}

func try(t *testing.T, c programs.Cluster) (warnings string, err error) {
	s := usual(t, c, "swarm")
	all, err := s.System.Trial(s)
	return strings.Join(all, "\n"), err
}

func TestTrialNamesTheFieldToSet(t *testing.T) {
	type cluster = programs.Cluster
	type http = programs.HTTP
	for want, change := range map[string]func(*cluster, *http){
		"log line: flag provided but not defined: -id": withArgs("-id"),
		"Port: 8081,":                withArgs("-listen", ":8081"),
		`"{ip}:8080"`:                withArgs("-listen", "localhost:8080"),
		"to an HTTPS server":         withArgs("-cert", "{tls-cert}", "-key", "{tls-key}"),
		`Put: "PUT /{key} {value}",`: func(_ *cluster, h *http) { h.Put = "PUT /{key} {value}" },
		`Get: "POST /r/{key}",`:      func(_ *cluster, h *http) { h.Get = "POST /r/{key}" },
		"Refused: `^500 not the leader`": func(c *cluster, h *http) {
			*c = strict(*c)
			h.Refused = nil
		},
		`key={key} -> result.value",`: func(_ *cluster, h *http) { h.Get = "POST /read key={key}" },
		"Refused: `^200 not the leader`": func(c *cluster, h *http) {
			*c = strict(*c)
			h.Put = "POST /write?quiet key={key}&value={value}"
		},
		`value={value} -> /^\{"ok":true,`: func(c *cluster, h *http) {
			*c = strict(*c)
			h.Put = "POST /write?quiet key={key}&value={value}"
		},
		"want a value at the path done": func(_ *cluster, h *http) { h.Put += " -> done" },
		"Port: 8080,": func(_ *cluster, h *http) {
			y := scenarios.KV(3)
			parse := y.Parse
			y.Parse = func(text string) (scenarios.KVOp, error) { return parse(strings.Replace(text, "0707", " ", 1)) }
			h.Port = 80
			h.Service = &y
		},
		"Absent: `^500 no such key:`": func(c *cluster, h *http) {
			*c = strict(*c)
			h.Get = "POST /read?strict key={key} -> result.value"
			h.Refused = nil
			h.Replies.Refused = "not the leader"
		},
		"n1 on one side and n2 n3 on the other": func(c *cluster, _ *http) {
			c.Server.Args = []string{"-needs-join", "{others:-join}"}
		},
		"set Cluster.MayNotReplicate": func(c *cluster, _ *http) {
			c.Server.Args = []string{"-needs-join"}
		},
		"n2 n3 on the other share no": func(c *cluster, _ *http) {
			c.Server.Args = []string{"-needs-join", "-hoards"}
		},
		"name=n2 -> /^OK/ has not succeeded": func(c *cluster, _ *http) {
			c.Formation = &programs.Formation{Join: "POST :7000/join name={name} -> /^OK/", Within: 5 * time.Second}
		},
		"Each server is a host of its own": func(c *cluster, _ *http) {
			c.Server.Args = []string{"-listen", "127.0.0.1:8080"}
			c.Formation = &programs.Formation{Join: "POST /join", Within: 5 * time.Second}
		},
		"They listen on localhost, port 7000": func(c *cluster, _ *http) {
			c.Server.Args = []string{"-peers=localhost:7000"}
		},
		"Not all servers have exchanged data": func(c *cluster, h *http) {
			c.Server.Args = []string{"-peers=localhost:7000"}
			h.Replies.Unknown = `^2`
		},
		"POST :7000/joins has not succeeded (n1: 404": func(c *cluster, _ *http) {
			c.Formation = &programs.Formation{Join: "POST :7000/joins", Within: 5 * time.Second}
		},
	} {
		if _, err := try(t, registers(change)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("want %s in: %v", want, err)
		} else {
			t.Log(err)
		}
	}
}

func TestTrialShowsTheEndOfALongLineAndNamesUnresolvedHosts(t *testing.T) {
	_, err := try(t, registers(withArgs("-database", "db.svc")))
	contains(t, fmt.Sprint(err), `request=(read|write) context=c+ \.\.\. c+ error="lookup db.svc`,
		`db.svc \(no such host\)`, `There is no DNS`)
	if strings.Contains(fmt.Sprint(err), "Formation") {
		t.Errorf("the advice is for another cause: %v", err)
	}
}

// At the level convergent, replicas that all seem to be empty agree, so a hunt would pass.
func TestReadsThatReadNothingAreAnError(t *testing.T) {
	for _, tt := range []struct{ model, read, want string }{
		{"set", "POST /read -> values", `"read": "POST /read -> result.values.*",`},
		{"set", "POST /read/all", "No read has returned a value"},
		{"counter", "POST /read -> value", "No read has returned a value"},
		{"counter", requests["counter"]["read"], ""},
	} {
		h := objectsHTTP(services.Workload{Model: tt.model, Level: "convergent", PerClient: []int{10}})
		h.Requests = maps.Clone(h.Requests)
		h.Requests["read"] = tt.read
		_, err := try(t, objects(tt.model, h, "-local-reads"))
		if (err == nil) != (tt.want == "") || !strings.Contains(fmt.Sprint(err), tt.want) {
			t.Errorf("%s %s: want %q in: %v", tt.model, tt.read, tt.want, err)
		}
	}
}

func TestTrialTriesFinalReadsOfWorkloadWithoutReads(t *testing.T) {
	for _, tt := range []struct{ model, update, read, request, want string }{
		{"counter", "add", "read", "GET /none/at/all", "No read has returned a value"},
		{"counter", "add", "read", requests["counter"]["read"], ""},
		{"queue", "enqueue", "dequeue", "GET /dequeue", "No dequeue has succeeded"},
		{"queue", "enqueue", "dequeue", requests["queue"]["dequeue"], ""},
	} {
		h := objectsHTTP(services.Workload{Model: tt.model, Operations: []string{tt.update}, PerClient: []int{5}})
		h.Requests = maps.Clone(h.Requests)
		h.Requests[tt.read] = tt.request
		warnings, err := try(t, objects(tt.model, h))
		if (err == nil) != (tt.want == "") || !strings.Contains(fmt.Sprint(err), tt.want) || warnings != "" {
			t.Errorf("%s %s: want %q in: %v %s", tt.model, tt.request, tt.want, err, warnings)
		}
	}
}

func TestTrialNamesTheReplyForAnEmptyQueue(t *testing.T) {
	h := objectsHTTP(services.Workload{Model: "queue", PerClient: []int{10}})
	h.Requests = maps.Clone(h.Requests)
	h.Requests["dequeue"] = "POST /dequeue?brief -> result.value"
	const absent = `^200 \{"empty":true\}`
	if warnings, err := try(t, strict(objects("queue", h))); !strings.Contains(fmt.Sprint(warnings, err), absent) {
		t.Errorf("want %s in: %s %v", absent, warnings, err)
	}
	h.Replies.Absent = absent
	if warnings, err := try(t, strict(objects("queue", h))); err != nil || warnings != "" {
		t.Error(warnings, err)
	}
}

func TestAdviceForAmbiguousAbsenceWorks(t *testing.T) {
	c := registers(func(_ *programs.Cluster, h *programs.HTTP) {
		h.Get = "POST /read?terse key={key} -> result.value"
		h.Refused = nil
		h.Replies.Refused = "not the leader"
	})
	c = strict(c)
	setup := []string{"POST /write key=x&value=", "POST /write key=y&value=", "POST /write key=z&value="}
	if _, err := try(t, c); err == nil || !strings.Contains(err.Error(), strings.Join(setup, `", "`)) {
		t.Fatal(err)
	}
	c.Formation = &programs.Formation{Setup: setup}
	if warnings, err := try(t, c); err != nil || warnings != "" {
		t.Fatal(warnings, err)
	}
	if r := usual(t, c, "crash-storm").Run(1, scenarios.Options{}); r.Verdict != checker.Valid {
		t.Error(r.Violations, r.Reasons())
	}
}

func TestTrialWarns(t *testing.T) {
	for want, args := range map[string][]string{
		`Level: "local-reads"`: {"-local-reads"},
		"":                     nil,
	} {
		warnings, err := try(t, registers(withArgs(args...)))
		if err != nil || !strings.Contains(warnings, want) || want == "" && warnings != "" {
			t.Errorf("%v: want %q in %q; %v", args, want, warnings, err)
		}
	}
	warnings, _ := try(t, registers(func(_ *programs.Cluster, h *programs.HTTP) { h.Replies.Absent = "^500" }))
	if !strings.Contains(warnings, "and not in Replies.Absent") {
		t.Errorf("refusals that count as absent values: %q", warnings)
	}
}

func TestServersMustReplicateUnlessTheyHaveAnExcuse(t *testing.T) {
	dependencies := []programs.Dependency{programs.KubernetesDependency()}
	for _, tt := range []struct {
		name   string
		change func(*programs.Cluster)
		fails  bool
	}{
		{"by default", func(*programs.Cluster) {}, true},
		{"opted out", func(c *programs.Cluster) { c.MayNotReplicate = true }, false},
		{"with a dependency", func(c *programs.Cluster) { c.Dependencies = dependencies }, false},
		{"opted in with a dependency", func(c *programs.Cluster) {
			c.Dependencies = dependencies
			c.AllReplicate = true
		}, true},
	} {
		t.Run(tt.name, func(t *testing.T) {
			c := registers(withArgs("-needs-join"))
			tt.change(&c)
			warnings, err := try(t, c)
			if tt.fails {
				contains(t, err, "Not all servers take part")
			} else if err != nil || warnings != "" {
				t.Error(warnings, err)
			}
		})
	}
}

// joining returns a cluster whose followers answer reads, but have nothing until they join.
func joining(f *programs.Formation, args ...string) programs.Cluster {
	c := objects("set", objectsHTTP(services.Workload{Model: "set", Level: "eventual", PerClient: []int{10}}),
		append(args, "-local-reads", "-needs-join")...)
	c.Sizes = nil
	c.Formation = f
	return c
}

func TestClustersForm(t *testing.T) {
	hasty := strict(joining(nil, "{others:-join}")) // other clients would ask what an empty reply means
	if r := usual(t, hasty, "calm").Run(1, scenarios.Options{}); r.ID() != "level:eventual" {
		t.Errorf("servers that ask too early to join: %s", r.ID())
	}
	for name, c := range map[string]programs.Cluster{
		"in order": joining(&programs.Formation{InOrder: true}, "{others:{new:-join}}"),
		"by log": joining(&programs.Formation{InOrder: true, ReadyLog: "{first:accepts members}{others:join: true}"},
			"{others:-join}"),
		"by request": joining(&programs.Formation{Join: "POST :7000/join name={name}", Ready: "POST /read"}),
		"by setup": joining(&programs.Formation{
			Setup: []string{"POST :7000/join name=n2", "POST :7000/join name=n3"}}),
	} {
		if warnings, err := try(t, c); err != nil || warnings != "" {
			t.Errorf("%s: %s %v", name, warnings, err)
		}
		r := usual(t, c, "dense").Run(1, scenarios.Options{Story: true})
		if begin := sim.Time(30 * time.Second); r.Verdict != checker.Valid || len(r.Applied) == 0 ||
			r.Applied[0].At < begin || r.History[0].Call < begin {
			t.Errorf("%s: %s", name, r.Story())
		}
	}
}

// A server that has just joined may still lead a cluster of its own, and would accept the next member.
func TestEachJoinGoesToTheFirstServerFirst(t *testing.T) {
	c := joining(&programs.Formation{Join: "POST :7000/join name={name}"})
	c.Server.Args = append(c.Server.Args, "-welcomes")
	if story := usual(t, c, "calm").Run(1, scenarios.Options{Story: true}).Story(); !strings.Contains(story,
		"name=n3 at n1: done") {
		t.Error(story)
	}
}

func TestFaultsDuringTheStart(t *testing.T) {
	s := usual(t, joining(&programs.Formation{Join: "POST :7000/join name={name}"}), "startup")
	if r := s.Run(1, scenarios.Options{Story: true}); r.Verdict != checker.Valid ||
		r.Applied[0].At > sim.Time(5*time.Second) {
		t.Error(r.Story())
	}
	c := scenarios.DrawCase(s, 1, sim.NewSeeded(1))
	c.Scenario = usual(t, joining(&programs.Formation{}), "calm")
	if _, err := c.Run(scenarios.Options{}); err == nil || !strings.Contains(err.Error(), "while the cluster forms") {
		t.Errorf("a fault before the cluster has formed: %v", err)
	}
}

func scripted(t *testing.T, c programs.Cluster, faults string) *scenarios.Scenario {
	schedule, err := nemesis.ParseSchedule(faults)
	if err != nil {
		t.Fatal(err)
	}
	return scenarios.Hosting(scenarios.Scenario{Name: "script", Servers: 3, Clients: 4, Plan: nemesis.Script(schedule),
		HealAt: 10 * time.Second}, c.System(t))
}

func TestServerThatStaysUpAfterADiskErrorIsRestarted(t *testing.T) {
	c := objects("log", objectsHTTP(services.Workload{Model: "log"}), "-stays")
	r := scripted(t, c, "3s disk n1 write-error 100%\n6s recover").Run(1, scenarios.Options{Story: true})
	if story := r.Story(); r.Verdict != checker.Valid || !strings.Contains(story, "the store is closed") {
		t.Error(story)
	}
}

func TestErrorOfADeposedLeaderIsNoRefusal(t *testing.T) {
	const reply = "^500 not the leader"
	for replies, want := range map[programs.Replies]checker.Verdict{
		{Refused: reply}: checker.Invalid, {RefusedByFollower: reply}: checker.Valid,
	} {
		h := objectsHTTP(services.Workload{Model: "log", PerClient: []int{10}})
		h.Replies = replies
		c := objects("log", h, "-wavers")
		c.Server.Log = programs.Log{Leads: "leads", Follows: "follows"}
		if r := scripted(t, c, "").Run(1, scenarios.Options{}); r.Verdict != want {
			t.Errorf("%+v: %v %s %s", replies, r.Verdict, r.ID(), r.Reasons())
		}
	}
}

// A server can announce an election late, after the leader of a later term has announced its own.
func TestLeaderWithoutATermNeedNotBeTheLatest(t *testing.T) {
	c := objects("log", objectsHTTP(services.Workload{Model: "log", PerClient: []int{5}}), "-usurps")
	c.Server.Log = programs.Log{Leads: "leads", Follows: "follows"}
	if r := scripted(t, c, "").Run(1, scenarios.Options{}); r.Verdict != checker.Valid {
		t.Error(r.Violations)
	}
}

func TestFaultsAtAnUnknownLeaderInferOrDrawAServer(t *testing.T) {
	s := scripted(t, registers(withArgs()), "3s crash leader\n4s recover")
	for _, inferred := range []string{"true", "false"} {
		crashed := map[string]bool{}
		for seed := range uint64(4) {
			c := scenarios.DrawCase(s, seed, sim.NewSeeded(seed))
			i := slices.IndexFunc(c.Settings, func(s scenarios.Setting) bool { return s.Name == "leader.inferred" })
			c.Settings[i].Value = inferred
			r, err := c.Run(scenarios.Options{Story: true, Attachments: true})
			if err != nil {
				t.Fatal(err)
			}
			for _, id := range []string{"n1", "n2", "n3"} {
				if r.Attachments[id+"-2.steps"] != nil {
					crashed[id] = true
				}
			}
			contains(t, r.ChecksOff, "set Log.Leads and Log.Follows")
			if !strings.Contains(r.Story(), "an inferred or drawn server") || len(r.Notices) != 1 {
				t.Fatal(r.Notices, r.Story())
			}
		}
		if isLeader := len(crashed) == 1 && crashed["n1"]; isLeader != (inferred == "true") {
			t.Errorf("with leader.inferred %s, %v have crashed; n1 leads", inferred, crashed)
		}
	}
}

func TestTrialBeginsWithTheRefusedConnections(t *testing.T) {
	_, err := try(t, editedPlainRaft(t, "main.go", `host + ":7000"`, `host + ":7001"`))
	contains(t, fmt.Sprint(err), `\A.*\n\nThese connections .*\n +n1: .*:7001 \(connection refused\)`,
		`No update has succeeded`)
	if text := fmt.Sprint(err); strings.Contains(text, "waited") || strings.Contains(text, "System.Bounds") {
		t.Error(err)
	}
}

func TestTrialProposesAPathThatWorks(t *testing.T) {
	c := registers(func(_ *programs.Cluster, h *programs.HTTP) { h.Get = "POST /read key={key} -> result" })
	_, err := try(t, c)
	contains(t, fmt.Sprint(err), `The value is at the path result.value, so set:\n +Get: "`+requests["kv"]["read"]+`",`)
}
