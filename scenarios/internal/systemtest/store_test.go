//go:build expensive

package systemtest

import (
	"encoding/json"
	"fmt"
	"maps"
	"strings"

	"pgregory.net/rapid"

	"schism/checker"
	"schism/checker/model"
	"schism/scenarios"
	"schism/scenarios/services"
	"schism/sim"
)

// store is a user's single server. It understands the requests of all the services below.
type store struct {
	values map[string]string
	// forgets is the key that the server never saves, or "".
	forgets string
}

func (s *store) Step(_ sim.Time, ev sim.Event, out *sim.Effects) {
	if ev.Kind == sim.Start {
		s.load(ev, out)
	}

	switch r := ev.Msg.(type) {
	case *scenarios.Request[scenarios.KVOp]:
		out.SendSafe(r.Client, r.Answer(s.access(r.Op.Key, r.Op.Value, out)))
	case *scenarios.Request[model.Request]:
		var reply model.Reply
		if value := s.access(r.Op.Key, r.Op.Value, out); r.Op.Do == "read" {
			reply.Value = value
		}
		out.SendSafe(r.Client, r.Answer(reply))
	case *scenarios.Request[string]:
		op := parseText(r.Op)
		out.SendSafe(r.Client, r.Answer(s.access(op.Key, op.Value, out)))
	}
}

func (s *store) load(ev sim.Event, out *sim.Effects) {
	data, err := ev.Disk.ReadFile("values")
	if err != nil {
		return
	}
	if err := json.Unmarshal(data, &s.values); err != nil {
		panic(err)
	}
	s.save(out) // the file may have survived a crash without being durable
}

// access writes the value unless it is "", and returns the value of the key.
func (s *store) access(key, value string, out *sim.Effects) string {
	if value != "" {
		s.values[key] = value
		s.save(out)
	}
	return s.values[key]
}

func (s *store) save(out *sim.Effects) {
	saved := maps.Clone(s.values)
	delete(saved, s.forgets)
	data, _ := json.Marshal(saved)
	out.Replace("values", data)
	out.Sync(0)
}

// parseText panics for an operation that the server does not know, as the server of a user may.
func parseText(text string) scenarios.KVOp {
	switch words := strings.Fields(text); words[0] {
	case "put":
		return scenarios.KVOp{Put: true, Key: words[1], Value: words[2]}
	case "get":
		return scenarios.KVOp{Key: words[1]}
	}
	panic("unknown operation " + text)
}

// textService is a service of the user's own, whose operations are text.
var textService = scenarios.ServiceOf[string, string]{
	Op: func(pick func(int) int, unique string) string {
		return [...]string{"get x", "put x " + unique}[pick(2)]
	},
	ReadOnly: func(op string) bool { return strings.HasPrefix(op, "get ") },
	Judge: scenarios.Linearizable(&checker.Spec[string, string, string]{
		Init: func() string { return "" },
		Key:  func(in *string) string { return parseText(*in).Key },
		Step: func(value string, in, out *string) (string, bool) {
			if op := parseText(*in); op.Put {
				return op.Value, true
			}
			return value, out == nil || *out == value
		},
	}),
}

var storeServices = map[string]scenarios.Service{
	"KV":       scenarios.KV(3),
	"Workload": services.Workload{Operations: []string{"read", "write"}}.Service(),
	"text":     textService,
}

// storeSystem returns the system of a store with the named service.
func storeSystem(service, forgets string) scenarios.System {
	return scenarios.System{
		Sizes: []int{1}, Service: storeServices[service],
		Server: func(sim.NodeID, []sim.NodeID) sim.Machine {
			return &store{values: map[string]string{}, forgets: forgets}
		},
	}
}

func calmOf(y scenarios.System) *scenarios.Scenario {
	return scenarios.Table(scenarios.Usual("store", y)).Must("store/calm")
}

func drawMachine(t *rapid.T) subject {
	service := choose(t, "KV", "KV", "Workload", "text")
	forgets := choose(t, "", "a", "x")
	limit := choose(t, "", "", "", "SafetyOnly", "Whole")

	y := storeSystem(service, forgets)
	y.SafetyOnly = limit == "SafetyOnly"
	s := calmOf(y)
	s.Whole = limit == "Whole"
	return subject{scenario: s, protocol: "machine", isBroken: forgets != "",
		origin: fmt.Sprintf("a store with the service %s that forgets %q %s", service, forgets, limit)}
}
