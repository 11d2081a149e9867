package lesson

// This file makes the table of the chapter on quorums: the fate of one write under every split, at every instant.

import (
	"errors"
	"slices"
	"time"

	"schism/nemesis"
	"schism/scenarios/internal/faults/ranges"
	"schism/scenarios/tool/lesson/internal/film"
	"schism/sim"
)

// splitWrite is the run that the table divides. c1 asks the leader n5, and reaches all servers in every split.
var splitWrite = blue("raft", 5).with(ask(2000, 1, "put color green"), heal(5000))

// splitTable is the table of a sweep over splitWrite.
type splitTable struct {
	// Run has no split, and its leader gets the write at From.
	Run  Experiment `json:"run"`
	From sim.Time   `json:"from"`
	// Columns lists the moments before which a split begins.
	Columns []ranges.Column `json:"columns"`
	Rows    []splitRow      `json:"rows"`
}

// splitRow has a cell for each column. Neighbours are the same run if the message between them does not cross the cut.
type splitRow struct {
	Sides       [][]sim.NodeID `json:"sides"`
	KeepsLeader bool           `json:"keepsLeader"`
	Cells       []*ranges.Cell `json:"cells"`
}

// sweepWrite tries every split from the leader's append of green until the last follower has acknowledged it.
func sweepWrite() (*splitTable, error) {
	base, err := writeToSweep()
	if err != nil {
		return nil, err
	}
	plan, err := ranges.NewPlan(base)
	if err != nil {
		return nil, err
	}
	for i, run := range plan.Runs {
		x := splitWrite
		x.Schedule += run.Line.String()
		f, err := x.film()
		if err != nil {
			return nil, err
		}
		plan.Record(i, ranges.Result{Outcome: fateOfLastWrite(f)})
	}

	table := &splitTable{Run: splitWrite, From: plan.From, Columns: plan.Table.Columns}
	table.Rows = make([]splitRow, len(plan.Table.Rows))
	for i, row := range plan.Table.Grid().Rows {
		run := slices.IndexFunc(plan.Runs, func(r ranges.Run) bool { return r.Line.Do.String() == row.Title })
		table.Rows[i] = splitRow{Sides: plan.Runs[run].Line.Do.(nemesis.Split).Groups,
			KeepsLeader: plan.Table.Rows[i].KeepsLeader, Cells: row.Cells}
	}
	return table, nil
}

// writeToSweep returns the base run of the table, with the moments of its write.
func writeToSweep() (*ranges.Base, error) {
	f, err := splitWrite.film()
	if err != nil {
		return nil, err
	}
	write := f.Ops[len(f.Ops)-1]
	from := firstInstant(f, func(at sim.Time) bool { return f.Holders(f.Entries[len(f.Entries)-1], at) != nil })
	until := firstInstant(f, func(at sim.Time) bool {
		match := f.Servers[write.Server].At(at).Match
		return match != nil && slices.Min(match) == len(f.Entries)
	})
	if until == film.Never {
		return nil, errors.New("the write of the table of splits has not reached all servers")
	}

	c, err := splitWrite.cluster()
	if err != nil {
		return nil, err
	}
	c.Moments = &sim.Moments{From: from, Until: until.Add(time.Microsecond), IsListed: true}
	if _, err := film.Of(c); err != nil {
		return nil, err
	}
	anySplit, err := nemesis.ParseFault("split any")
	if err != nil {
		return nil, err
	}

	line := nemesis.Entry{When: sim.Trigger{After: from.Sub(0)}, Until: c.Moments.Until.Sub(0), Do: anySplit}
	base := &ranges.Base{Line: line, Moments: c.Moments, Leader: sim.Server(write.Server + 1)}
	for i := range c.Servers {
		base.Servers = append(base.Servers, sim.Server(i+1))
	}
	return base, nil
}

// fateOfLastWrite returns the fate of the last operation of a run.
func fateOfLastWrite(f *film.Film) ranges.Outcome {
	write := f.Ops[len(f.Ops)-1]
	switch {
	case write.Succeeded():
		return ranges.Acknowledged
	case slices.ContainsFunc(f.Entries, func(e *film.Entry) bool { return e.Op == write && e.Committed != film.Never }):
		return ranges.Kept
	}
	return ranges.Gone
}
