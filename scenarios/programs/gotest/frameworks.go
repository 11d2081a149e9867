package gotest

import (
	"cmp"
	"encoding/json"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"schism/scenarios/internal/faults/interruptions"
	"schism/scenarios/programs/internal/guest/wire"
	"schism/scenarios/programs/internal/node"
	"schism/scenarios/programs/internal/solo"
)

// Two libraries have results of which the package testing learns too little: Ginkgo fails one test for a whole suite,
// and an assertion of the Antithesis SDK fails none. Both can write their results to a file, which is a device here.

// translateReports returns the events of a run that began at start, with the usual events in place of those results.
func translateReports(r solo.Result, start time.Time) (events []solo.Event) {
	// The specs of Ginkgo get negative numbers at first. suite is the test that has run them, if one has failed.
	specs, suite := 0, 0
	for _, e := range r.Events {
		var reports []struct{ SpecReports []spec }
		switch {
		case e.Kind == wire.TestFailing && e.Test == suite && isOfGinkgo(e.File):
		case e.Kind != wire.TestReports:
			events = append(events, e)
		case json.Unmarshal([]byte(e.Text), &reports) == nil && len(reports) == 1:
			parent := slices.IndexFunc(events, func(other solo.Event) bool {
				return other.Kind == wire.TestStarted && other.Test == e.Test
			})
			if parent < 0 {
				continue
			}
			var added []solo.Event
			for _, s := range named(reports[0].SpecReports) {
				specs++
				added = append(added, s.events(-specs, events[parent], r.Interruptions, start)...)
				if s.hasFailed() {
					suite = e.Test
				}
			}
			events = slices.Concat(events[:parent+1], merge(events[parent], events[parent+1:], added))
		default:
			if a, ok := node.ParseFailedAssertion([]byte(e.Text)); ok {
				e.Kind = wire.TestFailing
				e.Text = fmt.Sprint(path.Base(a.File), ":", a.Line)
				e.File = a.File
				e.Message = a.Reason
				events = append(events, e)
			}
		}
	}
	if specs > 0 {
		renumber(events)
	}
	return events
}

func isOfGinkgo(file string) bool { return strings.Contains(file, "github.com/onsi/ginkgo/") }

// merge returns two lists of events in the order of their times. The added ones get their offsets from the event before
// them, which is first at the beginning.
func merge(first solo.Event, events, added []solo.Event) (all []solo.Event) {
	previous := first
	for _, e := range added {
		for len(events) > 0 && events[0].Wall <= e.Wall {
			previous = events[0]
			all = append(all, previous)
			events = events[1:]
		}
		e.Offset = previous.Offset
		e.Races = previous.Races
		all = append(all, e)
	}
	return append(all, events...)
}

// renumber numbers the tests in the order of their start.
func renumber(events []solo.Event) {
	numbers := map[int]int{}
	for i := range events {
		e := &events[i]
		if e.Kind == wire.TestStarted {
			numbers[e.Test] = len(numbers) + 1
			e.Parent = numbers[e.Parent]
		}
		e.Test = numbers[e.Test]
	}
}

// spec is an element of SpecReports in the JSON report of Ginkgo.
type spec struct {
	ContainerHierarchyTexts    []string
	LeafNodeType, LeafNodeText string
	LeafNodeLocation           codeLocation
	State                      string
	StartTime, EndTime         time.Time
	Failure                    struct {
		Message, ForwardedPanic string
		Location                codeLocation
		// TimelineLocation is missing in early releases.
		TimelineLocation struct{ Time time.Time }
	}

	name string
}

type codeLocation struct {
	FileName   string
	LineNumber int
}

func (s *spec) hasFailed() bool {
	return s.State != "passed" && s.State != "skipped" && s.State != "pending"
}

// named gives the specs their names as subtests. It leaves out other nodes, such as BeforeSuite, unless they fail.
func named(all []spec) (specs []*spec) {
	for i := range all {
		if s := &all[i]; s.LeafNodeType == "It" || s.hasFailed() {
			specs = append(specs, s)
		}
	}
	// Ginkgo shuffles the specs, and equal names must get the same suffixes in each run.
	bySource := slices.SortedStableFunc(slices.Values(specs), func(a, b *spec) int {
		return cmp.Or(cmp.Compare(a.LeafNodeLocation.FileName, b.LeafNodeLocation.FileName),
			cmp.Compare(a.LeafNodeLocation.LineNumber, b.LeafNodeLocation.LineNumber))
	})
	seen := map[string]int{}
	for _, s := range bySource {
		text := strings.Join(s.ContainerHierarchyTexts, " ") + " " + cmp.Or(s.LeafNodeText, s.LeafNodeType)
		name := strings.Join(strings.Fields(text), "_")
		s.name = name
		if seen[name] > 0 {
			s.name += fmt.Sprintf("#%02d", seen[name])
		}
		seen[name]++
	}
	return specs
}

// events returns the events of s as a subtest with the given number. parent is the start of its test, and all holds the
// interruptions of a run that began at start.
func (s *spec) events(number int, parent solo.Event, all []interruptions.Interruption, start time.Time) []solo.Event {
	at := func(kind wire.TestKind, t time.Time) solo.Event {
		e := solo.Event{TestEvent: wire.TestEvent{Kind: kind, Test: number}}
		if !t.IsZero() { // otherwise the spec has not run
			e.Wall = t.UnixNano()
		}
		return e
	}
	started := at(wire.TestStarted, s.StartTime)
	started.Parent = parent.Test
	started.Text = parent.Text + "/" + s.name
	ended := at(wire.TestPassed, s.EndTime)
	ended.Duration = max(0, ended.Wall-started.Wall)
	if !s.hasFailed() {
		if s.State != "passed" {
			ended.Kind = wire.TestSkipped
		}
		return []solo.Event{started, ended}
	}
	ended.Kind = wire.TestFailed
	f := s.Failure
	failing := at(wire.TestFailing, f.TimelineLocation.Time)
	failing.Wall = cmp.Or(failing.Wall, ended.Wall)
	failing.Text = fmt.Sprint(path.Base(f.Location.FileName), ":", f.Location.LineNumber)
	failing.File = f.Location.FileName
	failing.Message = cmp.Or(strings.TrimSpace(f.Message+"\n"+f.ForwardedPanic), s.State)
	isTimeout := s.State == "timedout" || strings.HasPrefix(f.Message, "Timed out after") // as Eventually begins
	elapsed := time.Unix(0, failing.Wall).Sub(start)
	for _, i := range all {
		if i.At <= elapsed {
			failing.Interruptions++
			isPaused := i.Delay > interruptions.Overtake && elapsed < i.At+i.Delay+time.Millisecond
			failing.Timeout = failing.Timeout || isTimeout && isPaused
		}
	}
	if s.State == "panicked" { // no delay excuses a panic
		failing.Interruptions = 0
	}
	return []solo.Event{started, failing, ended}
}
