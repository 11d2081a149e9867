//go:build expensive && nightly && linux

package main

import (
	"io"
	"testing"

	"hosted/etcd"

	"schism/scenarios"
	"schism/scenarios/programs"
	"schism/scenarios/services"
	"schism/scenarios/tool"
)

func TestSurveyShowsLossOnlyWithoutFsync(t *testing.T) {
	t.Run("fsync", func(t *testing.T) { testSurvey(t, true, 6) })
	// Most power losses leave such a cluster without a leader, or damage its database. Only about one run of one-crash
	// in twenty reads a loss, and that scenario gets a third of the runs. A new default scenario can change its seeds,
	// and then the sample may lack such a run.
	t.Run("no-fsync", func(t *testing.T) { testSurvey(t, false, 45) })
}

func testSurvey(t *testing.T, syncs bool, runs int) {
	workload := services.Workload{PerClient: []int{12}}
	clients := programs.Client(programs.Program{Package: "."}, workload.Service())
	cluster, err := etcd.Config{Clients: clients}.Cluster()
	if err != nil {
		t.Fatal(err)
	}
	if !syncs {
		cluster.Server.Args = append(cluster.Server.Args, "--unsafe-no-fsync")
	}
	table := scenarios.Table(scenarios.Usual("etcd", cluster.System(t)))
	subject, trialError, err := tool.SubjectOfSurvey(table, io.Discard)
	if trialError != nil || err != nil {
		t.Fatal(trialError, err)
	}
	r, err := subject.Survey(t.Context(), tool.SurveyOptions{Runs: runs,
		Command: func(reference string) string { return reference }})
	if err != nil {
		t.Fatal(err)
	}
	t.Log(r.Text())
	for _, row := range r.Rows {
		isIntact := row.Level == "linearizable" && row.OldestLoss == 0
		switch {
		case (syncs || row.Class < services.PowerLosses) && !isIntact:
			t.Errorf("syncs: %t; want no loss with %s: %+v", syncs, row.Class, row)
		case !syncs && row.Class == services.PowerLosses && row.RunsWithLoss == 0:
			t.Errorf("want a loss with %s: %+v", row.Class, row)
		}
	}
}
