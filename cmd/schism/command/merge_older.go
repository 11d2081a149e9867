package command

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/tool/ending"
)

// This file completes the shards of 7de5e0f6 and earlier.

// olderFlags holds the fields that these shards have in place of their call.
type olderFlags struct {
	KeepGoing     bool     `json:"keep_going"`
	Servers       string   `json:"servers"`
	Faults        string   `json:"faults"`
	OtherFaults   []string `json:"other_faults"`
	Settings      []string `json:"settings"`
	IsPast        bool     `json:"past_violations"`
	SweepsOneSeed bool     `json:"sweeps_one_seed"`
	IsCompared    bool     `json:"compared"`
}

// restoreCall gives the shard s its call. data is its file.
func restoreCall(s *shardJSON, data []byte) error {
	var file struct{ Shard olderFlags }
	if err := json.Unmarshal(data, &file); err != nil {
		return err
	}
	old := file.Shard

	s.Call = []string{"hunt"}
	for _, key := range s.Scenarios {
		s.Call = append(s.Call, harness.NameInKey(key))
	}
	s.Call = distinct(s.Call)
	add := func(isGiven bool, words ...string) {
		if isGiven {
			s.Call = append(s.Call, words...)
		}
	}
	add(!old.SweepsOneSeed, "--seeds", s.Seeds)
	add(old.KeepGoing, "--keep-going")
	add(old.IsPast, "--"+pastFlag)
	add(old.Servers != "", "--"+serversFlag, old.Servers)
	for _, setting := range old.Settings {
		add(true, "--"+setFlag, setting)
	}
	for _, faults := range append([]string{old.Faults}, old.OtherFaults...) {
		add(old.Faults != "", "--"+faultsFlag, faults)
	}
	s.DrawsServers = !old.IsCompared && strings.Contains(old.Servers, ",")
	return nil
}

// restoreFailedTrial gives the summaries the error of a trial run. Only that error ends a hunt as a failure without a
// violation.
func restoreFailedTrial(r *huntJSON) {
	all := r.Shard.Summaries
	hasTrial := slices.ContainsFunc(all, func(s scenarios.HuntSummary) bool { return s.Trial != "" })
	if r.End != ending.Failure.String() || r.Violations > 0 || hasTrial || len(all) == 0 {
		return
	}
	failed := max(0, slices.IndexFunc(all, func(s scenarios.HuntSummary) bool { return s.Runs == 0 }))
	all[failed].Trial = fmt.Sprintf("the log of shard %d/%d has the cause", r.Shard.Indexes[0], r.Shard.Of)
}
