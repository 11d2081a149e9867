package explain

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"schism/checker"
	"schism/scenarios/harness"
	"schism/scenarios/internal/failure/caseedit"
	"schism/scenarios/internal/faults/interruptions"
	"schism/scenarios/internal/observe/programio"
)

// An explanation observes up to maxRacePoints scheduling points, from raceLookBack before the first interruption on.
const (
	maxRacePoints = 100_000
	raceLookBack  = 200 * time.Millisecond
)

// race is one of the interruptions that a case lists, among the scheduling points of the run.
type race struct {
	programio.Interruption
	points []programio.Point
	// at is the index of the point at which the goroutine is interrupted, or -1 if that point was not observed.
	at int
	// interrupted holds the values of at for all interruptions of the case.
	interrupted map[int]bool
}

// findRaces returns the interruptions that the case lists, in the order in which they happen.
func (q *inquiry) findRaces() []race {
	var seen programio.Observation
	if !q.observe(&seen) || len(seen.Interruptions) == 0 {
		return nil
	}
	since := q.Happening(seen.Interruptions[0].Seq).At.Add(-raceLookBack)
	from := slices.IndexFunc(q.Events, func(e event) bool { return e.At >= since })
	detailed := programio.Observation{From: uint64(from), To: math.MaxUint64, MaxPoints: maxRacePoints}
	if q.observe(&detailed) {
		seen = detailed
	}
	var races []race
	interrupted := map[int]bool{}
	for _, i := range seen.Interruptions {
		at := pointOf(i, seen.Points)
		interrupted[at] = true
		races = append(races, race{Interruption: i, points: seen.Points, at: at, interrupted: interrupted})
	}
	return races
}

// observe repeats the run with programs that report to o, and reports whether that was the same run.
func (q *inquiry) observe(o *programio.Observation) bool {
	r, err := caseedit.Observed(q.of, o).Run(harness.Options{Repeats: true})
	return err == nil && r.Digest == q.report.Digest
}

// pointOf returns the index of the point at which i has happened, or -1.
func pointOf(i programio.Interruption, points []programio.Point) int {
	if len(points) == maxRacePoints && i.PointsBefore == len(points) {
		return -1
	}
	for n, p := range slices.Backward(points[:i.PointsBefore]) {
		if p.Node == i.Node && p.Goroutine == i.Goroutine {
			return n
		}
	}
	return -1
}

// The numbers of other goroutines, and of calls of each, in the description of a race.
const maxRivals, maxRivalCalls = 2, 4

// describe describes the interruption: the goroutine's previous call and the place, the calls of other
// goroutines meanwhile, and its next call. resumed is the event of that call, or 0.
func (r *race) describe() (texts []string, resumed uint64) {
	text := fmt.Sprint("goroutine ", r.Goroutine)
	if r.at < 0 {
		return []string{text + r.verb(cmp.Or(r.Place, "in the standard library"))}, 0
	}
	at := r.points[r.at]
	own := []string{at.Place}
	if p := r.before(at); p.Place != "" {
		text += " passes " + callAt(p) + ", and"
		own = append(own, p.Place)
	}
	where := "at " + callAt(at)
	if strings.HasSuffix(at.Call, "Unlock") { // the scheduling point follows the call, so the lock is free
		where = "after " + callAt(at)
	}
	text += r.verb(where)
	meanwhile, next := r.during()
	texts = []string{text}
	if rivals := r.describeRivals(meanwhile, own); rivals != "" {
		during := "meanwhile "
		if len(r.interrupted) > 1 {
			during = fmt.Sprintf("while goroutine %d waits, ", r.Goroutine)
		}
		texts = append(texts, during+rivals)
	}
	if next.Place != "" {
		texts = append(texts, fmt.Sprintf("then goroutine %d reaches %s", at.Goroutine, callAt(next)))
	}
	return texts, next.Seq
}

// verb returns " is interrupted" or " is delayed for 5ms", followed by where.
func (r *race) verb(where string) string {
	if r.Delay <= interruptions.Overtake {
		return " is interrupted " + where
	}
	return fmt.Sprintf(" is delayed for %v %s", r.Delay, where)
}

// before returns the last point before the interruption at which the goroutine of p is in another call than p.
func (r *race) before(p programio.Point) programio.Point {
	for _, b := range slices.Backward(r.points[:r.at]) {
		if b.Node == p.Node && b.Goroutine == p.Goroutine && callAt(b) != callAt(p) {
			return b
		}
	}
	return programio.Point{}
}

// during returns the points that other goroutines of the process reach while the interruption, or a further one
// within the same call, holds up its goroutine. next is the first point of that goroutine after the call, if any.
func (r *race) during() (meanwhile []programio.Point, next programio.Point) {
	at := r.points[r.at]
	held := true
	for n := r.at + 1; n < len(r.points); n++ {
		p := r.points[n]
		switch {
		case p.Node != at.Node:
		case p.Goroutine != at.Goroutine:
			if held {
				meanwhile = append(meanwhile, p)
			}
		case callAt(p) == callAt(at):
			held = r.interrupted[n]
		default:
			return meanwhile, p
		}
	}
	return meanwhile, programio.Point{}
}

