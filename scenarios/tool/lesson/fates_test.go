package lesson_test

import (
	"flag"
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"schism/checker"
	"schism/raft/kvserver"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/tool/lesson"
	"schism/scenarios/tool/lesson/internal/film"
	"schism/scenarios/tool/recording"
	"schism/sim"
	"schism/zab/zkserver"
)

// drawnFault is a line of a script, with a test of the world that holds while the line acts.
type drawnFault struct {
	text string
	// acts is nil for a repair, and for a fault that lasts until the recovery.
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
	isAnyDown := func(v sim.View) bool {
		return slices.ContainsFunc(v.Servers(), func(n sim.NodeID) bool { return !v.Up(n) })
	}
	hasDiskFault := func(v sim.View) bool {
		return slices.ContainsFunc(v.Servers(), func(n sim.NodeID) bool { return v.Condition(n) != sim.Sound })
	}
	latency := time.Duration(40+line) * time.Millisecond
	all := []drawnFault{
		{"isolate leader", anyLink(sim.View.IsCut)},
		{"split leader+1 | rest", anyLink(sim.View.IsCut)},
		{"crash " + n.String(), isDown(n)},
		{"crash all losing 100%", isAnyDown},
		{"crash leader losing 100%", isAnyDown},
		{"crash " + n.String() + " losing 100%", isDown(n)},
		{"pause " + n.String(), func(v sim.View) bool { return v.Paused(n) }},
		{fmt.Sprintf("links %s -> all latency %v", n, latency),
			hasLink(func(l sim.Link) bool { return l.Max == latency })},
		{fmt.Sprintf("links all loss %d%%", 2+line), hasLink(func(l sim.Link) bool {
			return l.Loss == sim.Always/100*sim.Ratio(2+line)
		})},
		{"disk all sync 400ms", hasDiskFault},
		{"heal", nil}, {"restart all", nil}, {"reset links all", nil}, {"restart " + n.String(), nil},
	}
	return all[rapid.IntRange(0, len(all)-1).Draw(t, "fault")]
}

// witness looks into the world by itself, without the code of the tracker.
type witness struct {
	replica func(sim.Machine) checker.Replica
	// newServer returns a server that has not started, and write is the text of a write to the key "k%d".
	newServer func(id sim.NodeID, all []sim.NodeID) sim.Machine
	write     string
	faults    []drawnFault
	// lines is the number of those writes.
	lines int
	// committed and logged hold the texts of entries.
	committed, logged map[string]bool
	// holdings lists for each server the writes in its log or its snapshot, after each event that has changed them.
	holdings [5][]holding
	// outlines holds the bounds and the last reign of each log. Most steps change none, and need no second look.
	outlines [5][4]checker.Position
	// acting holds the faults whose test holds after the events of each instant with a fault.
	acting map[time.Duration][]string
}

type holding struct {
	at     sim.Time
	writes []string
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
	for _, n := range v.Servers() {
		switch {
		case n == s.Node && s.Machine != nil:
			w.read(s, n, s.Machine)
		case !v.Up(n) && (s.Event.Kind == sim.Faulted || s.Event.Kind == sim.Crashed):
			restarted := w.newServer(n, v.Servers())
			restarted.Step(s.At, sim.Event{Kind: sim.Start, Disk: v.Disk(n)}, &sim.Effects{})
			w.read(s, n, restarted)
		}
	}
	return nil
}

// read records the writes that m, the machine of the server n, has in its log or in its store.
func (w *witness) read(s *sim.StepInfo, n sim.NodeID, m sim.Machine) {
	var writes []string
	log := w.replica(m).(checker.Described)
	reign, _, _ := log.EntryAt(log.LastPosition())
	outline := [...]checker.Position{log.FirstPosition(), log.CommittedPosition(), log.LastPosition(),
		checker.Position(reign)}
	if outline == w.outlines[n.Number()-1] {
		return
	}
	w.outlines[n.Number()-1] = outline

	for p := log.FirstPosition(); p <= log.LastPosition(); p++ {
		text := log.EntryText(p)
		writes = append(writes, text)
		w.logged[text] = true
		w.committed[text] = w.committed[text] || p <= log.CommittedPosition()
	}
	if log.FirstPosition() > 1 {
		contents := log.(interface{ Contents() map[string]string }).Contents()
		for i := range w.lines {
			if key := fmt.Sprint("k", i); contents[key]+contents["/"+key] != "" {
				writes = append(writes, fmt.Sprintf(w.write, i))
			}
		}
	}

	all := &w.holdings[n.Number()-1]
	if len(*all) == 0 || !slices.Equal((*all)[len(*all)-1].writes, writes) {
		*all = append(*all, holding{s.At, writes})
	}
}

