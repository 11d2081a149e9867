//go:build expensive && linux

package main

import (
	"testing"

	"hosted/etcd"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/programs"
	"schism/scenarios/services"
)

func TestRegistersOverGRPC(t *testing.T) {
	workload := services.Workload{Operations: []string{"read", "write", "delete"}, PerClient: []int{12},
		ValueSize: []int{1000}}
	table, err := etcd.Config{Clients: programs.Client(programs.Program{Package: "."}, workload.Service())}.Table()
	if err != nil {
		t.Fatal(err)
	}
	r := table.Must("etcd/one-way").Run(1, scenarios.Options{Story: true})
	if ok, _, _ := r.Outcomes(); r.Verdict != checker.Valid || ok < len(r.History)/2 {
		t.Error(r.Story())
	}
}
