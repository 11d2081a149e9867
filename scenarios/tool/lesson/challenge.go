package lesson

import (
	"slices"
	"time"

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

	// goal grades a run. The reader begins at the time begin, and moves lead from Start to Solution.
	goal  func(f *film.Film) result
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
	// Later, if not empty, replaces a hint from the time At on.
	Later string `json:"later"`
}

// until returns a hint that another one replaces at a time, unless that is film.Never. The page stops playing there.
func (r result) until(at sim.Time, later string) result {
	if at != film.Never {
		r.At, r.Later = at, later
	}
	return r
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
		return hint("This task needs its own rules: put the switches back.")
	}
	if x.Servers != c.Start.Servers {
		return hint("This task needs %d servers.", c.Start.Servers)
	}
	return c.goal(f)
}
