package lesson_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/tool/lesson"
	"schism/scenarios/tool/lesson/internal/film"
	"schism/sim"
)

// drawnFault is a line of a script, with a test of the world that holds while the line acts.
type drawnFault struct {
	text string
	// acts is nil for a repair.
	acts func(v sim.View) bool
}

// drawFault draws a fault. Its latency or its loss has the number of the line, so that no other line sets the same.
func drawFault(t *rapid.T, line int) drawnFault {
	n := sim.Server(rapid.IntRange(1, 5).Draw(t, "server"))
	anyLink := func(is func(v sim.View, a, b sim.NodeID) bool) func(sim.View) bool {
		return func(v sim.View) bool {
			return slices.ContainsFunc(v.Servers(), func(a sim.NodeID) bool {
				return slices.ContainsFunc(v.Servers(), func(b sim.NodeID) bool { return a != b && is(v, a, b) })
			})
		}
	}
	hasLink := func(is func(sim.Link) bool) func(sim.View) bool {
		return anyLink(func(v sim.View, a, b sim.NodeID) bool {
			l, _ := v.LinkProperties(a, b)
			return is(l)
		})
	}
	isDown := func(n sim.NodeID) func(sim.View) bool { return func(v sim.View) bool { return !v.Up(n) } }
	latency := time.Duration(40+line) * time.Millisecond
	all := []drawnFault{
		{"isolate leader", anyLink(sim.View.IsCut)},
		{"split leader+1 | rest", anyLink(sim.View.IsCut)},
		{"crash " + n.String(), isDown(n)},
		{"crash all losing 100%", func(v sim.View) bool {
			return slices.ContainsFunc(v.Servers(), func(n sim.NodeID) bool { return !v.Up(n) })
		}},
		{"pause " + n.String(), func(v sim.View) bool { return v.Paused(n) }},
		{fmt.Sprintf("links %s -> all latency %v", n, latency),
			hasLink(func(l sim.Link) bool { return l.Max == latency })},
		{fmt.Sprintf("links all loss %d%%", 2+line), hasLink(func(l sim.Link) bool {
			return l.Loss == sim.Always/100*sim.Ratio(2+line)
		})},
		{"disk all sync 400ms", func(v sim.View) bool {
			return slices.ContainsFunc(v.Servers(), func(n sim.NodeID) bool { return v.Condition(n) != sim.Sound })
		}},
		{"heal", nil}, {"restart all", nil}, {"reset links all", nil}, {"restart " + n.String(), nil},
	}
	return all[rapid.IntRange(0, len(all)-1).Draw(t, "fault")]
}

// witness looks into the world by itself, without the code of the timeline or of the film.
type witness struct {
	replica func(sim.Machine) checker.Replica
	faults  []drawnFault
	// committed and logged hold the texts of entries, and last those in the latest log of each server.
	committed, logged map[string]bool
	last              map[sim.NodeID][]string
	// acting holds the faults whose test holds after the events of each instant with a fault.
	acting map[time.Duration][]string
}

func (w *witness) Observe(v sim.View, s *sim.StepInfo) error {
	if s.Event.Kind == sim.Faulted {
		w.acting[s.At.Sub(0)] = nil
		for _, f := range w.faults {
			if f.acts == nil || f.acts(v) {
				w.acting[s.At.Sub(0)] = append(w.acting[s.At.Sub(0)], f.text)
			}
		}
	}
	if s.Machine == nil || s.Node.IsClient() {
		return nil
	}

	log := w.replica(s.Machine).(checker.Described)
	w.last[s.Node] = nil
	for p := log.FirstPosition(); p <= log.LastPosition(); p++ {
		text := log.EntryText(p)
		w.last[s.Node] = append(w.last[s.Node], text)
		w.logged[text] = true
		w.committed[text] = w.committed[text] || p <= log.CommittedPosition()
	}
	return nil
}

const (
	inNoLog     = "in no log"
	uncommitted = "uncommitted"
	committed   = "committed"
	removed     = "removed"
)

func (w *witness) fate(write string) string {
	for _, log := range w.last {
		if slices.Contains(log, write) && !w.committed[write] {
			return uncommitted
		}
	}
	switch {
	case w.committed[write]:
		return committed
	case w.logged[write]:
		return removed
	}
	return inNoLog
}

