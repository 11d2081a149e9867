package scenarios

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"testing"

	"schism/checker/zkspec"
	"schism/cmd/schism/mutation"
	"schism/raft"
	"schism/raft/kvserver"
	"schism/zab"
)

// slip is a mistake in a function by which servers decide, or start, and which no rule replaces. It is planted into the
// source. An observer that called the same function would agree with it, so each slip also checks that observers decide
// on their own.
type slip struct {
	mutant[struct{}]
	changes []change
}

// change lets the function that begins with the text function, in a file, begin with code.
type change struct{ file, function, code string }

// slips are such mistakes.
var slips = []slip{
	{mutant[struct{}]{"", "a longer log is up to date, whatever its last term", nil,
		"raft/kv/swarm", 5, []string{raft.VoteUpToDate}}, []change{
		{"raft/rules.go", "func upToDate(candidate, own Position) bool", "return candidate.Index >= own.Index"},
	}},
	{mutant[struct{}]{"", "a log that lacks the last entry is up to date", nil,
		"raft/kv/swarm", 2, []string{raft.VoteUpToDate}}, []change{
		{"raft/rules.go", "func upToDate(candidate, own Position) bool",
			"return candidate.Term > own.Term || candidate.Term == own.Term && candidate.Index+1 >= own.Index"},
	}},
	{mutant[struct{}]{"", "half of the members are a quorum", nil,
		"etcd/member-remove", 1, []string{raft.CommitQuorum}}, []change{
		{"raft/quorum/quorum.go", "func (m Members) Quorum() int", "return (m.Len() + 1) / 2"},
	}},
	{mutant[struct{}]{"", "the new half of a joint membership decides alone", nil,
		"etcd/member-replace", 13, []string{raft.CommitQuorum}}, []change{
		{"raft/quorum/quorum.go", "func (j Joint) VoteResult(yes, no Members) Result",
			"return j.Incoming.VoteResult(yes, no)"},
		{"raft/quorum/quorum.go", "func CommittedIndex[I ~uint64](j Joint, acked []I) I",
			"return majorityIndex(j.Incoming, acked)"},
	}},
	{mutant[struct{}]{"", "a server that restarts has forgotten its vote", nil,
		"raft/kv/swarm", 1, []string{raft.OneVote}}, []change{
		{"raft/start.go", "func (n *Node) replay(rec []byte) error",
			"if r, _ := decodeRecord(rec); r.kind == recordState { n.term = r.term; return nil }"},
	}},
	{mutant[struct{}]{"", "a server that restarts has lost the last entry of its log", nil,
		"raft/kv/swarm", 1, []string{raft.Durability}}, []change{
		{"raft/start.go", "func (n *Node) inferCommit()",
			"if i := n.log.LastIndex(); i > max(n.log.base.Index, n.commit) { n.log.cut(i - 1) }"},
	}},
	{mutant[struct{}]{"", "the log is compacted before the snapshot is durable", nil,
		"raft/kv/swarm", 1, []string{raft.SnapshotPrefix}}, []change{
		{"raft/snapshot.go", "func (n *Node) saveSnapshot(m image, out *sim.Effects)",
			"n.snapshots.saving = m; n.snapshotSaved(out); out.ReplaceImmutable(SnapshotFile, m.file); return"},
	}},
	{mutant[struct{}]{"", "the membership in a snapshot lacks the learners", nil,
		"etcd/member-promote", 1, []string{raft.ConfigSafety}}, []change{
		{"raft/snapshot.go", "func newImage(last Position, c config, state []byte) image", "c.Learners = 0"},
	}},
	{mutant[struct{}]{"", "a server that restarts has forgotten the epoch that it accepted last", nil,
		"zab/zk/swarm", 1, []string{zab.EpochSanity}}, []change{
		{"zab/start.go", "func readEpoch(d *sim.Disk, file string) (Epoch, error)",
			"if file == AcceptedEpochFile { return readEpoch(d, CurrentEpochFile) }"},
	}},
	{mutant[struct{}]{"", "a server that restarts has lost the last transaction of its history", nil,
		"zab/zk/swarm", 1, []string{zab.AckDurable}}, []change{
		{"zab/start.go", "func (p *Peer) useSnapshot(m image) error",
			"if h := &p.history; h.LastIndex() > max(h.base.Index, m.at.Index) { h.cut(h.LastIndex() - 1) }"},
	}},
	{mutant[struct{}]{"", "a server that restarts has forgotten a reconfig that is pending", nil,
		"zab/zk/reconfig", 4, []string{zab.ActiveCommitted}}, []change{
		{"zab/reconfig.go", "func (p *Peer) seen(e *Ensemble)", "if p.state == Looking { return }"},
	}},
	{mutant[struct{}]{"", "half of the voters are a quorum", nil,
		"zab/zk/reconfig", 1, []string{zab.CommitQuorum}}, []change{
		{"zab/quorum.go", "func (e *Ensemble) Quorum(have Servers) bool",
			"return 2*(have&e.Voters).Len() >= e.Voters.Len()"},
	}},
	{mutant[struct{}]{"", "a watch that is canceled stays", nil,
		"etcd/crowd", 2, []string{kvserver.WatchNeglected}}, []change{
		{"raft/kvserver/watch.go", "func (s *Server) cancel(i int, id kvapi.WatchID, out *sim.Effects)",
			"return"},
	}},
	{mutant[struct{}]{"", "a leader never has a lease", nil,
		"etcd/lease-reads", 1, []string{raft.Upkeep}}, []change{
		{"raft/lease.go", "func (n *Node) renewLease()",
			"return"},
	}},
	{mutant[struct{}]{"", "the ensemble in force is not written down", nil,
		"zab/zk/reconfig-crowd", 1, []string{zab.ActiveCommitted}}, []change{
		{"zab/reconfig.go", "func (p *Peer) logActive(out *sim.Effects)",
			"return"},
	}},
	{mutant[struct{}]{"", "each reconfig is refused", nil,
		"zab/zk/reconfig-crowd", 1, []string{zkspec.ReconfigArguments}}, []change{
		{"zab/reconfig.go", "func (p *Peer) Refuses(next *Ensemble, from Zxid) Refusal",
			"return BadArguments"},
	}},
	{mutant[struct{}]{"", "a reconfig may name a server twice", nil,
		"zab/zk/reconfig-crowd", 5, []string{zkspec.LinearizableWrites, zkspec.ReconfigArguments}}, []change{
		{"zab/zkserver/reconfig.go", "func (s *Server) ensemble(members []zkapi.Member) (zab.Ensemble, bool)",
			"if n := len(members); n > 1 && members[0] == members[n-1] { members = members[1:] }"},
	}},
	{mutant[struct{}]{"", "each client sees the digests in an access list", nil,
		"zab/zk/crowd", 2, []string{zkspec.Access}}, []change{
		{"zab/ztree/apply.go", "func shown(acl []zkapi.ACL, ids []zkapi.Identity) []zkapi.ACL",
			"if acl != nil { return acl }"},
	}},
	{mutant[struct{}]{"", "a read overtakes an open write of its client", nil,
		"zab/zk/crowd", 1, []string{zkspec.ReplyOrder}}, []change{
		{"zab/zkserver/request.go", "func (s *Server) advance(c *connection, out *sim.Effects)",
			"if n := len(c.queue); n > 1 && s.ready(&c.queue[n-1]) { slices.Reverse(c.queue) }"},
	}},
	{mutant[struct{}]{"", "a learner that has got a snapshot waits for the next election", nil,
		"zab/zk/crowd", 1, []string{zab.HandshakeMoves}}, []change{
		{"zab/synchronization.go", "func (p *Peer) acceptHistory(out *sim.Effects)",
			"if p.learn.sync.Mode == Snap { return }"},
	}},
}

