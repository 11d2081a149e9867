//go:build linux

package main

import (
	_ "embed"
	"encoding/json"
	"path/filepath"
	"strings"

	"schism/scenarios/programs"
)

const (
	guestFolder = "scenarios/hosted/hashicorpraft"
	library     = "github.com/hashicorp/raft"
)

// hashicorp is the server of the guest, with gets and puts, small batches and frequent snapshots.
var hashicorp = &subject{
	name:     "hashicorp",
	folder:   guestFolder + "/server",
	complete: addLibrary,
	cluster: func(mistake string) programs.Cluster {
		return programs.Cluster{
			Server: programs.Program{
				Package: ".",
				Env:     []string{"MISTAKE=" + mistake},
				Args: strings.Fields(`-name {name} -servers {servers} -reads verify -timeout 300ms
					-snapshot-threshold 10 -trailing-logs 4 -max-append-entries 2`),
			},
			Clients: programs.HTTP{Port: 8080, Get: "POST / get {key} -> Value", Put: "POST / put {key} {value}",
				Refused: []int{503}, Workload: initWorkload},
			Sizes: []int{3},
		}
	},
	patterns: &programs.Log{
		Leads: `election won: term=(\d+)`, Follows: `entering (follower|candidate) state`,
		Applied: `applied (\d+): (.*), state`, NoOp: `passed (\d+)$`, Restored: `restored (\d+), state`,
		State: `(?:applied|restored) (\d+).*, state (\w+)$`,
	},
	raft:     `{}`,
	mistakes: hashicorpMistakes,
}

var (
	//go:embed testdata/added/fsm.go.txt
	addedToServer string
	//go:embed testdata/added/planted.go.txt
	addedToLibrary string
)

// addLibrary adds the guest's release of the library as the folder raft, and repairs it.
func addLibrary(files sources) error {
	guest := filepath.Join(root, guestFolder)
	listing, err := output(guest, "go", "mod", "download", "-json", library)
	if err != nil {
		return err
	}
	var module struct{ Dir string }
	if err := json.Unmarshal([]byte(listing), &module); err != nil {
		return err
	}
	if err := files.read(module.Dir, "raft", "*.go", "go.mod", "LICENSE"); err != nil {
		return err
	}
	if err := files.read(guest, ".", "go.mod", "go.sum"); err != nil {
		return err
	}
	files["fsm.go"] = addedToServer
	files["raft/planted.go"] = addedToLibrary
	err = files.apply("the module", []edit{
		{"go.mod", "schism v0.0.0", ""},
		{"go.mod", "schism => ../../..", library + " => ./raft"},
	})
	if err != nil {
		return err
	}
	return files.apply("the repairs", repairs)
}

// repairs remove the failures that the library has without a mistake. The guest lists most of them as known findings,
// but that needs log patterns. Without the repairs, a hunt with init alone could count one as the find of a mistake.
var repairs = []edit{
	// A follower keeps entries that contradict its snapshot, or rejects those that follow it.
	{"raft/raft.go", "r.setLastSnapshot(req.LastLogIndex, req.LastLogTerm)", "ANCHOR; r.dropSupersededLog()"},
	{"raft/api.go", "snapshotIndex, _ := r.getLastSnapshot()",
		"r.dropSupersededLog(); lastLog.Index, _ = r.getLastLog(); ANCHOR"},
	{"raft/raft.go", "if a.PrevLogEntry > 0 {", "r.skipCompacted(a); ANCHOR"},
	// An older snapshot replaces a newer state, or a newer snapshot.
	{"raft/raft.go", "var reqConfiguration Configuration",
		"if req.LastLogIndex <= r.getLastApplied() { resp.Success = true; return }; ANCHOR"},
	{"raft/state.go", "r.lastSnapshotIndex = index",
		"if index < r.lastSnapshotIndex { r.lastLock.Unlock(); return }; ANCHOR"},
	// A follower commits entries beyond those that it has compared.
	{"raft/raft.go", "r.skipCompacted(a)",
		"a.LeaderCommitIndex = min(a.LeaderCommitIndex, a.PrevLogEntry+uint64(len(a.Entries))); ANCHOR"},
	// The sender of a pipeline waits for ever once the receiver has ended.
	{"raft/replication.go", "defer close(finishCh)", "ANCHOR; defer p.Close()"},
	// A heartbeat changes the term concurrently with the main loop.
	{"raft/api.go", "trans.SetHeartbeatHandler(r.processHeartbeat)", ""},
	// A crash between two writes pairs the term of a vote with the previous candidate.
	{"raft/raft.go", "if err := r.stable.SetUint64(keyLastVoteTerm",
		"if err := r.stable.Set(keyLastVoteCand, candidate); err != nil { return err }; ANCHOR"},
	// Any answer confirms a read, even one to a request that was sent before the read began.
	{"raft/replication.go", "notifyAll(leader bool) {", "ANCHOR\nif leader { return }"},
	{"raft/replication.go", "\t\tstart := time.Now()", "reads := s.waitingReads(); ANCHOR"},
	{"raft/replication.go", "s.notifyAll(resp.Success)", "s.answerReads(reads, resp.Success); ANCHOR"},
	// After a failed transaction, the cached end of the log can differ from the stored one.
	{"logstore.go", "err := transaction()", "ANCHOR; if err != nil { log.Fatal(err) }"},
}
