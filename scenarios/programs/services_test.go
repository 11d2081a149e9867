//go:build expensive && linux

package programs_test

import (
	"flag"
	"fmt"
	"testing"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/programs"
	"schism/scenarios/services"
)

var serviceRuns = flag.Int("schism.service-runs", 1, "the number of runs of each healthy service")

// requests holds the requests of testdata/objects for each model.
var requests = map[string]map[string]string{
	"kv": {"read": "POST /read key={key} -> result.value", "write": "POST /write key={key}&value={value}",
		"cas": "POST /cas key={key}&old={old}&value={value} -> ok", "delete": "POST /delete key={key}"},
	"log":     {"read": "POST /read -> result.values", "append": "POST /append value={value}"},
	"counter": {"read": "POST /read -> result.value", "add": "POST /add value={value} -> result.value"},
	"set":     {"read": "POST /read -> result.values", "add": "POST /add value={value}"},
	"queue":   {"dequeue": "POST /dequeue -> result.value", "enqueue": "POST /enqueue value={value}"},
	"bank": {"read": "POST /read -> result.values",
		"transfer": "POST /transfer from={from}&to={to}&value={value} -> ok"},
	"mutex":       {"acquire": "POST /acquire client={client} -> ok", "release": "POST /release client={client} -> ok"},
	"list-append": {"txn": "POST /txn {txn} -> result.values"},
}

func objectsHTTP(w services.Workload) programs.HTTP {
	return programs.HTTP{Port: 8080, Requests: requests[w.Model], Workload: w,
		Replies: programs.Replies{Refused: `^500 not the leader`}}
}

func objects(model string, clients programs.Clients, args ...string) programs.Cluster {
	return programs.Cluster{Clients: clients, Sizes: []int{2},
		Server: programs.Program{Package: "./testdata/objects", Args: append([]string{"-model", model}, args...)}}
}

// servedObjects returns a cluster for each model and protocol.
func servedObjects() map[string]programs.Cluster {
	all := map[string]programs.Cluster{}
	for model := range requests {
		w := services.Workload{Model: model}
		all["http/"+model] = objects(model, objectsHTTP(w))
		if model != "bank" && model != "mutex" {
			all["redis/"+model] = objects(model, programs.Redis{Port: 6379, Workload: w})
		}
	}
	all["redis/large-values"] = objects("kv", programs.Redis{Port: 6379, Workload: services.Workload{
		Operations: []string{"read", "write", "append", "delete"}, ValueSize: []int{2000}, PerClient: []int{10}}})
	all["http/local-reads"] = objects("log", objectsHTTP(services.Workload{Model: "log", Level: "local-reads"}),
		"-local-reads")
	secure := objectsHTTP(services.Workload{Model: "log", PerClient: []int{10}})
	secure.TLS = true
	all["https/log"] = objects("log", secure, "-cert", "{tls-cert}", "-key", "{tls-key}")
	return all
}

func TestHealthyServicesPass(t *testing.T) {
	for name, c := range servedObjects() {
		t.Run(name, func(t *testing.T) {
			y := c.System(t)
			y.TimeScale = 1
			all := scenarios.Usual("objects", y)
			for seed := range *serviceRuns {
				s := all[len(all)-1-(seed+len(name))%len(all)]
				r := s.Run(uint64(seed), scenarios.Options{})
				if ok, _, _ := r.Outcomes(); r.Verdict != checker.Valid || ok == 0 {
					t.Fatalf("%s seed %d: %d succeed: %v %s", s.Name, seed, ok, r.Violations, r.Reasons())
				}
				if seed == 0 && s.Run(0, scenarios.Options{}).Digest != r.Digest {
					t.Errorf("%s does not repeat", s.Name)
				}
			}
		})
	}
}

func TestFaultyServicesFail(t *testing.T) {
	for name, c := range servedObjects() {
		t.Run(name, func(t *testing.T) {
			c.Server.Args = append(c.Server.Args, "-forgets")
			s := usual(t, c, "crash-storm")
			var ids []string
			for seed := range uint64(8) {
				r := s.Run(seed, scenarios.Options{})
				if ids = append(ids, r.ID()); r.Violation == nil && r.Verdict == checker.Invalid {
					return
				}
			}
			t.Error("no judge has found the bug:", fmt.Sprint(ids))
		})
	}
}
