package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"schism/scenarios/internal/oracle/internal/agreement"
	"schism/scenarios/internal/oracle/internal/script"
)

// This file plays the script of the flag -run, which is an operator's own.

func (r *recorder) ownScript(names []string) ([]script.Script, error) {
	if len(names) > 0 {
		return nil, errors.New("-run takes its arguments as one word, and no names of scripts")
	}
	s, err := script.Parse(r.own)
	if err != nil {
		return nil, err
	}
	_, err = s.Lines()
	return []script.Script{s}, err
}

// compare prints each real run of a script, and then the result of the model with the times of that run.
func (r *recorder) compare(ctx context.Context, s script.Script) error {
	recording, err := r.playTwice(ctx, s)
	if err != nil {
		return err
	}

	lines, _ := s.Lines() // ownScript has checked them
	noHarm := "none was seen"
	if !slices.ContainsFunc(lines, script.Line.IsCall) {
		noHarm = "not checked, since the script has no calls"
	}

	for i, take := range recording.Takes {
		harm := agreement.HarmOf(s, take)
		fmt.Printf("run %d on %s\n%v", i+1, recording.Release, take)
		fmt.Println("lost write:", cmp.Or(harm.Loss, noHarm))
		fmt.Println("split-brain:", cmp.Or(harm.SplitBrain, noHarm))

		run, err := agreement.Play(s, take)
		if err != nil {
			return err
		}
		f := agreement.Examine(s, take, run)
		fmt.Printf("model: %v, from: %s\n", f.Verdict, run.Command)
		fmt.Println("differences from the model:", len(f.Differences))
		for _, line := range slices.Concat(f.Differences, f.Notices) {
			fmt.Println("   ", line)
		}
		fmt.Println()
	}
	return nil
}
