package command

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"
	"sync"

	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/sim/printable"
)

// shardHelp is the help of the flag --shard.
const shardHelp = "do only one of n equal parts of the work, `i/n`; use auto in Kubernetes or Slurm"

// parseShard reads the value of --shard: "2/4", or "auto" for the shard that the environment assigns.
func parseShard(text string, getenv func(string) string) (harness.Shard, error) {
	if text != "auto" {
		return harness.ParseShard(text)
	}
	index, count, err := assignedShard(getenv)
	if err != nil {
		return harness.Shard{}, fmt.Errorf("--shard auto: %w", err)
	}
	return harness.ParseShard(fmt.Sprintf("%d/%d", index+1, count))
}

// assignedShard returns the index, counted from 0, and the number of the tasks of a Slurm array or a Kubernetes Job.
func assignedShard(getenv func(string) string) (index, count int, err error) {
	number := func(name string) int {
		n, wrong := strconv.ParseUint(getenv(name), 10, 31)
		if wrong != nil && err == nil {
			err = fmt.Errorf("want a number in %s, not %s", name, printable.Excerpt(getenv(name)))
		}
		return int(n)
	}
	switch {
	case getenv("SLURM_ARRAY_TASK_ID") != "":
		first, step := number("SLURM_ARRAY_TASK_MIN"), 1
		if getenv("SLURM_ARRAY_TASK_STEP") != "" {
			step = max(1, number("SLURM_ARRAY_TASK_STEP"))
		}
		offset, span := number("SLURM_ARRAY_TASK_ID")-first, number("SLURM_ARRAY_TASK_MAX")-first
		index, count = offset/step, number("SLURM_ARRAY_TASK_COUNT")
		if err == nil && (offset%step != 0 || span != (count-1)*step) {
			err = errors.New("the indexes of the Slurm array are not evenly spaced; use --shard i/n")
		}
	case getenv("JOB_COMPLETION_INDEX") == "":
		err = errors.New("neither JOB_COMPLETION_INDEX nor SLURM_ARRAY_TASK_ID is set")
	case getenv("SCHISM_SHARDS") == "":
		err = errors.New("set SCHISM_SHARDS to the completions of the Job, which Kubernetes does not pass to its pods")
	default:
		index, count = number("JOB_COMPLETION_INDEX"), number("SCHISM_SHARDS")
	}
	return index, count, err
}

// shardJSON is the part of the result of a sharded hunt that merge needs.
type shardJSON struct {
	// Call is the command line of the whole hunt.
	Call []string `json:"call"`
	// These fields are equal in all shards of a hunt, however their calls spell them.
	Build         string   `json:"build"`
	Scenarios     []string `json:"scenarios"`
	Seeds         string   `json:"seeds"`
	ExpectMutants bool     `json:"expect_mutants"`
	Of            int      `json:"of"`
	// DrawsServers is set if each run has drawn one value of --servers, which only older releases have done.
	DrawsServers bool `json:"draws_servers,omitempty"`
	// call is Call in its parts, once merge has read the shard.
	call call

	// Indexes lists the shards in this result, and Aborted those of them that ended early. Crashed lists the
	// aborted ones whose process died or hung. A signal has ended the others.
	Indexes []int `json:"indexes"`
	Aborted []int `json:"aborted,omitempty"`
	Crashed []int `json:"crashed,omitempty"`
	// Missing lists the shards that a merged result lacks.
	Missing   []int                   `json:"missing,omitempty"`
	Summaries []scenarios.HuntSummary `json:"summaries"`
}

// mayBeSalvaged reports whether the result may stem from the record of a dead worker. That record has one finding for
// each group of failing runs, and no coverage.
func (s *shardJSON) mayBeSalvaged() bool { return len(s.Aborted) > 0 }

// describeShard returns the description of the shard in o, without results. It returns nil if o has no shard.
func (p *program) describeShard(chosen []*scenarios.Scenario, o *scenarios.HuntOptions) (*shardJSON, error) {
	if o.Shard.Of == 0 {
		return nil, nil
	}
	if o.Seeds.Count() < o.Shard.Of && slices.ContainsFunc(chosen, isUnswept) { // shards divide the runs of a sweep
		return nil, fmt.Errorf("--seeds %v is too small: each of the %d shards needs a seed", o.Seeds, o.Shard.Of)
	}
	build, err := p.build()
	s := &shardJSON{Call: p.huntCall("shard").typed(), Build: build, Seeds: o.Seeds.String(),
		ExpectMutants: o.ExpectMutants, Of: o.Shard.Of, Indexes: []int{o.Shard.Index}}
	for _, c := range chosen {
		s.Scenarios = append(s.Scenarios, harness.KeyOf(c))
	}
	return s, err
}

// build identifies the code that makes the runs: it hashes the executable, and the builds of the whole programs in the
// table. A commit would miss local changes, and go run records none.
func (p *program) build() (string, error) {
	executable, err := executableHash()
	if err != nil {
		return "", err
	}
	h := sha256.New()
	h.Write(executable[:])
	for _, s := range p.table {
		fmt.Fprintln(h, s.Name, s.System.Build)
	}
	return fmt.Sprintf("%.8x", h.Sum(nil)), nil
}

// executableHash returns the hash of this program's file, which it reads only once.
var executableHash = sync.OnceValues(func() (hash [sha256.Size]byte, err error) {
	name, err := os.Executable()
	if err != nil {
		return hash, err
	}
	data, err := os.ReadFile(name)
	return sha256.Sum256(data), err
})
