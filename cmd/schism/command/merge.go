package command

import (
	"context"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"schism/checker/textfile"
	"schism/scenarios/tool"
	"schism/sim/printable"
)

func (p *program) newMerge() *cobra.Command {
	var out huntOutput
	c := &cobra.Command{
		Use:   "merge FILE...",
		Short: "Add up the results of the shards of a hunt",
		Long: "Merge reads the output of hunt --shard --json, or of merge --json, and prints the result of the\n" +
			"whole hunt with a short run of each finding. It refuses a shard that is given twice, and\n" +
			"shards of different hunts or builds. An empty file counts as a missing shard.\n" +
			"Exit code: 0 no violation, 1 violation or too many slow runs,\n" +
			"3 no verdict, as when a shard is missing or has ended early.",
		Example: p.example("hunt raft/... --seeds 1-10000 --keep-going --shard 1/4 --json > shard-1.json",
			"merge shard-*.json"),
		Args: takesSome,
		RunE: func(c *cobra.Command, files []string) error {
			m := merger{table: p.table}
			for _, file := range files {
				data, err := readShard(file)
				if err != nil {
					return err
				}
				if err := m.add(file, data); err != nil {
					return fmt.Errorf("%s: %w", file, err)
				}
			}
			if out.artifacts != "" {
				ignoreBrokenPipe()
			}
			return p.merge(c.Context(), c.OutOrStdout(), &m, out)
		},
	}
	out.addFlags(c)
	return c
}

// maxShardBytes bounds the result of one shard, which has about 100 bytes for each failing run.
const maxShardBytes = 256 << 20

// readShard returns the text of a file, which may be a pipe. It refuses one that is too large for a shard.
func readShard(name string) ([]byte, error) {
	f, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	tooLarge := fmt.Errorf("%s: want the result of a shard, of at most %d MiB", name, maxShardBytes>>20)
	if info, err := f.Stat(); err == nil && info.Size() > maxShardBytes {
		return nil, tooLarge
	}
	data, err := io.ReadAll(io.LimitReader(textfile.NewReader(f), maxShardBytes+1))
	if len(data) > maxShardBytes {
		return nil, tooLarge
	}
	return data, err
}

// merge prints the sum of the shards in m.
func (p *program) merge(ctx context.Context, w io.Writer, m *merger, out huntOutput) error {
	r, shards := m.result()
	hasLostProfile := r.Code == nil && len(shards.Aborted) == len(shards.Indexes)
	profileErr := out.profile.save(r.Code)
	switch {
	case hasLostProfile:
		profileErr = nil
	case profileErr != nil && r.Violations == 0:
		return profileErr
	}
	if shards.Of == 0 && !out.asJSON {
		fmt.Fprintln(w, "no verdict: all files are empty")
		return exitUnknown
	}
	p.experiment = m.experiment
	result := p.resultOf(r, "merge")
	result.Plan = fmt.Sprintf("%d of %s, seeds %s", len(shards.Indexes), printable.Count(shards.Of, "shard"),
		shards.Seeds)
	if shards.Of > 0 && !shards.DrawsServers { // no call of today would repeat such a hunt
		p.nameHunt(result, shards.call)
	}
	remark := func(label string, indexes []int) {
		if len(indexes) > 0 {
			result.Remarks = append(result.Remarks, label+" shards: "+strings.Trim(fmt.Sprint(indexes), "[]"))
		}
	}
	remark("missing", shards.Missing)
	hasCrashed := func(index int) bool { return slices.Contains(shards.Crashed, index) }
	remark("interrupted", slices.DeleteFunc(slices.Clone(shards.Aborted), hasCrashed))
	remark("crashed", shards.Crashed)
	if !out.asJSON {
		fmt.Fprintln(w, result.Plan)
	}

	m.skipFatalRuns(result)
	plan := tool.NewPlan(p.changedTable())
	plan.Result = result
	plan.Command = p.again
	plan.Replay = p.replayCommand
	plan.Triage.Dir = out.artifacts
	plan.Triage.OptionalTime = defaultShrinkTime
	out.savePage(tool.Drive(ctx, p.table, plan))
	return afterVerdict(exitOf(result), out.write(w, r, result, shards), profileErr)
}
