package programs

import (
	"fmt"
	"strings"
	"testing"

	"schism/scenarios/harness"
	"schism/sim"
)

func TestBadClustersAreRefusedBeforeTheBuild(t *testing.T) {
	byFollower := Replies{RefusedByFollower: "x"}
	for want, spoil := range map[string]func(*Cluster){
		"Server: want a main":     func(c *Cluster) { c.Server.Package = "" },
		"placeholder {host}":      func(c *Cluster) { c.Server.Args = []string{"{peers:{host}}"} },
		"no closing brace":        func(c *Cluster) { c.Server.Args = []string{"{peers:{ip}"} },
		"NAME=value in Env[0]":    func(c *Cluster) { c.Server.Env = []string{"DEBUG"} },
		"/a in Files is both":     func(c *Cluster) { c.Server.Files = map[string]string{"a": "", "a/b/c": ""} },
		"/ in Files is both":      func(c *Cluster) { c.Server.Files = map[string]string{".": ""} },
		"has 1 groups, want 2":    func(c *Cluster) { c.Server.Log.Applied = `(\d+)` },
		"Log.Show: error parsing": func(c *Cluster) { c.Server.Log.Show = "(" },
		"want Log.Applied with":   func(c *Cluster) { c.Server.Log.NoOp = `(\d+)` },
		"Leads with Log.Follows":  func(c *Cluster) { c.Server.Log.Follows = "x" },
		`Log.Marks["A b"]`:        func(c *Cluster) { c.Server.Log.Marks = map[string]string{"A b": "x"} },
		"Upgrade: want a main":    func(c *Cluster) { c.Upgrade = new(Program) },
		"at least 64 MiB":         func(c *Cluster) { c.Server.Limits.Memory = 512 },
		"want StopsWithin from":   func(c *Cluster) { c.Server.StopsWithin = -1 },
		"time.Second, not 30ns":   func(c *Cluster) { c.Server.StopsWithin = 30 },
		"or MayIgnoreSIGTERM, but": func(c *Cluster) {
			c.Server = Program{Package: ".", StopsWithin: 1e9, MayIgnoreSIGTERM: true}
		},
		"want LeaderOverlap of":   func(c *Cluster) { c.LeaderOverlap = -1 },
		"with LeaderOverlap":      func(c *Cluster) { c.LeaderOverlap = 1e9 },
		"want Sizes from 1":       func(c *Cluster) { c.Sizes = []int{3, 0} },
		"n1 to n3 in Nodes":       func(c *Cluster) { c.Nodes = map[string]Program{"n4": c.Server} },
		"of type time.Duration":   func(c *Cluster) { c.Settings = map[string][]string{"lag": {"5"}} },
		"not negative":            func(c *Cluster) { c.Settings = map[string][]string{"split": {"-1"}} },
		"want usual or fine":      func(c *Cluster) { c.Settings = map[string][]string{"go.points": {"all"}} },
		"from 2018 to 2036":       func(c *Cluster) { c.Settings = map[string][]string{"clock.date": {"2040-01-01"}} },
		"or a time of day":        func(c *Cluster) { c.Settings = map[string][]string{"clock.time": {"24:00"}} },
		"one or more values":      func(c *Cluster) { c.Settings = map[string][]string{"mode": nil} },
		`["ip"]: want a name`:     func(c *Cluster) { c.Settings = map[string][]string{"ip": {"x"}} },
		"want Clients":            func(c *Cluster) { c.Clients = nil },
		"HTTP.Port":               func(c *Cluster) { c.Clients = HTTP{} },
		"HTTP.Get":                func(c *Cluster) { c.Clients = HTTP{Port: 1, Get: "/{key}"} },
		"HTTP.Put":                func(c *Cluster) { c.Clients = HTTP{Port: 1, Get: "GET /{key}", Put: "PUT /"} },
		"with Replies.RefusedByF": func(c *Cluster) { c.Clients = Redis{Port: 1, Replies: byFollower} },
		"Formation.Join: error":   func(c *Cluster) { c.Formation = &Formation{Join: "GET :1/join -> /(/"} },
		"LocalRead: want a port":  func(c *Cluster) { c.LocalRead = "GET /hash" },
		"LocalRead: {key} needs":  func(c *Cluster) { c.LocalRead = "GET :80/{key}" },
		"LocalRead: error pars":   func(c *Cluster) { c.LocalRead = "GET :80/hash -> /(/" },
		`["A"]: want a name of`:   operating("A", OperatorRequest{Send: "x"}),
		"built-in provocation":    operating("sigterm", OperatorRequest{Send: "x"}),
		`["a"]: want Send`:        operating("a", OperatorRequest{}),
		`["a"]: want a port`:      operating("a", OperatorRequest{Send: "{others:POST /a}"}),
		`["a"]: unknown placeh`:   operating("a", OperatorRequest{Send: "{key}"}),
		`["a"]: error parsing`:    operating("a", OperatorRequest{Send: "x", Accept: "("}),
		"want Within from 0":      operating("a", OperatorRequest{Send: "x", Within: -1}),
		"Removes and Adds, not":   operating("a", OperatorRequest{Send: "x", Removes: true, Adds: true}),
		"a request with Removes":  operating("a", OperatorRequest{Send: "x", Adds: true}),
		`in Undoes, not "b"`:      operating("a", OperatorRequest{Send: "x", Undoes: "b"}),
		"either has Undoes or is": operating("a", OperatorRequest{Send: "x", Undoes: "a"}),
		"want no Removes or Adds": operating("a", OperatorRequest{Send: "x", Undoes: "b", Removes: true}),
		"at least three servers": func(c *Cluster) {
			c.Sizes = []int{2}
			operating("a", OperatorRequest{Send: "x", Removes: true})(c)
		},
		"LocalRead: want a req": func(c *Cluster) {
			c.Clients = HTTP{Port: 80, Get: "GET /{key}", Put: "PUT /{key} {value}"}
			c.LocalRead = "DIGEST"
		},
		"want learned replies with Replies.Errors": func(c *Cluster) {
			c.Clients = Redis{Port: 80, Replies: Replies{Errors: "+busy"}}
			c.Settings = map[string][]string{repliesSetting: {"strict"}}
		},
		"and Replies.Errors, not both": func(c *Cluster) {
			c.Clients = Redis{Port: 80, Replies: Replies{Successes: "+OK | +busy", Errors: "+busy"}}
		},
		"has the mark a-succeeded": func(c *Cluster) {
			c.Server.Log.Marks = map[string]string{"a-succeeded": "x"}
			operating("a", OperatorRequest{Send: "x"})(c)
		},
		"needs Op or Draw": func(c *Cluster) { c.Clients = Client(c.Server, harness.ServiceOf[int, int]{}) },
	} {
		c := Cluster{Server: Program{Package: "./server"}, Clients: Client(Program{Package: "./client"}, harness.KV(1))}
		spoil(&c)
		if _, err := c.Build(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

// operating returns a function that gives a cluster one request of an operator.
func operating(name string, r OperatorRequest) func(*Cluster) {
	return func(c *Cluster) { c.Operator = map[string]OperatorRequest{name: r} }
}

var templates = map[string]string{
	"{name} {number} {index} {ip} {size} {mode}": "n2 2 1 127.0.1.2 3 {fast}",
	"{servers}; {peers}":                         "n1,n2,n3; n1,n3",
	`[{peers:{"id": {number}}}] {name}`:          `[{"id": 1},{"id": 3}] n2`,
	"{{name}} {name} ${HOME} {} {a b}":           "{name} n2 ${HOME} {} {a b}",
}

func secondOfThree() scope {
	return scope{id: 2, servers: []sim.NodeID{1, 2, 3}, settings: map[string]string{"mode": "{fast}"},
		files: map[string]string{}}
}

func TestTemplates(t *testing.T) {
	for template, want := range templates {
		if got, err := secondOfThree().expand(template); got != want {
			t.Errorf("%s: got %s, %v; want %s", template, got, err, want)
		}
	}
}

func FuzzTemplates(f *testing.F) {
	for template := range templates {
		f.Add(template)
	}
	f.Fuzz(func(t *testing.T, template string) {
		template = template[:min(len(template), 80)] // nested lists grow exponentially
		got, err := secondOfThree().expand(template)
		if longer, _ := secondOfThree().expand(template + " {name}"); err == nil && longer != got+" n2" {
			t.Errorf("got %q, but %q with a suffix", got, longer)
		}
	})
}

func TestLeadsNeedsFollowsOnlyForChecksOfStepDowns(t *testing.T) {
	for _, tt := range []struct {
		change func(*Cluster)
		want   string
	}{
		{func(*Cluster) {}, "<nil>"},
		{func(c *Cluster) { c.LeaderOverlap = 1e9 }, "Log.Follows with LeaderOverlap"},
		{func(c *Cluster) { c.Clients = Redis{Port: 1, Replies: Replies{RefusedByFollower: "x"}} },
			"Log.Follows with Replies.RefusedByFollower"},
	} {
		t.Run(tt.want, func(t *testing.T) {
			c := Cluster{Server: Program{Package: ".", Log: Log{Leads: `leads term (\d+)`}}, Clients: Redis{Port: 1}}
			tt.change(&c)
			if _, err := c.check(); !strings.Contains(fmt.Sprint(err), tt.want) {
				t.Errorf("got %v", err)
			}
		})
	}
}
