//go:build expensive && nightly

package systemtest

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"strings"
	"testing"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/internal/builtin/tuning"
	"schism/sim"
)

// safeSwitches returns "NAME=true" for each switch of a table under which the protocol is correct.
func safeSwitches[C any](table tuning.Table[C]) (settings []string) {
	for _, row := range table {
		if row.TurnOn != nil && !row.Breaks {
			settings = append(settings, row.Name+"=true")
		}
	}
	return settings
}

func TestNoSettingRaisesAFalseAlarm(t *testing.T) {
	all := append(safeSwitches(tuning.Raft), safeSwitches(tuning.ZAB)...)
	all = append(all, "election-timeout=150ms", "election-timeout=2s heartbeat=200ms", "heartbeat=20ms", "tick=300ms",
		"election-timeout=2s no-pre-vote=true no-check-quorum=true", "election-timeout=1s lease-reads=true",
		"election-timeout=10s heartbeat=1s", "tick=3s")
	for _, settings := range all {
		t.Run(settings, func(t *testing.T) {
			t.Parallel()
			runs := 0
			for _, usual := range scenarios.All {
				s, refusal := withSettings(usual, settings)
				if refusal != "" || usual.Mutant() {
					continue
				}
				for seed := range uint64(3) {
					runs++
					r := s.Run(100+seed, scenarios.Options{})
					isUnsafe := strings.Contains(strings.Join(r.Notices, "\n"), "lease reads are safe only")
					if r.Verdict != checker.Valid && !isUnsafe {
						t.Errorf("%s seed %d: %s %s", s.Name, r.Seed, r.ID(), r.Reasons())
					}
				}
			}
			if runs == 0 {
				t.Error("no scenario has the settings")
			}
		})
	}
}

// otherValues has two values for each setting that is no switch.
var otherValues = map[string][2]string{
	"members": {"all", "n1,n2"}, "election-quorum": {"majority", "1"}, "commit-quorum": {"majority", "1"},
	"election-timeout": {"1s", "2s"}, "heartbeat": {"30ms", "40ms"}, "snapshot-every": {"7", "9"},
	"tick": {"200ms", "300ms"}, "init-limit": {"11", "12"}, "sync-limit": {"6", "7"}, "session-timeout": {"1s", "1.5s"},
}

func TestEverySettingHasAnEffectOrIsRefused(t *testing.T) {
	values := maps.Clone(otherValues)
	for _, row := range tuning.Raft {
		values[row.Name] = cmp.Or(values[row.Name], [2]string{"false", "true"})
	}
	for _, row := range tuning.ZAB {
		values[row.Name] = cmp.Or(values[row.Name], [2]string{"false", "true"})
	}

	for _, usual := range scenarios.All {
		t.Run(usual.Name, func(t *testing.T) {
			t.Parallel()
			_, offered := harness.SampleOf(usual, harness.DrawCase(usual, 1, sim.NewSeeded(1)), 1)
			for name := range offered {
				pair, isKnown := values[name]
				if !isKnown {
					continue
				}
				a, refusalOfA := withSettings(usual, name+"="+pair[0])
				b, refusalOfB := withSettings(usual, name+"="+pair[1])
				if refusalOfA == "" && refusalOfB == "" && newMachines(a) == newMachines(b) {
					t.Errorf("%s: %q give the same servers and clients", name, pair)
				}
			}
		})
	}
}

// newMachines returns all data of the first server and the first client at the start of a run of s.
func newMachines(s *scenarios.Scenario) string {
	w := harness.NewRunner(s).World(sim.NewSeeded(1), scenarios.Options{})
	defer w.Close()
	nodes := []sim.NodeID{sim.Server(1), sim.Client(1)}
	for (w.View().Machine(nodes[0]) == nil || w.View().Machine(nodes[1]) == nil) && w.Step() {
	}

	var b strings.Builder
	for _, n := range nodes {
		writeData(&b, reflect.ValueOf(w.View().Machine(n)), map[uintptr]bool{})
	}
	return b.String()
}

// writeData writes the values that v reaches. It leaves out the elements of collections.
func writeData(b *strings.Builder, v reflect.Value, seen map[uintptr]bool) {
	switch v.Kind() {
	case reflect.Pointer:
		if !v.IsNil() && !seen[v.Pointer()] {
			seen[v.Pointer()] = true
			writeData(b, v.Elem(), seen)
		}
	case reflect.Interface:
		writeData(b, v.Elem(), seen)
	case reflect.Struct:
		for i := range v.NumField() {
			writeData(b, v.Field(i), seen)
		}
	case reflect.Func:
		fmt.Fprintln(b, v.IsNil())
	case reflect.Slice:
		fmt.Fprintln(b, v.Len())
	case reflect.Invalid, reflect.Map, reflect.Array:
	default:
		fmt.Fprintln(b, v)
	}
}
