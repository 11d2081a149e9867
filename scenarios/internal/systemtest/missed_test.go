//go:build expensive

package systemtest

import (
	"fmt"
	"strings"
	"testing"

	"schism/nemesis"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/sim"
)

// TestStoriesShowFaultsThatMetNothing: faults that had an effect are not listed.
func TestStoriesShowFaultsThatMetNothing(t *testing.T) {
	schedule, err := nemesis.ParseSchedule(`
2s crash n4
3s crash n4
4s restart n4
4001ms restart n5
5s rule drop InstallSnapshot from n1 to n2 for 2s
6s rule drop AppendEntries from * to * for 100ms
6s wipe n2
7s isolate leaders
8s cut n2
9s heal
10s crash n5
11s cut n5 -> n1
12s mend n5 -> n1
13s restart n5
1s after log-truncated#99 crash n1
25s recover`)
	if err != nil {
		t.Fatal(err)
	}
	c := harness.DrawCase(scenarios.Must("raft/kv/calm"), 7, sim.NewSeeded(7))
	c.Schedule = schedule
	r, err := c.Run(harness.Options{Story: true})
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for line := range strings.Lines(r.Story()) {
		if strings.HasPrefix(line, "  did not happen") || strings.HasPrefix(line, "  had no effect") {
			got = append(got, strings.Join(strings.Fields(line), " "))
		}
	}
	want := []string{
		"did not happen 1s after log-truncated#99 crash n1",
		"had no effect 3s crash n4: n4 was down",
		"had no effect 4.001s restart n5: n5 was running",
		"had no effect 5s rule drop InstallSnapshot from n1 to n2 for 2s: " +
			"no InstallSnapshot passed n1 -> n2 while it lasted",
		"had no effect 6s wipe n2: n2 was running",
		"had no effect 11s cut n5 -> n1: no message passed n5 -> n1 while it lasted",
	}
	if strings.Join(got, "\n") != strings.Join(want, "\n") {
		t.Errorf("the story lists\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
	plain, err := c.Run(harness.Options{})
	if err != nil || plain.Digest != r.Digest {
		t.Errorf("the run has another digest without its story: %s, not %s (%v)", plain.Digest, r.Digest, err)
	}
}

// TestRestoredDisksDoNotDependOnTheStory: a fault that needs the disks of an earlier time has the same effect while
// faults are watched.
func TestRestoredDisksDoNotDependOnTheStory(t *testing.T) {
	schedule, err := nemesis.ParseSchedule("3s crash n1\n4s restore n1 disk as of 2s\n5s restart n1\n9s recover")
	if err != nil {
		t.Fatal(err)
	}
	c := harness.DrawCase(scenarios.Must("raft/kv/calm"), 3, sim.NewSeeded(3))
	c.Schedule = schedule
	var digests []sim.Digest
	for _, o := range []harness.Options{{}, {Story: true}, {Coverage: true}} {
		r, err := c.Run(o)
		if err != nil {
			t.Fatal(err)
		}
		digests = append(digests, r.Digest)
	}
	if digests[0] != digests[1] || digests[0] != digests[2] {
		t.Errorf("the digests are %v", digests)
	}
}

// TestStoriesShowNamesThatWereNotChecked: a system need not list its marks and messages. Then a wrong name is accepted,
// and the story of the fault in vain says why.
func TestStoriesShowNamesThatWereNotChecked(t *testing.T) {
	s := *scenarios.Must("raft/kv/calm")
	s.System.Protocol.MarkNames, s.System.Protocol.MessageKinds = nil, nil
	schedule, err := nemesis.ParseSchedule(`
1s after dethroned crash n1
2s rule drop Gossip from n1 to n2 for 1s
9s recover`)
	if err != nil {
		t.Fatal(err)
	}
	c := harness.DrawCase(&s, 1, sim.NewSeeded(1))
	c.Schedule = schedule
	r, err := c.Run(harness.Options{Story: true})
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		`after dethroned crash n1; not checked: mark "dethroned", since the system does not list all such names`,
		`while it lasted; not checked: message "Gossip", since the system does not list all such names`,
	} {
		if !strings.Contains(r.Story(), want) {
			t.Errorf("%q is missing in\n%s", want, r.Story())
		}
	}
}

// TestRunOfASeedShowsOnlyScriptedFaultsThatDidNotHappen: the plan also has a fault that waits in vain at a drawn time.
func TestRunOfASeedShowsOnlyScriptedFaultsThatDidNotHappen(t *testing.T) {
	const never = "1s after log-truncated#99 crash n1"
	s := *scenarios.Must("raft/kv/calm")
	drawn := func(c sim.Chooser, servers, clients []sim.NodeID) nemesis.Schedule {
		delay := c.Index(sim.Key{Decision: sim.DecideConfig}, 100)
		return scenarios.Scripted(fmt.Sprintf("%dms after log-truncated#99 crash n2", delay))(c, servers, clients)
	}
	s.Plan = nemesis.Merge(scenarios.Scripted(never+"\n1s after leader-elected restart n3\n9s recover"), drawn)
	r := s.Run(1, scenarios.Options{Story: true})
	if story := r.Story(); strings.Count(story, "did not happen") != 1 || !strings.Contains(story, "  "+never+"\n") ||
		strings.Contains(story, "had no effect") {
		t.Error(story)
	}
	r.Violation = sim.Violatef("early-end", "the run has ended before the fault was due")
	if story := r.Story(); strings.Contains(story, "did not happen") {
		t.Error(story)
	}
}
