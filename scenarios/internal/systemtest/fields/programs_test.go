//go:build expensive && linux

package fields

import (
	"testing"

	"schism/scenarios"
	"schism/scenarios/programs"
)

func init() {
	columns = append(columns, column{"program", wholeProgram, func(t *testing.T) *scenarios.Scenario {
		kv := scenarios.KV(3)
		kv.PerClient = 4
		cluster := programs.Cluster{Server: programs.Program{Package: "../../../programs/testdata/flusher"},
			Sizes:   []int{1},
			Clients: programs.HTTP{Port: 8080, Get: "GET /{key}", Put: "PUT /{key}?v={value}", Service: &kv}}
		return usual(cluster.System(t), "calm")
	}})
}
