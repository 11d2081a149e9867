package lesson

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"schism/scenarios/tool/lesson/internal/film"
)

// student draws the moves of the page's controls, in the form of movesOf.
type student struct {
	*rand.Rand
	task *Challenge
	// sides holds the side of each server after the moves so far.
	sides []int
}

func (s *student) pick(all ...string) string { return all[s.IntN(len(all))] }

// on returns the numbers of the servers of side k.
func (s *student) on(k int) (numbers []string) {
	for i, side := range s.sides {
		if side == k {
			numbers = append(numbers, strconv.Itoa(i+1))
		}
	}
	return numbers
}

// regroup returns the move that makes a partition. Any numbers order its sides from left to right.
func (s *student) regroup(sideOf func(i int) int) string {
	for i := range s.sides {
		s.sides[i] = sideOf(i)
	}
	var parts []string
	for _, k := range slices.Compact(slices.Sorted(slices.Values(s.sides))) {
		parts = append(parts, strings.Join(s.on(k), " "))
	}
	return cmp.Or(strings.Join(parts[:len(parts)-1], " | "), "heal")
}

// drag moves one server across a cut. In a healthy network it makes a new side, on the left or on the right.
func (s *student) drag() string {
	dragged, parts := s.IntN(len(s.sides)), slices.Max(s.sides)+1
	goal := 2*s.IntN(2) - 1
	if parts > 1 {
		goal = (s.sides[dragged] + 1 + s.IntN(parts-1)) % parts
	}
	s.sides[dragged] = goal
	return s.regroup(func(i int) int { return s.sides[i] })
}

// impair uses the menu for the links of a server.
func (s *student) impair() string {
	i := s.IntN(len(s.sides))
	own := strconv.Itoa(i + 1)
	others := slices.DeleteFunc(s.on(s.sides[i]), func(n string) bool { return n == own })
	if len(others) == 0 {
		return s.drag()
	}
	other := s.pick("{n"+strings.Join(others, " n")+"}", "n"+s.pick(others...))
	return strings.ReplaceAll(s.pick("cut LINK", "cut LINK", "links LINK loss 50%", "links LINK latency 400ms",
		"links LINK duplicate 100% within 50ms", "links LINK reorder 50% within 200ms",
		"mend LINK and reset links LINK"), "LINK", s.pick(other+" -> n"+own, "n"+own+" -> "+other))
}

func (s *student) move() string {
	n := len(s.sides)
	client, server := s.pick("c1", "c1", "c2", "c2", "c3"), fmt.Sprint(" n", 1+s.IntN(n))
	switch kind := s.IntN(20); {
	case kind < 5:
		return s.drag()
	case kind < 6:
		return s.regroup(func(i int) int { return 3 * i / n })
	case kind < 7:
		return s.regroup(func(i int) int { return min(1, (i+1)%n/(n/2)) })
	case kind < 8:
		return "heal"
	case kind < 11:
		leader := fmt.Sprint(" n", n)
		return s.pick("crash", "pause", "restart", "resume") + s.pick(server, server, leader)
	case kind < 13:
		return s.impair()
	case kind < 14:
		return s.pick(client+" beside "+strings.Join(s.on(s.IntN(3)), " "), "provoke"+server+" timeout")
	case kind < 18:
		return client + " " + s.pick(fmt.Sprint("put color v", s.IntN(1000)), "write", "delete color", "read", "read")
	case s.task.Start.Protocol == "zab":
		return client + " " + s.pick("lock", "lock", "get color synced")
	}
	return client + " " + s.pick("get color local", "get color rev 2", "compact 3")
}

// randomAttempt returns some random moves at a task. Such moves alone rarely come near the goal, so it mostly mixes
// them into a part of a known attempt.
func randomAttempt(c *Challenge, start *film.Film, seed uint64) string {
	s := student{Rand: rand.New(rand.NewPCG(seed, 0)), task: c}
	for i := range start.Servers {
		s.sides = append(s.sides, start.Network.At(start.End).SideOf(i))
	}

	known := attempts[slices.IndexFunc(attempts, func(a attemptsAt) bool { return a.name == c.Name })]
	lines := strings.Split(s.pick(slices.Concat(known.right, known.right, known.misses)...), "; ")
	lines = lines[:min(len(lines), s.IntN(2*len(lines)+1))]

	var moves []string
	ms := int(max(c.begin, time.Duration(lastMove(&c.Start, start))).Milliseconds())
	if c.begin > 3*time.Second && s.IntN(4) == 0 { // the student goes back, to a time before the prepared write
		ms -= 1500
	}
	for extra := 1 + s.IntN(4); extra > 0 || len(lines) > 0; {
		var what string
		if s.IntN(extra+len(lines)) < extra {
			extra--
			ms += []int{0, 0, 0, s.IntN(50), s.IntN(600), s.IntN(2500)}[s.IntN(6)]
			what = s.move()
		} else {
			at, rest, _ := strings.Cut(lines[0], " ")
			planned, _ := strconv.Atoi(at)
			ms = max(ms, planned)
			what = rest
			lines = lines[1:]
		}
		if what == "heal" {
			clear(s.sides)
		} else if strings.Trim(what, "123456789 |") == "" {
			s.sides = sidesOf(what, len(s.sides))
		}
		moves = append(moves, fmt.Sprint(ms, " ", what))
	}
	return strings.Join(moves, "; ")
}

// randomAttempts is the number of attempts at each task.
var randomAttempts uint64 = 15

// With -v, this test prints the random attempts that solve a task.
func TestGradesOfRandomMovesAgreeWithTheStage(t *testing.T) {
	for _, c := range slices.Concat(Challenges, exercises) {
		t.Run(c.Name, func(t *testing.T) {
			start := filmsOf(t, c.Start)[0]
			for seed := range randomAttempts {
				checkGrade(t, &c, randomAttempt(&c, start, seed))
			}
		})
	}
}
