package oracle

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"schism/checker"
)

// ErrSilent is the error of a server that does not answer in time.
var ErrSilent = errors.New("no answer")

// Answer is the result of one step of a list, as text without anything that differs from server to server.
type Answer struct {
	Reply string
	// Events are the messages of watches that the step has caused.
	Events []string
}

// String returns the reply and the events, one on each line.
func (a Answer) String() string { return strings.Join(append([]string{a.Reply}, a.Events...), "\n") }

// Transcript has the answers of one side to a list, and the reports of the specification on them.
type Transcript struct {
	Answers []Answer
	Reports []checker.Report
}

// Service is one of schism's services with the real server that it follows.
type Service struct {
	Name string
	// Draw returns the random list of a seed, with at least the given number of steps.
	Draw func(seed uint64, steps int) List
	// Simulated plays a list to a new simulated server.
	Simulated func(List) (Transcript, error)
	// Real plays it to a real server. It may use the expected answers only to decide how long it waits for events.
	Real func(l List, expected []Answer) (Transcript, error)
}

// Difference is a list on which the two sides differ, or whose answers the specification does not accept.
type Difference struct {
	List List
	// Why has both answers to the last step, or the report of the specification.
	Why string
}

// Error returns the list and the reason.
func (d *Difference) Error() string { return strings.Join(d.List, "\n") + "\n" + d.Why }

// Compare plays the list to both sides. It returns nil if they agree, and if the specification accepts both. An error
// means that the list could not be played.
func (s Service) Compare(l List) (*Difference, error) {
	ours, err := s.Simulated(l)
	if err != nil {
		return nil, fmt.Errorf("schism: %w", err)
	}
	theirs, err := s.Real(l, ours.Answers)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", s.Name, err)
	}
	for i := range l {
		if a, b := ours.Answers[i].String(), theirs.Answers[i].String(); a != b {
			return &Difference{l[:i+1], fmt.Sprintf("schism:\n%s%s:\n%s", indent(a), s.Name, indent(b))}, nil
		}
	}
	for _, r := range slices.Concat(theirs.Reports, ours.Reports) {
		if r.Verdict != checker.Valid {
			return &Difference{l, fmt.Sprintf("the specification does not accept the answers: %.500v", r)}, nil
		}
	}
	return nil, nil
}

// Shrink returns a difference from which no single step can be removed.
func (s Service) Shrink(ctx context.Context, d *Difference) *Difference {
	for width := len(d.List) / 2; width > 0; {
		before := len(d.List)
		for at := 0; at+width <= len(d.List) && ctx.Err() == nil; {
			if smaller, _ := s.Compare(slices.Delete(slices.Clone(d.List), at, at+width)); smaller != nil {
				d = smaller
			} else {
				at += width
			}
		}
		if width > 1 || len(d.List) == before {
			width /= 2
		}
	}
	return d
}

// Sample selects random lists: those of the seeds from 1 to Lists, with Steps steps each. Workers are played at once.
type Sample struct{ Lists, Steps, Workers int }

// Hunt compares random lists, and returns the number of steps that agree. It stops at the first [Difference], which it
// returns shrunk, as the error.
func (s Service) Hunt(ctx context.Context, sample Sample) (steps int, err error) {
	running, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	var seeds, agreed atomic.Int64
	var workers sync.WaitGroup
	for range sample.Workers {
		workers.Go(func() {
			for seed := seeds.Add(1); seed <= int64(sample.Lists) && running.Err() == nil; seed = seeds.Add(1) {
				l := s.Draw(uint64(seed), sample.Steps)
				switch d, err := s.Compare(l); {
				case err != nil:
					stop(fmt.Errorf("list %d: %w", seed, err))
				case d != nil:
					stop(d)
				default:
					agreed.Add(int64(len(l)))
				}
			}
		})
	}
	workers.Wait()
	err = context.Cause(running)
	if d, ok := errors.AsType[*Difference](err); ok {
		err = s.Shrink(ctx, d)
	}
	return int(agreed.Load()), err
}
