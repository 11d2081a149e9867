//go:build linux

package main

import (
	"encoding/json"

	"schism/scenarios/programs"
	"schism/scenarios/services"
)

// Most mistakes of these two subjects do harm only after an operator has asked for a compaction.

var exampleJournal = &subject{
	name:     "journal",
	folder:   examplesFolder + "/journal",
	complete: addModule,
	cluster: func(mistake string) programs.Cluster {
		return journalCluster(mistake, programs.HTTP{Port: 8080, Get: "GET /kv/{key}", Put: "PUT /kv/{key}/{value}",
			Requests: map[string]string{"delete": "DELETE /kv/{key}"}, Workload: initWorkload})
	},
	mistakes: []mistake{
		{
			name: "deleted-key-returns",
			doc:  "a compaction drops the record of a deletion while an older segment still has the key",
		},
		{
			name: "early-removal",
			doc:  "a compaction removes the old segments before their replacement is durable",
		},
		{
			name: "late-rotation",
			doc:  "the updates during a compaction go to the segment that it replaces",
		},
		{
			name: "served-during-recovery",
			doc:  "the server waits at most 5 s for its recovery, and then accepts updates without an open segment",
			edits: []edit{
				{"main.go", `"sync"`, `ANCHOR; "time"`},
				{"main.go", "load()", `if PLANTED {
						loaded := make(chan struct{})
						go func() {
							load()
							close(loaded)
						}()
						select {
						case <-loaded:
						case <-time.After(5 * time.Second):
							log.Print("the recovery continues in the background")
						}
					} else {
						ANCHOR
					}`},
			},
		},
	},
}

var exampleQueue = &subject{
	name:     "queue",
	folder:   examplesFolder + "/journal",
	complete: addModule,
	cluster: func(mistake string) programs.Cluster {
		workload := services.Workload{Level: "total-queue", ValueSize: []int{16}}
		setNewFields(&workload, `{"UniquePositions": true}`)
		return journalCluster(mistake, programs.HTTP{Port: 8080, Workload: workload,
			Requests: map[string]string{"enqueue": "POST /push/{value} -> sequence", "dequeue": "POST /take"}})
	},
	mistakes: []mistake{
		{
			name: "sequence-reset",
			doc:  "the compaction of an empty queue forgets the last sequence number",
		},
	},
}

func journalCluster(mistake string, clients programs.HTTP) programs.Cluster {
	c := programs.Cluster{Server: programs.Program{Package: ".", Args: []string{"-bug", mistake}}, Clients: clients,
		Sizes: []int{1}}
	setNewFields(&c, `{"Operator": {"compact": {"Send": "POST /compact"}}}`)
	return c
}

// setNewFields sets the fields of a struct that a text in JSON names, and ignores those that the struct lacks. The
// benchmark is also built with older commits, whose hunts must then do without these fields; see [worker].
func setNewFields(to any, fields string) {
	if err := json.Unmarshal([]byte(fields), to); err != nil {
		panic("setting new fields: " + err.Error())
	}
}
