package ranges

import (
	"cmp"
	"slices"
	"time"

	"schism/nemesis"
	"schism/scenarios/internal/faults/classify"
	"schism/sim"
)

// Table holds the results of one sweep. It is a part of the JSON of a hunt, and so of its shards.
type Table struct {
	Seed uint64 `json:"seed,string"`
	// Fault is that of the line, without its duration.
	Fault string        `json:"fault"`
	From  time.Duration `json:"from_ns"`
	To    time.Duration `json:"to_ns"`
	// IsExact is set if the runs stand for all instants, as those of a cut do.
	IsExact bool `json:"every_instant"`
	Servers int  `json:"servers"`
	// Leader, Write and Answers are those of the [Base].
	Leader  sim.NodeID `json:"leader,omitempty"`
	Write   string     `json:"write,omitempty"`
	Answers []string   `json:"answers,omitempty"`
	// Digest identifies the list of the runs. Differs is set if shards have had different lists.
	Digest  sim.Digest `json:"digest,string"`
	Differs bool       `json:"shards_differ,omitempty"`
	Columns []Column   `json:"columns"`
	Rows    []Row      `json:"rows"`
}

// isInstant reports whether the line has one time, as "2s split any" has. The table then has one column.
func (t *Table) isInstant() bool { return t.To == t.From+1 }

// Column is an instant of the base run, before which some faults strike. It describes a moment of that instant.
type Column struct {
	Kind    sim.MomentKind `json:"kind"`
	From    sim.NodeID     `json:"from,omitempty"`
	To      sim.NodeID     `json:"to,omitempty"`
	Message string         `json:"message,omitempty"`
	IsEnd   bool           `json:"end,omitempty"`
}

func columnOf(in instant, isEnd bool) Column {
	m := in.moments[max(0, slices.IndexFunc(in.moments, func(m sim.Moment) bool { return m.Kind == sim.MomentRead }))]
	return Column{Kind: m.Kind, From: m.From, To: m.To, Message: m.Message, IsEnd: isEnd}
}

// Row holds the runs of one variant of the fault, in order.
type Row struct {
	Fault string `json:"fault"`
	// KeepsLeader is set if the fault is a split that leaves Table.Leader with a majority.
	KeepsLeader bool   `json:"keeps_leader,omitempty"`
	Cells       []Cell `json:"runs"`
}

// Cell is one run. It also stands for the columns since the previous cell of its row, which do not concern its fault.
type Cell struct {
	Column int `json:"column"`
	// Line takes the place of the line with the range.
	Line string `json:"line"`
	Result
}

// Result is that of one run.
type Result struct {
	Outcome Outcome `json:"outcome,omitempty"`
	// Leader is the last server that was elected from the beginning of the range to the end of the fault, or 0.
	Leader sim.NodeID `json:"leader,omitempty"`
	// NoLeader is the longest time since the first fault in which no leader had a quorum. It is nil if the system shows
	// no leaders, and in older shards.
	NoLeader *time.Duration `json:"no_leader_ns,omitempty"`
	// HasElected and HasAcknowledged are set if an election, or a write, has succeeded during the fault.
	HasElected      bool `json:"elected,omitempty"`
	HasAcknowledged bool `json:"acknowledged,omitempty"`
	// Survivors gives the terms of the declared entries that are committed in the end, as "[1 2 4]", or is
	// "undecided". It is "" for a run without a declared state.
	Survivors string `json:"survivors,omitempty"`
}

// Outcome is the verdict on a run, and for a valid one the fate of Table.Write.
type Outcome string

// The outcomes. Kept and Gone are the fates of a write without an acknowledgement, and Unread is that of one whose fate
// no read has shown.
const (
	NotRun       Outcome = ""
	Valid        Outcome = "valid"
	Acknowledged Outcome = "acknowledged"
	Kept         Outcome = "kept"
	Gone         Outcome = "gone"
	Unread       Outcome = "unread"
	Violation    Outcome = "violation"
	// NoVerdict is also the outcome of a run that has ended at a known finding.
	NoVerdict Outcome = "no verdict"
	// Strayed is that of a run which has not repeated the base run up to its fault.
	Strayed Outcome = "strayed"
)

