//go:build linux

package main

import (
	_ "embed"
	"errors"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/programs"
)

const examplesFolder = "scenarios/programs/examples"

// addModule makes a module of an example, whose flag -bug then also selects the mistakes that edits plant.
func addModule(files sources) error {
	files["go.mod"] = "module example\n\ngo 1.27.0\n"
	files["planted.go"] = "package main\n\nfunc planted(mistake string) bool { return *bug == mistake }\n"
	return nil
}

var exampleRaft = &subject{
	name:     "raft",
	folder:   examplesFolder + "/raft",
	complete: addModule,
	cluster: func(mistake string) programs.Cluster {
		return programs.Cluster{
			Server: programs.Program{Package: ".", Args: []string{"-name={name}", "-peers={peers}", "-bug", mistake}},
			Clients: programs.HTTP{Port: 8080, Get: "GET /{key}", Put: "PUT /{key}?v={value}", Refused: []int{503},
				Workload: initWorkload},
			Sizes: []int{3},
		}
	},
	patterns: &programs.Log{
		Leads: `leads term (\d+)`, Follows: `steps down`,
		Applied: `applied (\d+): (.*),`, NoOp: `applied (\d+): {\d+  }`, State: `applied (\d+).* state (\w+)`,
	},
	raft: `{"Names": {"prevLogIndex": "Index", "prevLogTerm": "LogTerm",
		"lastLogIndex": "Index", "lastLogTerm": "LogTerm"}}`,
	mistakes: raftMistakes,
}

// slowRaft is exampleRaft with election timeouts of 6 to 12 s, which the faults outlast only at a higher time scale.
var slowRaft = &subject{
	name:   "slow-raft",
	folder: exampleRaft.folder,
	complete: func(files sources) error {
		return errors.Join(addModule(files), files.apply("slow-raft", []edit{
			{"raft.go", "150 * time.Millisecond", "time.Second"},
			{"raft.go", "500 * time.Millisecond", "6 * time.Second"},
		}))
	},
	cluster:  exampleRaft.cluster,
	patterns: exampleRaft.patterns,
	raft:     exampleRaft.raft,
	mistakes: slowRaftMistakes,
}

//go:embed testdata/added/kv.go.txt
var addedToKV string

var exampleKV = &subject{
	name:   "kv",
	folder: examplesFolder + "/kv",
	complete: func(files sources) error {
		files["added.go"] = addedToKV
		return addModule(files)
	},
	cluster: func(mistake string) programs.Cluster {
		return programs.Cluster{
			Server:  programs.Program{Package: ".", Args: []string{"-bug", mistake}},
			Clients: programs.HTTP{Port: 8080, Get: "GET /{key}", Put: "PUT /{key}?v={value}", Workload: initWorkload},
			Sizes:   []int{1},
		}
	},
	mistakes: kvMistakes,
}

// exampleCounter has a protocol of its own, so it needs a client program and a model in any setup.
var exampleCounter = &subject{
	name:     "counter",
	folder:   examplesFolder + "/counter",
	complete: addModule,
	cluster: func(mistake string) programs.Cluster {
		client := programs.Program{Package: "schism/" + examplesFolder + "/counter/client"}
		return programs.Cluster{
			Server:  programs.Program{Package: ".", Args: []string{"-bug", mistake}},
			Clients: programs.Client(client, counterService),
			Sizes:   []int{1},
		}
	},
	mistakes: counterMistakes,
}

var counterService = scenarios.ServiceOf[string, int]{
	Op:       func(pick func(int) int, _ string) string { return []string{"read", "add 25"}[pick(2)] },
	ReadOnly: func(op string) bool { return op == "read" },
	Judge: scenarios.Linearizable(&checker.Spec[int, string, int]{
		Init: func() int { return 0 },
		Step: func(sum int, op *string, answer *int) (int, bool) {
			if *op == "add 25" {
				sum += 25
			}
			return sum, answer == nil || *answer == sum
		},
	}),
}
