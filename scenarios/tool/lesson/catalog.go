package lesson

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"schism/scenarios/tool/lesson/internal/film"
	"schism/sim"
)

// chapter is a short sequence of steps. Some ask for a prediction, and the last one sets a task.
type chapter struct {
	Name  string `json:"name"`
	Title string `json:"title"`
	Steps []step `json:"steps"`
	// Outcome is the answer to the task of the last step. Solution is a run that shows it, and Moves lead to that run.
	Outcome  string     `json:"outcome"`
	Solution Experiment `json:"solution"`
	Moves    []string   `json:"moves"`
}

// step is a text about one instant of a run. testdata/chapters.txt lists each text beside the facts of that instant.
type step struct {
	// Link is the name of the step in links. The released steps are numbered from 1, so a step that is inserted among
	// them needs a name.
	Link string `json:"link"`
	// Text makes one point in at most 40 words, and marks new terms with asterisks.
	Text string `json:"text"`
	// Details holds the remarks that the point does not need. The page shows them on a card, on request.
	Details string `json:"details"`
	// Run may have the protocol "both". Without a protocol, it is the run of the step before. The last step of a
	// chapter has the start of its exercise.
	Run Experiment `json:"run"`
	// At is ms milliseconds after the first sentence of the run that contains cue. The empty cue matches at the start.
	At  sim.Time `json:"at"`
	cue string
	ms  int
	// Focus lists the things that the text is about, which the page highlights; see web/focus.js.
	Focus string `json:"focus"`
	// Panel is the view beside the stage: "logs", "data", "sizes", "overlap", "splits", "comparison", or none.
	Panel    string `json:"panel"`
	Messages bool   `json:"messages"`
	// Answers is set if the step asks for a prediction, and Right is the index of the one that the next step shows.
	Answers []string `json:"answers,omitempty"`
	Right   int      `json:"right"`
	// Row is the row of the comparison that the step shows: the topic, etcd, ZooKeeper.
	Row []string `json:"row"`
}

// films runs the experiment of a step with each of its protocols.
func (s *step) films() ([]*film.Film, error) {
	var films []*film.Film
	for _, x := range s.Run.byProtocol() {
		f, err := x.film()
		if err != nil {
			return nil, err
		}
		films = append(films, f)
	}
	return films, nil
}

// byProtocol returns x, or a copy for each protocol if that of x is "both".
func (x Experiment) byProtocol() []Experiment {
	if x.Protocol != "both" {
		return []Experiment{x}
	}
	all := []Experiment{x, x}
	all[0].Protocol = "raft"
	all[1].Protocol = "zab"
	return all
}

// chapters returns the chapters, with the run and the time of each step.
func chapters() (all []chapter, err error) {
	all = []chapter{splitBrainChapter(), quorumChapter(), electionChapter(), replicationChapter(), etcdChapter(),
		zooKeeperChapter(), comparisonChapter()}
	for k, c := range all {
		task := named(exercises, c.Name)
		all[k].Outcome, all[k].Solution, all[k].Moves = task.Why, task.Solution, task.instructions()
		c.Steps[len(c.Steps)-1].Run = task.Start
		var films []*film.Film
		number := 0
		for i := range c.Steps {
			s := &c.Steps[i]
			if s.Link == "" {
				number++
				s.Link = strconv.Itoa(number)
			}
			if s.Run.Protocol == "" {
				s.Run = c.Steps[i-1].Run
			} else if films, err = s.films(); err != nil {
				return nil, fmt.Errorf("chapter %s, step %d: %w", c.Name, i+1, err)
			}
			story := films[len(films)-1].Beats
			found := slices.IndexFunc(story, func(b film.Beat) bool { return strings.Contains(b.Text, s.cue) })
			if found < 0 {
				return nil, fmt.Errorf("chapter %s, step %d: the run has no sentence with %q", c.Name, i+1, s.cue)
			}
			s.At = story[found].At.Add(time.Duration(s.ms) * time.Millisecond)
		}
	}
	return all, nil
}

// opening is the run with which the page opens, and with which free play begins.
var opening = blue("raft", 5).with(split(2200, 1, 5), ask(2300, 1, "put color green"), ask(3000, 2, "delete color"),
	heal(6500))

// Catalog returns the content of the page, for encoding/json: the chapters, challenges and switches, the table of
// splits, and the film of the opening, which the page shows before its engine has started.
func Catalog() (any, error) {
	type challenge struct {
		Challenge
		Begin time.Duration `json:"begin"`
		Panel string        `json:"panel"`
		Moves []string      `json:"moves"`
	}
	var challenges []challenge
	for _, c := range Challenges {
		challenges = append(challenges, challenge{c, c.begin, c.panel, c.instructions()})
	}
	all, err := chapters()
	if err != nil {
		return nil, err
	}
	splits, err := sweepWrite()
	if err != nil {
		return nil, err
	}
	first, err := opening.film()
	return map[string]any{"chapters": all, "challenges": challenges, "switches": Switches(), "opening": opening,
		"film": first, "splits": splits}, err
}