// planted returns the sources with the slips, by the names of their files. The environment variable [mutation.Switch]
// switches a slip on, by its place in the table, from 1.
func planted(t *testing.T) map[string]string {
	t.Helper()
	texts := map[string]string{}
	for i := range slips {
		for _, c := range slips[i].changes {
			text := texts[c.file]
			if text == "" {
				source, err := os.ReadFile(filepath.Join("..", c.file))
				if err != nil {
					t.Fatal(err)
				}
				text = string(source)
			}
			before, after, ok := strings.Cut(text, c.function+" {")
			if !ok {
				t.Fatalf("%s has no %s", c.file, c.function)
			}
			texts[c.file] = fmt.Sprintf("%s%s {\nif mutated(%d) { %s }\n%s", before, c.function, i+1, c.code,
				after)
			pkg := filepath.Dir(c.file)
			texts[filepath.Join(pkg, "mutated.go")] = string(mutation.Declaration(filepath.Base(pkg)))
		}
	}
	return texts
}

// buildSlips builds the command with all slips, and returns its path.
func buildSlips(t *testing.T) string {
	t.Helper()
	if _, err := exec.LookPath("go"); err != nil || runtime.GOOS == "js" || testing.Short() {
		t.Skip("this builds the command")
	}
	root, err := filepath.Abs("..")
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	overlay := struct{ Replace map[string]string }{map[string]string{}}
	write := func(name string, text []byte) string {
		if err := os.WriteFile(filepath.Join(dir, name), text, 0o644); err != nil {
			t.Fatal(err)
		}
		return filepath.Join(dir, name)
	}
	for name, text := range planted(t) {
		overlay.Replace[filepath.Join(root, name)] = write(strings.ReplaceAll(name, "/", "-"), []byte(text))
	}
	text, err := json.Marshal(overlay)
	if err != nil {
		t.Fatal(err)
	}
	binary := filepath.Join(dir, "schism")
	build := exec.Command("go", "build", "-overlay", write("overlay.json", text), "-o", binary, "./cmd/schism")
	build.Dir = root
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return binary
}

