package command

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/tool"
	"schism/scenarios/tool/ending"
	"schism/scenarios/tool/inflight"
	"schism/sim/printable"
)

// merger collects the results of the shards of one hunt.
type merger struct {
	table scenarios.Table
	// experiment gets the flags --servers, --faults, --set and --past-violations of the hunt.
	experiment experiment
	// chosen lists the scenarios of the hunt.
	chosen  []*scenarios.Scenario
	results []*huntJSON
	// files maps the index of each shard to its file.
	files map[int]string
}

// add adds the content of a file. It ignores an empty one, which is left by a shard that was killed.
func (m *merger) add(file string, data []byte) error {
	if len(bytes.TrimSpace(data)) == 0 {
		return nil
	}
	r, err := parseShardResult(data)
	if err != nil {
		return err
	}
	flags, err := m.readCall(r.Shard)
	if err != nil {
		return fmt.Errorf("merge with the program that ran the hunt: %w", err)
	}
	if len(m.results) == 0 {
		m.files = make(map[int]string)
		m.experiment = flags
		for _, key := range r.Shard.Scenarios {
			s, err := m.experiment.findRow(m.table, key)
			if err != nil {
				return fmt.Errorf("merge with the program that ran the hunt: %w", err)
			}
			m.chosen = append(m.chosen, s)
		}
	}
	for _, other := range m.results {
		if difference := compareShards(r, other); difference != "" {
			return fmt.Errorf("differs from %s in %s", m.files[other.Shard.Indexes[0]], difference)
		}
	}
	for _, i := range r.Shard.Indexes {
		if other, duplicate := m.files[i]; duplicate {
			return fmt.Errorf("shard %d/%d is also in %s", i, r.Shard.Of, other)
		}
		m.files[i] = file
	}
	m.results = append(m.results, r)
	return nil
}

// readCall parses the call of a shard as hunt does, and returns its experiment. Its faults never name a file.
func (m *merger) readCall(s *shardJSON) (_ experiment, err error) {
	reader := &program{table: m.table}
	if s.call, err = reader.parseCall(s.Call); err != nil {
		return experiment{}, err
	}
	if s.call.verb != "hunt" {
		return experiment{}, errors.New("the call of the shard is damaged")
	}

	hunt, rest, _ := reader.newRoot().Find(s.Call)
	err = hunt.ParseFlags(rest)
	for _, f := range reader.experiment.faults {
		f.text = &f.given
	}
	reader.experiment.isCompared = !s.DrawsServers
	return reader.experiment, err
}

// parseShardResult reads the output of hunt --shard --json.
func parseShardResult(data []byte) (*huntJSON, error) {
	const want = "want the output of hunt --shard i/n --json"
	var r huntJSON
	if err := json.Unmarshal(data, &r); err != nil {
		return nil, fmt.Errorf("%s: %w", want, err)
	}
	if r.Shard == nil || len(r.Shard.Indexes) == 0 {
		return nil, errors.New(want)
	}
	for _, i := range r.Shard.Indexes {
		if _, err := harness.ParseShard(harness.Shard{Index: i, Of: r.Shard.Of}.String()); err != nil {
			return nil, err
		}
	}
	runs, findings := 0, 0
	for _, s := range r.Shard.Summaries {
		if !slices.Contains(r.Shard.Scenarios, s.Scenario) || s.Runs < len(s.Groups) ||
			slices.ContainsFunc(s.Groups, func(g tool.FindingGroup) bool { return g.Runs < 1 }) {
			return nil, fmt.Errorf("the summary of %s is damaged", printable.Excerpt(s.Scenario))
		}
		runs += s.Runs
		for _, g := range s.Groups {
			findings += g.Runs
		}
	}
	lacksFindings := len(r.Findings) < findings && !r.Shard.mayBeSalvaged()
	if runs != r.Runs || len(r.Findings) > findings || lacksFindings {
		return nil, errors.New("the summaries do not add up to the runs and findings")
	}
	if r.Shard.Call != nil {
		return &r, nil
	}
	restoreFailedTrial(&r)
	return &r, restoreCall(r.Shard, data)
}

// compareShards names the first property in which the hunts of two shards differ, or returns "".
func compareShards(x, y *huntJSON) string {
	a, b := x.Shard, y.Shard
	flag := differingFlag(a.call, b.call, "seeds", "time", timeoutFlag) // a slow computer may get more time
	switch {
	case a.Build != b.Build:
		return fmt.Sprintf("the build: %s, not %s", printable.Excerpt(a.Build), printable.Excerpt(b.Build))
	case a.Seeds != b.Seeds:
		return fmt.Sprintf("the seeds: %s, not %s", printable.Excerpt(a.Seeds), printable.Excerpt(b.Seeds))
	case a.Of != b.Of:
		return fmt.Sprintf("the number of shards: %d, not %d", a.Of, b.Of)
	case !slices.Equal(a.Scenarios, b.Scenarios) || a.ExpectMutants != b.ExpectMutants:
		return "the scenarios"
	case flag != "":
		return "--" + flag
	case a.mayBeSalvaged() || b.mayBeSalvaged():
		return ""
	case (x.Coverage == nil) != (y.Coverage == nil):
		return "--coverage"
	case (x.Code == nil) != (y.Code == nil):
		return "--coverprofile"
	}
	return ""
}