func newTable(b *Base, variants []nemesis.Variant) Table {
	fault, _ := classify.Fault(b.Line.Do)
	t := Table{Seed: b.Seed, Fault: fault.String(), From: b.Line.When.After, To: b.Line.Until,
		IsExact: variants[0].IsCut, Servers: len(b.Servers), Leader: b.Leader, Write: b.Write, Answers: b.Answers}
	for _, v := range variants {
		row := Row{Fault: v.Do.String()}
		if split, isSplit := v.Do.(nemesis.Split); isSplit && !v.HasRole {
			row.KeepsLeader = slices.ContainsFunc(split.Groups, func(side []sim.NodeID) bool {
				servers := slices.DeleteFunc(slices.Clone(side), sim.NodeID.IsClient)
				return slices.Contains(servers, b.Leader) && 2*len(servers) > len(b.Servers)
			})
		}
		t.Rows = append(t.Rows, row)
	}
	return t
}

// Counts adds up the cells of a table.
type Counts struct {
	Runs       int `json:"runs"`
	Valid      int `json:"valid"`
	Violations int `json:"violations"`
	Strayed    int `json:"strayed"`
	// Unjudged counts the runs that were made, and have no verdict or a known finding.
	Unjudged int `json:"-"`
	// Elected and Acknowledged count the runs whose Result has these flags.
	Elected      int `json:"elected"`
	Acknowledged int `json:"acknowledged"`
	// IsComplete is set if all runs were made, and are valid. Only then does the sweep claim anything.
	IsComplete bool `json:"complete"`
}

// Counts returns the sums of t.
func (t *Table) Counts() (n Counts) {
	for _, row := range t.Rows {
		for _, c := range row.Cells {
			n.Runs++
			n.Elected += int(sim.Bit(c.HasElected))
			n.Acknowledged += int(sim.Bit(c.HasAcknowledged))
			switch c.Outcome {
			case Valid, Acknowledged, Kept, Gone, Unread:
				n.Valid++
			case Violation:
				n.Violations++
			case Strayed:
				n.Strayed++
			case NoVerdict:
				n.Unjudged++
			}
		}
	}
	n.IsComplete = n.Runs > 0 && n.Valid == n.Runs && !t.Differs
	return n
}

// Merge returns the tables of a scenario with the results of other shards added, in the order of their seeds. It keeps
// no reference to the cells of others.
func Merge(tables, others []Table) []Table {
	for _, other := range others {
		i, isThere := slices.BinarySearchFunc(tables, other.Seed, func(t Table, seed uint64) int {
			return cmp.Compare(t.Seed, seed)
		})
		if isThere {
			tables[i].add(&other)
			continue
		}

		other.Rows = slices.Clone(other.Rows)
		for k := range other.Rows {
			other.Rows[k].Cells = slices.Clone(other.Rows[k].Cells)
		}
		tables = slices.Insert(tables, i, other)
	}
	return tables
}

// add takes over the results of another part of the same sweep.
func (t *Table) add(other *Table) {
	haveEqualLength := func(a, b Row) bool { return len(a.Cells) == len(b.Cells) }
	if other.Differs || t.Digest != other.Digest || !slices.EqualFunc(t.Rows, other.Rows, haveEqualLength) {
		t.Differs = true
		return
	}

	for i, row := range other.Rows {
		for k, c := range row.Cells {
			own := &t.Rows[i].Cells[k]
			if c.Outcome != NotRun {
				t.Differs = t.Differs || own.Outcome != NotRun // each run belongs to one shard
				own.Result = c.Result
			}
		}
	}
}