// TestObserversDecideOnTheirOwn hunts for each slip as [mutant.hunt] does, in a program of its own.
func TestObserversDecideOnTheirOwn(t *testing.T) {
	binary := buildSlips(t)
	hunt := func(scenario string, slip int, seeds string) (id string, seed uint64) {
		run := exec.Command(binary, "hunt", scenario, "--seeds", seeds, "--workers", "1", "--json")
		run.Env = append(os.Environ(), mutation.Switch+"="+strconv.Itoa(slip))
		out, _ := run.Output() // a hunt that finds something fails
		var result struct {
			Runs     int
			Findings []struct {
				ID   string
				Seed uint64
			}
		}
		if err := json.Unmarshal(out, &result); err != nil || result.Runs == 0 {
			t.Fatalf("%v in %q", err, out)
		}
		if len(result.Findings) == 0 {
			return "", 0
		}
		return result.Findings[0].ID, result.Findings[0].Seed
	}
	for i := range slips {
		s := &slips[i]
		t.Run(s.bug, func(t *testing.T) {
			last := s.seed
			if last == 0 {
				last = searched
			}
			id, seed := hunt(s.scenario, i+1, fmt.Sprintf("1-%d", last))
			if seed != s.seed || !slices.Contains(s.finds, id) {
				t.Errorf("%s seed %d: %s, want %v with seed %d", s.scenario, seed, id, s.finds, s.seed)
			}
			if id, _ := hunt(s.scenario, 0, fmt.Sprintf("%d-%d", max(seed, 1), max(seed, 1))); id != "" {
				t.Errorf("without the bug: %s", id)
			}
		})
	}
}

// slipRows returns the slips as the page of bugs lists them.
func slipRows() []mutant[struct{}] {
	var all []mutant[struct{}]
	for i := range slips {
		all = append(all, slips[i].mutant)
	}
	return all
}
