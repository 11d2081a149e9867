//go:build expensive

// Package audit tests the built-in scenarios. Two of its tests are mechanical: the scenarios draw everything that the
// stores offer, and judge everything that the stores answer. Both find the fields by reflection, so a new field fails
// them until it is drawn and judged, or listed as an exception.
package audit

import (
	"reflect"
	"regexp"
	"slices"

	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/sim"
)

// corners are the scenarios with the widest range of requests.
var corners = []string{"etcd/corners", "etcd/member-corners", "zab/zk/corners", "zab/zk/reconfig-corners"}

// tap is an observer that never fails.
type tap func(st *sim.StepInfo)

func (f tap) Observe(_ sim.View, st *sim.StepInfo) error {
	f(st)
	return nil
}

// tapped returns a runner of the named scenario that calls see with each step of a server, before all checks.
func tapped(name string, see func(*harness.Run, *sim.StepInfo)) *harness.Runner {
	s := *scenarios.Must(name)
	setup := s.System.Setup
	s.System.Setup = func(r *harness.Run) harness.System {
		y := setup(r)
		all := append([]sim.Observer{tap(func(st *sim.StepInfo) {
			if st.Machine != nil && !st.Node.IsClient() {
				see(r, st)
			}
		})}, y.Observers()...)
		y.Observers = func() []sim.Observer { return all }
		return y
	}
	return harness.NewRunner(&s)
}

// exception is a regular expression for items that an audit does not cover, with the reason.
type exception struct{ items, reason string }

// matcher returns a function that reports whether e covers an item.
func (e exception) matcher() func(string) bool {
	return regexp.MustCompile("^(" + e.items + ")$").MatchString
}

// unexcused returns the sorted gaps that no exception covers.
func unexcused(gaps []string, exceptions []exception) []string {
	gaps = slices.Sorted(slices.Values(gaps))
	for _, e := range exceptions {
		gaps = slices.DeleteFunc(gaps, e.matcher())
	}
	return gaps
}

// item returns the name of a field of the struct that p points to, such as "kvapi.Request Op.Limit".
func item(p any, path string) string { return reflect.TypeOf(p).Elem().String() + " " + path }