// fateInTimeline returns the last fate that the timeline has for a write.
func fateInTimeline(r *harness.Report, write string) string {
	fate := inNoLog
	verb := regexp.MustCompile(`gets the answer|commits|has committed|removed|not been committed|ha(s|ve) "`)
	for _, m := range r.Moments {
		switch is := verb.FindString(m.Text); {
		case !strings.Contains(m.Text, `"`+write+`"`) || is == "":
		case is == "removed":
			fate = removed
		case is == "not been committed":
			fate = uncommitted
		case strings.HasSuffix(is, `"`): // a count of its copies, which decides nothing
			fate = "left open"
		default:
			fate = committed
		}
	}
	return fate
}

// fateInFilm returns the last fate of a write among the sentences at which the film stops.
func fateInFilm(f *film.Film, record string) string {
	fate := inNoLog
	for _, b := range f.Beats {
		switch {
		case !strings.Contains(b.Text, record) || !b.Stop && b.Kind != film.KindNote:
		case b.Kind == film.KindCommit, b.Kind == film.KindAnswer && strings.Contains(b.Text, "confirms"):
			return committed
		case b.Kind == film.KindDrop:
			fate = removed
		case b.Kind == film.KindNote:
			fate = uncommitted
		}
	}
	return fate
}

func TestTimelineFilmAndLogsAgreeOnEachWrite(t *testing.T) {
	for system, spelling := range map[string]string{"raft/kv": "put k%d v", "zab/zk": "create /k%d v"} {
		t.Run(system, func(t *testing.T) {
			t.Parallel()
			seen := map[string]int{}
			rapid.Check(t, func(t *rapid.T) {
				w := &witness{committed: map[string]bool{}, logged: map[string]bool{},
					last: map[sim.NodeID][]string{}, acting: map[time.Duration][]string{}}
				var script []string
				for c := range 4 { // a client that has no session yet would rarely get its write into a log
					script = append(script, fmt.Sprintf("1s call "+spelling+" by c%d", 10+c, c+1))
				}
				at := 2 * time.Second
				lines := rapid.IntRange(1, 5).Draw(t, "lines")
				for i := range lines {
					f := drawFault(t, i)
					w.faults = append(w.faults, f)
					duration := ""
					if f.acts != nil {
						duration = rapid.SampledFrom([]string{"", "", " for 1.5s"}).Draw(t, "duration")
					}
					lead := rapid.SampledFrom([]time.Duration{0, 5e6, 100e6}).Draw(t, "lead")
					script = append(script, fmt.Sprintf("%v %s%s", at, f.text, duration),
						fmt.Sprintf("%v call "+spelling+" at leader by c%d", at-lead, i, 1+i%4))
					at += rapid.SampledFrom([]time.Duration{300e6, 1e9, 3e9}).Draw(t, "pause")
				}
				s := scenarios.Must(system + "/calm").WithFaults(strings.Join(script, "; "))
				checkStory(t, s, w, func(r *lesson.Watched) {
					for i := range lines {
						write := fmt.Sprintf(spelling, i)
						want, told, shown := w.fate(write), fateInTimeline(r.Report, write), fateInFilm(r.Film,
							fmt.Sprintf("k%d = v", i))
						if told != want || shown != want {
							t.Fatalf("%s is %s; the timeline has %q, the film %q\n%s", write, want, told, shown,
								r.Report.Story())
						}
						seen[want]++
					}
				})
			})
			t.Log(seen)
		})
	}
}

// checkStory films a run, checks the faults in its table of phases, and calls check.
func checkStory(t *rapid.T, s *scenarios.Scenario, w *witness, check func(*lesson.Watched)) {
	c := harness.DrawCase(s, 1, sim.NewSeeded(rapid.Uint64Range(1, 9).Draw(t, "seed")))
	watched, err := lesson.Watch(c, harness.Options{Story: true})
	if err != nil {
		t.Fatal(err)
	}
	runner := c.Runner()
	w.replica = runner.Host.Replica
	if _, err := runner.RunCase(c, harness.Options{Watch: w}); err != nil {
		t.Fatal(err)
	}

	for _, p := range watched.Report.JSON().Phases {
		for _, listed := range p.Faults {
			text, _, _ := strings.Cut(listed, " (")
			if !slices.Contains(w.acting[p.From], text) {
				t.Fatalf("%q does not act at %v\n%s", listed, p.From, watched.Report.Story())
			}
		}
	}
	check(watched)
}