// hasRival reports whether another goroutine passes the place of the interruption, or the one before it.
func (r *race) hasRival() bool {
	if r.at < 0 {
		return false
	}
	at := r.points[r.at]
	meanwhile, _ := r.during()
	places := []string{at.Place, r.before(at).Place}
	return slices.ContainsFunc(meanwhile, func(p programio.Point) bool { return slices.Contains(places, p.Place) })
}

// describeRivals describes the calls of the goroutines with the given points. If some of them pass one of the places
// own, which begin with that of the interruption, it describes only these, each from the first such place on.
func (r *race) describeRivals(points []programio.Point, own []string) string {
	shares := func(p programio.Point) bool { return slices.Contains(own, p.Place) }
	anyShares := slices.ContainsFunc(points, shares)
	var first []programio.Point
	calls := map[int64][]string{}
	for _, p := range points {
		if calls[p.Goroutine] == nil {
			if len(first) == maxRivals || anyShares && !shares(p) {
				continue
			}
			first = append(first, p)
		}
		if list := calls[p.Goroutine]; len(list) < maxRivalCalls && !slices.Contains(list, callAt(p)) {
			calls[p.Goroutine] = append(list, callAt(p))
		}
	}
	var texts []string
	for _, p := range first {
		who := fmt.Sprint("goroutine ", p.Goroutine)
		if b := r.before(p); shares(b) && b.Place != own[0] {
			who += ", which has passed " + placeOf(b) + " too,"
		}
		texts = append(texts, who+" reaches "+strings.Join(calls[p.Goroutine], ", then "))
	}
	return strings.Join(texts, ", and ")
}

// statements maps the functions of the runtime to the statements for which the compiler calls them.
var statements = map[string]string{"runtime.closechan": "close", "runtime.chansend1": "a send",
	"runtime.chanrecv1": "a receive", "runtime.chanrecv2": "a receive", "runtime.selectgo": "select",
	"runtime.selectnbsend": "select", "runtime.selectnbrecv": "select"}

// callAt returns "sync.Mutex.Lock (store.go:31 from main.go:12)".
func callAt(p programio.Point) string {
	name, known := statements[p.Call]
	if !known {
		name = strings.NewReplacer("(*", "", ")", "", "[...]", "").Replace(p.Call[strings.LastIndex(p.Call, "/")+1:])
	}
	return fmt.Sprintf("%s (%s)", name, placeOf(p))
}

// placeOf returns the place of p with its caller. If a helper takes a lock, the mistake is often in that caller.
func placeOf(p programio.Point) string {
	if p.From == "" {
		return p.Place
	}
	return p.Place + " from " + p.From
}

// maxRacing is the greatest number of interruptions in a cluster that count as a race. A race shrinks to one or two,
// and a case that needs more has kept them for its timing.
const maxRacing = 2

// showRaces adds the interruptions that the case lists to their steps. It returns the steps with which the report
// should open.
func (q *inquiry) showRaces() (opening []*event) {
	races := q.findRaces()
	for _, r := range races {
		e := q.Happening(r.Seq)
		if len(races) > maxRacing && q.endsInWaiting() && e.At > q.haltedAt() {
			continue // it has only changed the timing of the wait
		}
		if len(races) > maxRacing && q.isInOtherProcess(e) {
			continue // it has only changed the timing of the messages to the process that fails
		}
		texts, resumed := r.describe()
		e.addOutcome(didDecide)
		e.Said = append(e.Said, texts[0])
		crashed := strings.Contains(q.violation.ID, ":")
		if !crashed && len(q.states) > 1 && (!r.hasRival() || len(races) > maxRacing) {
			continue // it has only changed the timing between the servers
		}
		e.remarks = append(e.remarks, texts[1:]...)
		if !slices.Contains(opening, e) {
			q.remarkOnOverlap(e, resumed)
			opening = append(opening, e)
		}
	}
	if len(opening) > 0 && mayRun(q.of) && q.passesWithoutInterruptions() {
		last := opening[len(opening)-1]
		these := "this interruption, the only one of the run"
		if len(races) > 1 {
			these = fmt.Sprintf("the %d interruptions of the run", len(races))
		}
		last.remark("without %s, there is no such violation", these)
	}
	return opening
}

// remarkOnOverlap lists the operations that are open between the step e and the event resumed.
func (q *inquiry) remarkOnOverlap(e *event, resumed uint64) {
	var open []string
	for _, op := range q.report.History {
		if op.CallSeq <= max(resumed, e.Seq) && op.ReturnSeq > e.Seq {
			input := InputText(q.report.Scenario, op.Input)
			open = append(open, fmt.Sprint(op.Client, " ", Shortened(input, MaxSliceCall)))
		}
	}
	if len(open) > 1 && len(open) <= maxContext {
		e.remark("these operations overlap: %s", strings.Join(open, ", "))
	}
}

func (q *inquiry) passesWithoutInterruptions() bool {
	c := caseedit.Inputs(q.of)
	c.Interruptions = []string{}
	r, err := c.Run(harness.Options{Repeats: true})
	return err == nil && r.Verdict != checker.Unknown && r.ID() != q.report.ID()
}
