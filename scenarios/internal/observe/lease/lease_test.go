package lease

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/nemesis"
	"schism/sim"
)

// ticker takes a step each second, and syncs at 8 s. That of n3 exits at 15 s, unless progress is judged.
type ticker struct{ exits bool }

func (t ticker) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	if ev.Kind == sim.Synced {
		return
	}
	if now == sim.Time(8*time.Second) {
		out.Sync(1)
	}
	if t.exits && now == sim.Time(15*time.Second) {
		out.Exit("done")
		return
	}
	out.SetTimer(1, time.Second, time.Second)
}

// script passes lines such as "2s n1 acts" to the monitor at their times.
type script struct {
	*Monitor
	lines []string
}

func (s *script) Observe(v sim.View, step *sim.StepInfo) error {
	if step.Machine != nil {
		s.ReadClock(v, step.Node, step.Event.Wall)
	}
	for ; len(s.lines) > 0; s.lines = s.lines[1:] {
		words := strings.SplitN(s.lines[0], " ", 3)
		if at, _ := time.ParseDuration(words[0]); sim.Time(at) > v.Now() {
			break
		}
		n, _ := sim.ParseNodeID(words[1])
		switch words[2] {
		case "renews":
			s.Delivered(n, sim.Dependency(1), v.Now())
		case "hears":
			s.Delivered(sim.Dependency(1), n, v.Now())
		case "expired":
			s.Remark(v, n, words[2])
		case "deletes": // it has sent the request at the start
			s.Requested(v, n, sim.Dependency(1), 0, func() string { return "DEL lock" })
		}
		if _, violation := s.Read(v, n, words[2], strings.TrimSpace); violation != nil {
			return violation
		}
	}
	return s.Monitor.Observe(v, step)
}

// judge returns the monitor and the violation of a run with a lease of 4 s.
func judge(t *testing.T, faults, lines string, changes ...func(*Rules)) (*Monitor, string) {
	schedule, err := nemesis.ParseSchedule(faults)
	if err != nil {
		t.Fatal(err)
	}
	m := New(&Rules{Duration: 4 * time.Second, Overlap: 1500 * time.Millisecond, Host: "db",
		Holds: regexp.MustCompile(`holds(?P<lock>.*)`), Acts: regexp.MustCompile(`acts(?P<lock>.*)`),
		Accepted: regexp.MustCompile(`token (?P<token>\d)( at (?P<order>\d))?`),
		Done:     regexp.MustCompile(`did (?P<item>.)`), Grantors: []sim.NodeID{sim.Dependency(1)}}, 0)
	for _, change := range changes {
		change(m.Rules)
	}
	w := sim.NewWorld(sim.Config{Servers: 3, Dependencies: 2, Chooser: sim.NewSeeded(1),
		NewServer: func(n sim.NodeID) sim.Machine { return ticker{exits: m.Takeover == 0 && n == sim.Server(3)} },
		Limit:     sim.Time(20 * time.Second),
		Faults:    schedule.Planned(), Observers: []sim.Observer{&script{m, strings.Split(lines, ", ")}}})
	if r := w.Run(); r.Violation != nil {
		return m, r.Violation.Error()
	}
	for _, r := range m.Reports(w.View(), true) {
		if r.Verdict != checker.Valid {
			return m, r.Check + ": " + r.Reason
		}
	}
	return m, "valid"
}

const overlapping = "0s n1 holds, 1s n1 renews, 10s n1 acts, 10s n2 holds, 10s n2 acts, 12s n2 acts, 12s n1 acts"