// has reports whether a server has a write after all events of an instant.
func (w *witness) has(server int, write string, at sim.Time) (has bool) {
	for _, h := range w.holdings[server] {
		if h.at <= at {
			has = slices.Contains(h.writes, write)
		}
	}
	return has
}

const (
	inNoLog     = "in no log"
	uncommitted = "uncommitted"
	committed   = "committed"
	removed     = "removed"
	lost        = "lost"
)

func (w *witness) fate(write string) string {
	isHeld := false
	for i := range w.holdings {
		isHeld = isHeld || w.has(i, write, sim.Never)
	}
	switch {
	case w.committed[write] && isHeld:
		return committed
	case w.committed[write]:
		return lost
	case isHeld:
		return uncommitted
	case w.logged[write]:
		return removed
	}
	return inNoLog
}

// checkPictures compares the logs, the labels and the data of the film, and the report's table, with the servers. It
// looks at the write of a line, at the instant of each fault.
func (w *witness) checkPictures(t *rapid.T, f *film.Film, report *recording.Recording, line int) {
	write, key := fmt.Sprintf(w.write, line), fmt.Sprint("k", line)
	for _, instant := range slices.Sorted(maps.Keys(w.acting)) {
		at := sim.Time(instant)
		for i := range w.holdings {
			has := w.has(i, write, at)
			texts, isCompacted := logInReport(report, i, at)
			if isListed := slices.Contains(texts, write); isListed && !has || has && !isListed && !isCompacted {
				t.Fatalf("at %v, n%d has %s: %v; the report lists %q", at, i+1, write, has, texts)
			}
			if at > f.End {
				continue
			}

			store, log := f.Stores[i].At(at), f.Servers[i].At(at).Log
			place := slices.IndexFunc(log, func(e int) bool { return f.Entries[e].Text == key+" = v" })
			isApplied := place >= 0 && place < store.Applied
			isRow := slices.ContainsFunc(store.Rows, func(r film.Row) bool { return path.Base(r.Key) == key })
			isLabel := store.Copy == key+" = v"
			switch {
			case has != (place >= 0):
				t.Fatalf("at %v, n%d has %s: %v; its log in the film differs", at, i+1, write, has)
			case isRow != isApplied && (isRow || store.Omitted == 0),
				isLabel != isApplied && f.Key == key && store.Copy != film.NotApplied:
				t.Fatalf("at %v, n%d has applied %s: %v; the film shows %+v", at, i+1, write, isApplied, store)
			}
		}
	}
}

// logInReport returns the entries that the report's table shows for a server after all events of an instant.
func logInReport(r *recording.Recording, server int, at sim.Time) (texts []string, isCompacted bool) {
	var log []int
	for _, s := range r.States[server] {
		if s.Event > 0 && r.Events.At[s.Event-1] > at {
			break
		}
		log = slices.DeleteFunc(log, func(e int) bool { return r.Entries[e].Position < s.First })
		log = append(log[:min(len(log), s.Keep)], s.Add...)
		isCompacted = s.First > 1
	}
	for _, e := range log {
		texts = append(texts, r.Entries[e].Text)
	}
	return texts, isCompacted
}

// fateInTimeline returns the last fate that the timeline has for a write.
func fateInTimeline(r *harness.Report, write string) string {
	fate := inNoLog
	verb := regexp.MustCompile(
		`gets the answer|commits|has committed|removed|was committed|not been committed|ha(s|ve) "`)
	for _, m := range r.Moments {
		switch is := verb.FindString(m.Text); {
		case !strings.Contains(m.Text, `"`+write+`"`) || is == "":
		case is == "removed":
			fate = removed
		case is == "was committed":
			fate = lost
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
			if fate != lost { // the answer may have been in flight
				fate = committed
			}
		case b.Kind == film.KindDrop && b.Entry.Committed > b.At:
			if fate != committed && fate != lost { // the client has sent the write twice
				fate = removed
			}
		case b.Kind == film.KindDrop && f.Holders(b.Entry, b.At) == nil:
			fate = lost
		case b.Kind == film.KindNote:
			fate = uncommitted
		}
	}
	return fate
}

