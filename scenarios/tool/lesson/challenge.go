package lesson

import (
	"fmt"
	"slices"
	"time"

	"schism/scenarios/internal/cases/scheduletext"
	"schism/scenarios/tool/lesson/internal/film"
	"schism/sim"
)

// Challenge is a task for the reader of the page. Whether it is solved is decided by the run.
type Challenge struct {
	// Name is the name in links, such as "freeze".
	Name string `json:"name"`
	// Title and Task describe the situation that the reader must bring about.
	Title string `json:"title"`
	Task  string `json:"task"`
	// Question is asked before the reader tries; Right is the index of the right one in Answers.
	Question string   `json:"question"`
	Answers  []string `json:"answers"`
	Right    int      `json:"right"`
	// Par is the number of moves in the solution.
	Par int `json:"par"`
	// Why explains the result, once it is solved.
	Why string `json:"why"`
	// Start is the run that the reader changes, Solution one that solves the challenge. Only the page for teachers
	// shows the solution.
	Start    Experiment `json:"start"`
	Solution Experiment `json:"solution"`

	// goal returns the result of a run that solves or misses the challenge. For any other run it returns nil, and hint
	// names the next move.
	goal func(f *film.Film) *result
	hint func(s situation) string
	// The reader begins at the time begin, and moves lead from Start to Solution.
	begin time.Duration
	moves []move
	// panel is the view beside the stage; see step.
	panel string
	// hasOpenQuorums is set if the reader may choose the sizes of the quorums.
	hasOpenQuorums bool
}

// Grade is the result of a try.
type Grade struct {
	Solved bool `json:"solved"`
	// Text describes how the run solves the challenge, or gives a hint.
	Text string `json:"text"`
}

// result is a grade, with the time at which the goal is reached or missed.
type result struct {
	Grade
	At sim.Time `json:"at"`
	// Missed is set if the attempt has ended without reaching the goal. A hint, in contrast, names the next move.
	Missed bool `json:"missed"`
	// Hints holds the hint for each time from the last move on, unless the run is solved or missed. Text is the first
	// of them, and At the time of the second, if there is one. The page stops playing at each.
	Hints film.Track[string] `json:"hints,omitempty"`
}

// named returns the challenge with the given name in a list, or nil.
func named(all []Challenge, name string) *Challenge {
	if i := slices.IndexFunc(all, func(c Challenge) bool { return c.Name == name }); i >= 0 {
		return &all[i]
	}
	return nil
}

// instructions returns the moves of the solution as sentences.
func (c *Challenge) instructions() (texts []string) {
	for _, m := range c.moves {
		texts = append(texts, m.text)
	}
	return texts
}

// grade decides whether f, the run of x, solves the challenge.
func (c *Challenge) grade(x *Experiment, f *film.Film) result {
	switches := slices.Sorted(slices.Values(x.Switches))
	if c.hasOpenQuorums {
		switches = slices.DeleteFunc(switches, isQuorumSwitch)
	}
	if !slices.Equal(switches, slices.Sorted(slices.Values(c.Start.Switches))) {
		return result{Text: "This task needs its own rules: put the switches back."}
	}
	if x.Servers != c.Start.Servers {
		return result{Text: fmt.Sprintf("This task needs %d servers.", c.Start.Servers)}
	}
	return c.judge(f, max(sim.Time(c.begin), lastMove(x, f)))
}

// judge returns the result of a run, or else its hints from a time on.
func (c *Challenge) judge(f *film.Film, from sim.Time) (r result) {
	if decided := c.goal(f); decided != nil {
		return *decided
	}
	for _, s := range situations(f, min(from, f.End), f.End) {
		if text := c.hint(s); r.Hints == nil || text != r.Hints.At(s.at) {
			r.Hints = append(r.Hints, film.Change[string]{At: s.at, Is: text})
		}
	}
	r.Text = r.Hints[0].Is
	if len(r.Hints) > 1 {
		r.At = r.Hints[1].At
	}
	return r
}

// lastMove returns the time of the last fault or call in f, the run of x.
func lastMove(x *Experiment, f *film.Film) (at sim.Time) {
	schedule, _ := scheduletext.ParseStored(x.Schedule, nil, true, checkFaults) // f has been made from it
	for _, e := range schedule {
		at = max(at, sim.Time(e.When.After))
	}
	for _, op := range f.Ops {
		at = max(at, op.Call)
	}
	return at
}