func TestFaultsThatExcuseAnOverlapAndALateLine(t *testing.T) {
	for faults, isExcused := range map[string]bool{
		"1s pause n1\n7s recover": true, "1s pause n2\n7s recover": true, "1s pause d1\n7s recover": true,
		"1s cut d1 -> n1\n7s heal": true, "1s isolate n1\n7s mend all": true, "1s hold d1 -> n1": true,
		"1s drift n1 -50000ppm": true, "1s freeze n1": true,
		"1s disk n1 sync 500ms": true, "1s disk d1 sync 500ms": true, "1s stall disk d1": true,

		"1s pause n1\n5s recover": false, "1s pause n3": false, "1s pause d2": false, "1s cut n1": false,
		"1s cut n1\n5s heal": false, "9s jump n1 by -1h": false, "8s crash d1\n9s recover": false,
		"8s crash n2\n9s recover": false, "8500ms disk n1 sync 4s": false, "8500ms stall disk d1": false,
		"1s disk n1 write-error 100%": false, "1s crash n1 midway": false,
	} {
		if _, got := judge(t, faults, overlapping); (got == "valid") != isExcused {
			t.Errorf("%q: %s", faults, got)
		}
		if strings.Contains(faults, "n2") {
			continue
		}
		if _, got := judge(t, faults, "9s n1 acts, 12s n1 holds"); (got == "valid") != isExcused {
			t.Errorf("%q and a late line: %s", faults, got)
		}
	}
}

func TestExcusedTimeIsCounted(t *testing.T) {
	m, _ := judge(t, "1s pause n1\n2s pause n2\n3s recover", "0s n1 holds")
	if m.Excused != 6*time.Second {
		t.Errorf("got %v, want 2 s and one lease", m.Excused)
	}
}

func TestReportExplainsTheEndOfALease(t *testing.T) {
	for lines, want := range map[string]string{
		"1s n1 renews": "db has not heard from it after 1s, so its lease runs out by 5s (Lease.Duration)",
		"1s n2 renews": "db has not heard from it at all",

		"2s n1 hears, 9s n1 renews":   "it must assume an expiry by 6s, since it has not heard from db after 2s",
		"8s n1 hears, 9s n1 renews":   "the end of its lease is unknown: db still hears from it at 9s",
		"4s d1 expired, 9s n1 renews": "d1 logs at 4s: expired",
	} {
		_, got := judge(t, "", "0s d1 expired, "+strings.Replace(overlapping, "1s n1 renews", lines, 1))
		if !strings.Contains(got, "acts\n    "+want+"\n    n2 takes") {
			t.Errorf("%s: got %s, want %s", lines, got, want)
		}
	}
}

func TestReportNamesWrongWallClocks(t *testing.T) {
	for faults, want := range map[string]string{
		"1s jump n3 by 1m\n2s recover":        "n3 is 1m0s ahead",
		"1s freeze n1\n3s recover":            "n1 is 2s behind",
		"1s jump n1 by 1m\n2s jump n1 by -1m": "",
	} {
		_, report := judge(t, faults, overlapping)
		_, line, _ := strings.Cut(report, "the wall clock of ")
		if got, _, _ := strings.Cut(line, " at "); got != want {
			t.Errorf("%q: got %s, want %q", faults, report, want)
		}
	}
}

func TestRules(t *testing.T) {
	for _, tt := range []struct{ faults, lines, want string }{
		{"", overlapping, "two-holders: n2 and n1 both act as the holder from 10s to 12s"},
		{"", "1s n1 holdsA, 2s d2 did a, 3s d2 did a", `n1 takes the lease "A" at 1s`},
		{"", strings.ReplaceAll(overlapping, "12s n2", "11s n2"), "valid"},
		{"", strings.ReplaceAll(overlapping, "12s n1", "12s n1 holds, 12s n1"), "valid"},
		{"", strings.NewReplacer("n2 holds", "n2 holds b", "n2 acts", "n2 acts b").Replace(overlapping), "valid"},
		{"", "1s n1 holds, 2s n2 acts", NotHolder},
		{"2s crash n1\n3s recover", "1s n1 holds, 4s n1 acts", NotHolder},
		{"1s pause n1", "2s d2 token 2, 3s d2 token 1", "fencing"},
		{"", "2s d2 token 1, 3s d2 token 1, 3s d2 token 2", "valid"},
		{"", "2s n2 token 2 at 8, 3s n1 token 1 at 7", "valid"},
		{"", "2s n1 token 1 at 8, 3s n2 token 2 at 7", "fencing"},
		{"", "2s n1 token 1 at 7, 3s n2 token 1 at 8", "fencing"},
		{"1s pause n1", "2s d2 did a, 2s d2 did b, 3s d2 did a", DoneTwice},
	} {
		if _, got := judge(t, tt.faults, tt.lines); !strings.Contains(got, tt.want) {
			t.Errorf("%s: got %s, want %s", tt.lines, got, tt.want)
		}
	}
}