// drawScript draws faults for w, each with a write at the leader just before it.
func drawScript(t *rapid.T, w *witness, warmUp string) string {
	var script []string
	for c := range 4 { // a client that has no session yet would rarely get its write into a log
		script = append(script, fmt.Sprintf("1s call %s by c%d", warmUp, c+1))
	}
	// Without such a disk, a power loss must hit the 2 ms of a sync to destroy a write.
	if disk := rapid.SampledFrom([]string{"", "", "sync 300ms", "lying"}).Draw(t, "disk"); disk != "" {
		script = append(script, "1.5s disk all "+disk)
		w.faults = append(w.faults, drawnFault{text: "disk all " + disk})
	}

	at := 2 * time.Second
	w.lines = rapid.IntRange(1, 5).Draw(t, "lines")
	for i := range w.lines {
		f := drawFault(t, i)
		w.faults = append(w.faults, f)
		duration := ""
		if f.acts != nil {
			duration = rapid.SampledFrom([]string{"", "", " for 1.5s"}).Draw(t, "duration")
		}
		lead := rapid.SampledFrom([]time.Duration{0, 5e6, 100e6}).Draw(t, "lead")
		script = append(script, fmt.Sprintf("%v %s%s", at, f.text, duration),
			fmt.Sprintf("%v call "+w.write+" at leader by c%d", at-lead, i, 1+i%4))
		at += rapid.SampledFrom([]time.Duration{300e6, 1e9, 3e9}).Draw(t, "pause")
	}

	// The recovery restarts all other servers.
	if dead := rapid.SampledFrom([]string{"", "", "n5", "all"}).Draw(t, "dead"); dead != "" {
		script = append(script, fmt.Sprintf("%v crash %s forever", at, dead))
		w.faults = append(w.faults, drawnFault{text: "crash " + dead + " forever"})
	}
	return strings.Join(script, "; ")
}

// drawnScripts is the number of scripts for each protocol, unless the flag -rapid.checks sets another.
var drawnScripts = 25

func TestTimelineFilmAndLogsAgreeOnEachWrite(t *testing.T) {
	if checks := flag.Lookup("rapid.checks"); checks.Value.String() == checks.DefValue {
		checks.Value.Set(strconv.Itoa(drawnScripts))
		t.Cleanup(func() { checks.Value.Set(checks.DefValue) })
	}
	for _, tt := range []struct {
		system, write string
		// warmUp is a write without a key of its own, so that the servers' labels show the first drawn write.
		warmUp    string
		newServer func(sim.NodeID, []sim.NodeID) sim.Machine
	}{
		{"raft/kv", "put k%d v", "txn {} then {put a v} else {}", func(id sim.NodeID, all []sim.NodeID) sim.Machine {
			return kvserver.NewServer(kvserver.DefaultConfig(id, all))
		}},
		{"zab/zk", "create /k%d v", "create /a- v persistent-sequential",
			func(id sim.NodeID, all []sim.NodeID) sim.Machine {
				return zkserver.NewServer(zkserver.DefaultConfig(id, all))
			}},
	} {
		t.Run(tt.system, func(t *testing.T) {
			t.Parallel()
			seen := map[string]int{}
			rapid.Check(t, func(t *rapid.T) {
				w := &witness{newServer: tt.newServer, write: tt.write, committed: map[string]bool{},
					logged: map[string]bool{}, acting: map[time.Duration][]string{}}
				script := drawScript(t, w, tt.warmUp)
				t.Log(script)
				r, report := w.watch(t, scenarios.Must(tt.system+"/calm").WithFaults(script),
					harness.Options{PastViolations: strings.Contains(script, "lying")})
				for i := range w.lines {
					write := fmt.Sprintf(tt.write, i)
					want := w.fate(write)
					told := fateInTimeline(r.Report, write)
					shown := fateInFilm(r.Film, fmt.Sprintf("k%d = v", i))
					if told != want || shown != want {
						t.Fatalf("%s is %s; the timeline has %q, the film %q\n%s", write, want, told, shown,
							r.Report.Story())
					}
					w.checkPictures(t, r.Film, report, i)
					seen[want]++
				}
			})
			t.Log(seen)
		})
	}
}

// watch films, records and observes a run, and checks the faults in its table of phases.
func (w *witness) watch(t *rapid.T, s *scenarios.Scenario, o harness.Options) (*lesson.Watched, *recording.Recording) {
	c := harness.DrawCase(s, 1, sim.NewSeeded(rapid.Uint64Range(1, 9).Draw(t, "seed")))
	w.replica = c.Scenario.System.Replica
	watched, err := lesson.Watch(c, harness.Options{Story: true, PastViolations: o.PastViolations, Watch: w})
	if err != nil {
		t.Fatal(err)
	}
	report, err := recording.Of(c, o)
	if err != nil {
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
	return watched, report
}