// result returns the report of the whole hunt, and the description of its shards. The real time is that of the slowest
// shard.
func (m *merger) result() (*scenarios.HuntReport, *shardJSON) {
	if len(m.results) == 0 {
		return &scenarios.HuntReport{End: ending.MissingShard}, &shardJSON{}
	}
	slices.SortFunc(m.results, func(a, b *huntJSON) int { return a.Shard.Indexes[0] - b.Shard.Indexes[0] })
	sum := *m.results[0].Shard
	sum.Indexes = nil
	sum.Aborted = nil
	sum.Crashed = nil
	sum.Missing = nil
	for i := 1; i <= sum.Of; i++ {
		if _, ok := m.files[i]; ok {
			sum.Indexes = append(sum.Indexes, i)
		} else {
			sum.Missing = append(sum.Missing, i)
		}
	}
	o := tool.MergeOptions{ExpectMutants: sum.ExpectMutants}
	var parts []scenarios.HuntSummary
	var seconds float64
	for _, r := range m.results {
		parts = append(parts, r.Shard.Summaries...)
		sum.Aborted = append(sum.Aborted, r.Shard.Aborted...)
		sum.Crashed = append(sum.Crashed, r.Shard.Crashed...)
		o.Findings = append(o.Findings, r.Findings...)
		o.Interrupted = o.Interrupted || r.Interrupted
		o.Stopped = o.Stopped || r.Violations > 0 && sum.call.valuesOf("keep-going") == nil
		seconds = max(seconds, r.WallS)
	}
	o.Stopped = o.Stopped || len(sum.Missing) > 0
	r := tool.MergeHunts(m.chosen, parts, o)
	switch {
	case len(sum.Missing) > 0:
		r.End = ending.MissingShard
	case len(sum.Crashed) > 0:
		r.End = ending.Crash
	case len(sum.Aborted) > 0:
		r.End = ending.InterruptedShard
	}
	r.Wall = time.Duration(seconds * float64(time.Second))
	r.Coverage = m.coverage()
	for _, part := range m.results {
		if part.Code != nil {
			r.Code = cmp.Or(r.Code, new(tool.CodeCoverage))
			r.Code.Add(part.Code)
		}
	}
	sum.Summaries = r.Summaries
	return r, &sum
}

// skipFatalRuns keeps merge from repeating a run that could end its own process, perhaps with the exit code 0. That is
// any failure of a crashed shard, since its worker may have died while it explained that failure.
func (m *merger) skipFatalRuns(result *scenarios.Result) {
	for _, c := range result.Checks {
		for _, f := range c.Failures {
			isExample := func(found tool.Finding) bool {
				return found.Scenario == c.Scenario && found.Seed == f.Seed
			}
			isOfCrashedShard := slices.ContainsFunc(m.results, func(r *huntJSON) bool {
				return len(r.Shard.Crashed) > 0 && slices.ContainsFunc(r.Findings, isExample)
			})
			f.IsTriaged = isOfCrashedShard || f.ID == inflight.CrashID
		}
	}
}

// coverage returns the sum of the coverage tables, or nil if the hunt has none. Each shard has only the rows and
// columns that it reached.
func (m *merger) coverage() *harness.Coverage {
	counted := slices.DeleteFunc(slices.Clone(m.results), func(r *huntJSON) bool { return r.Coverage == nil })
	if len(counted) == 0 {
		return nil
	}
	sum := harness.NewCoverage(m.chosen)
	for _, r := range counted {
		for _, row := range r.Coverage.Rows {
			i := slices.IndexFunc(sum.Rows, func(other harness.CoverageRow) bool { return other.Fault == row.Fault })
			if i < 0 {
				i = len(sum.Rows)
				sum.Rows = append(sum.Rows, harness.CoverageRow{Fault: row.Fault, In: make([]int, len(sum.States))})
			}
			sum.Rows[i].Times += row.Times
			sum.Rows[i].Met += row.Met
			for to, state := range sum.States {
				if from := slices.Index(r.Coverage.States, state); 0 <= from && from < len(row.In) {
					sum.Rows[i].In[to] += row.In[from]
				}
			}
		}
	}
	return sum.Table(m.chosen)
}