func TestActionsBeforeTheLineOfTheirTenure(t *testing.T) {
	const succession = "1s n1 holds, 1s n1 acts, 3s n2 holds, 3s n2 acts, 6s n2 acts, "
	for _, tt := range []struct{ faults, lines, want string }{
		{"", "1s n1 acts, 2s n1 holds", "valid"},
		{"", "1s n1 acts, 2s n1 acts, 3s n1 acts, 4s n1 holds", NotHolder},
		{"", "1s n1 actsA, 2s n1 holdsB", NotHolder},
		{"2s crash n1", "1s n1 acts", "valid"},
		{"", "14s n3 acts", NotHolder},
		{"14500ms cut n3", "14s n3 acts", "valid"},
		{"", "1s n2 holds, 1s n2 acts, 1s n1 acts, 2s n1 holds, 3s n1 acts, 3s n2 acts", TwoHolders},
		{"", succession + "7s n1 hears, 7s n1 acts, 8s n1 holds", "valid"},
		{"", succession + "7s n1 hears, 7s n1 acts", TwoHolders},
		{"", succession + "7s n1 acts, 8s n1 hears, 8s n1 holds", TwoHolders},
	} {
		if _, got := judge(t, tt.faults, tt.lines); !strings.HasPrefix(got, tt.want) {
			t.Errorf("%q, %s: got %s, want %s", tt.faults, tt.lines, got, tt.want)
		}
	}
}

func TestReportShowsALateRequest(t *testing.T) {
	_, got := judge(t, "", "1s n1 holds, 2s n3 deletes, 3s n2 holds, 3s n1 acts, 3s n2 acts, 5s n1 acts, 5s n2 acts")
	if want := "a request that n3 sent at 0s reaches db only at 2s: DEL lock"; !strings.Contains(got, want) {
		t.Errorf("got %s, want %s", got, want)
	}
}

// twoLocks uses the lock A until the end of Rules.Watch, which is at 11 s, and B only once.
const twoLocks = "1s n1 holdsA, 1s n2 holdsB, 2s n2 actsB, 5s n1 actsA, 10s n1 actsA, 12s n1 actsA"

func TestProgress(t *testing.T) {
	for _, tt := range []struct {
		steady      []string
		lines, want string
	}{
		{[]string{"A", "unused"}, twoLocks, "valid"},
		{[]string{"A", "B"}, twoLocks, `liveness-takeover: no holder of the lease "B" acts`},
		{nil, "1s n1 holds, 2s n1 acts", "liveness-takeover: no holder acts"},
		{nil, strings.Replace(twoLocks, "12s", "11s n1 due x, 12s", 1), NeverDone},
		{nil, strings.Replace(twoLocks, "12s", "11s n1 due x, 12s", 1) + ", 16s n1 did x", "valid"},
		{nil, twoLocks + ", 12s n1 due x", "valid"},
		// Without Acts:
		{nil, "1s n1 did a", "valid"},
		{[]string{""}, "1s n1 did a", NoTakeover},
		{[]string{""}, "5s n1 did a, 11s n2 did b", "valid"},
	} {
		_, got := judge(t, "", tt.lines, func(r *Rules) {
			r.Takeover = 6 * time.Second
			r.Steady = tt.steady
			r.Due = regexp.MustCompile(`due (?P<item>.)`)
			if !strings.Contains(tt.lines, "acts") {
				r.Holds, r.Acts = nil, nil
			}
		})
		if !strings.HasPrefix(got, tt.want) {
			t.Errorf("%q, %s: got %s, want %s", tt.steady, tt.lines, got, tt.want)
		}
	}
}

func TestLockWithAGapIsNotSteady(t *testing.T) {
	m, _ := judge(t, "", twoLocks+", 13s n2 actsB", func(r *Rules) { r.Takeover = 6 * time.Second })
	steady, others := m.LocksByUse(sim.Time(12 * time.Second))
	if got := fmt.Sprintf("%q %q", steady, others); got != `["" "A"] ["B"]` {
		t.Error(got)
	}
}
