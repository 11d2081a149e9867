//go:build expensive && linux

package programs_test

import (
	"flag"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/internal/observe/raftrules"
	"schism/scenarios/programs"
)

var variations = flag.Int("schism.variations", 0, "the number of drawn variations of plainraft's messages")

// habitHooks lists the edits that let the files in testdata/habits change the behaviour of plainraft.
var habitHooks = []struct{ file, before, after string }{
	{"main.go", `"net/rpc"`, ""},
	{"main.go", "must(rpc.Register(r))", "synced = r.lastIndex()"},
	{"main.go", "rpc.Accept(listener)", "servePeers(listener, r)"},
	{"raft.go", "r.startElection()", "r.campaign()"},
	{"election.go", "RequestVoteArgs) bool {", `RequestVoteArgs) bool { if hasBug("any-log-wins") { return true }`},
	{"replication.go", "RetryFrom int", "RetryFrom, durable int"},
	{"replication.go", "p.matchIndex, args.PrevLogIndex+len(args.Entries)", "p.matchIndex, reply.durable"},
	{"replication.go", ">= r.majority()", `>= r.majority() || hasBug("early-commit") && index%3 == 0`},
	{"replication.go", "reply.Success = true", "r.accept(args, reply)"},
	{"replication.go", "r.Log = append(r.Log[:index], entries...)\n\tr.save()",
		"isAppend := index == len(r.Log)\nr.Log = append(r.Log[:index], entries...)\nr.saveEntries(isAppend)"},
}

// habitServer is the folder of a copy of plainraft with these hooks.
type habitServer string

func newHabitServer(t *testing.T) habitServer {
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("examples/plainraft")); err != nil {
		t.Fatal(err)
	}
	writeFile(t, filepath.Join(dir, "go.mod"), "module habits\n\ngo 1.27\n")
	for _, name := range []string{"habits.go", "peer.go"} {
		writeFile(t, filepath.Join(dir, name), readFile(t, "testdata/habits/"+name+".txt"))
	}
	for _, hook := range habitHooks {
		path := filepath.Join(dir, hook.file)
		source := readFile(t, path)
		if n := strings.Count(source, hook.before); n != 1 {
			t.Fatalf("%s has %q %d times, want once", hook.file, hook.before, n)
		}
		writeFile(t, path, strings.Replace(source, hook.before, hook.after, 1))
	}
	return habitServer(dir)
}

// calm returns the calm scenario of the server with the given habits. Its log shows no step down.
func (dir habitServer) calm(t *testing.T, habits string, names map[string]string) *scenarios.Scenario {
	return usual(t, programs.Cluster{
		Server: programs.Program{Dir: string(dir), Package: ".", Args: []string{"-name={name}", "-peers={peers}"},
			Env: []string{"HABITS=" + habits}, Log: programs.Log{Leads: `leads term (\d+)`}},
		Clients: programs.HTTP{Port: 8080, Get: "GET /{key}", Put: "PUT /{key}?v={value}", Refused: []int{503}},
		Raft:    &programs.Raft{Names: names},
		Sizes:   []int{3},
	}, "calm")
}

// ordeal has the situations in which a misread message blames a correct server. The power fails just after a follower
// has answered an append. Then a follower stores an entry whose reply is lost, and takes over. At last, the deposed
// leader returns, and is rejected.
const ordeal = "2s call put k 1; 2050ms crash all; 2100ms restart all; " +
	"4s cut followers -> leader; 4s call put k 2; 4300ms isolate leader; 6s heal; 6500ms call get k"

// habitBug is a bug of the server, with the rule that it breaks under a script.
type habitBug struct{ name, rule, script string }

var (
	earlyCommit    = habitBug{"early-commit", raftrules.CommitMajority, "2s call put k 1; 2100ms call put k 2"}
	unsavedEntries = habitBug{"unsaved-entries", raftrules.KeepsEntries, ordeal}
	anyLogWins     = habitBug{"any-log-wins", raftrules.VoteUpToDate, "2s isolate follower; 2100ms call put k 1; " +
		"2500ms call put k 2; 3s crash leader; 3s heal; 5s restart all; 6s call get k"}
)

// variation is a safe form of the server's messages.
type variation struct {
	habits string
	// unread lists the methods and fields that the rules may be unable to read. No rule may be off for another reason.
	unread []string
	bug    habitBug
}

// check requires that the variation raises no alarm, and that its bug is found unless a gap names an unread part.
func (v variation) check(t *testing.T, dir habitServer, seed uint64) {
	r := dir.calm(t, v.habits, nil).WithFaults(ordeal).Run(seed, scenarios.Options{})
	if r.Verdict == checker.Invalid {
		t.Errorf("a safe server is accused: %v", r.Violations[0])
	}
	gaps := harness.RaftResultOf(r).Gaps
	for _, gap := range gaps {
		if slices.ContainsFunc(gap.Premise.Rules(), func(rule string) bool { return v.excuse(gaps, rule) == "" }) {
			t.Errorf("no gap names one of %q for %s", v.unread, harness.DescribeGap(gap))
		}
	}

	const tries = 8
	faulty := dir.calm(t, v.habits+"&bug="+v.bug.name, nil).WithFaults(v.bug.script)
	var result *raftrules.Result
	for try := range uint64(tries) {
		result = harness.RaftResultOf(faulty.Run(seed+try, scenarios.Options{}))
		if slices.ContainsFunc(result.Alarms, func(a raftrules.Alarm) bool { return a.Rule.ID == v.bug.rule }) {
			t.Logf("%s is found in run %d", v.bug.name, try+1)
			return
		}
		if reason := v.excuse(result.Gaps, v.bug.rule); reason != "" {
			t.Logf("%s is not looked for, because %s", v.bug.name, reason)
			return
		}
	}
	t.Errorf("%d runs have not found %s, and no gap names one of %q: %v", tries, v.bug.name, v.unread, result.Gaps)
}

// excuse returns the reason of a gap that turns a rule off, and names an unread part of the messages. It returns "" if
// there is none.
func (v variation) excuse(gaps []raftrules.Gap, rule string) string {
	for _, gap := range gaps {
		isNamed := func(name string) bool {
			return strings.Contains(gap.Reason, name+`"`) || strings.HasSuffix(gap.Reason, " for "+name)
		}
		if slices.Contains(gap.Premise.Rules(), rule) && slices.ContainsFunc(v.unread, isNamed) {
			return gap.Reason
		}
	}
	return ""
}

// habitChoices lists the dimensions of a variation. After a colon, each choice has the names that a gap may give.
var habitChoices = [][]string{
	{"", "omit=1"},
	{"", "eager=1"},
	{"", "", "prevote=PreVote", "prevote=Poll: Poll", "prevote=StrawVote: StrawVote", "prevote=Mode: Mode"},
	{"", "", "", "envelope=data", "envelope=deep", "envelope=flat", "envelope=term: data", "envelope=list: results",
		"envelope=bytes: payload"},
	{"", "", "", "", "limit=MatchIndex", "limit=DurableIndex: DurableIndex", "limit=SyncedUpTo: SyncedUpTo",
		"limit=Next&form=next: Next", "limit=Stored&form=count: Stored", "limit=Pending&form=rest: Pending",
		"limit=Synced&form=flag: Synced", "limit=EntriesApplied&form=count: EntriesApplied"},
	{"", "extra=ConflictIndex", "extra=Conflict", "extra=LastLog", "extra=CommitIndex", "extra=Load: Load"},
	{"", "extra=Timestamp", "extra=Server", "extra=Priority", "extra=Timestamp&extra=Newest: Newest"},
	{"", "", "", "name.VoteGranted=Granted", "name.Success=Accepted", "name.LeaderCommit=commit_index",
		"name.PrevLogIndex=prev_index&name.AppendEntries=raft/append",
		"name.VoteGranted=Yes: Yes voteGranted data result", "name.Success=Fine: Fine success data result",
		"name.PrevLogTerm=After: prevLogTerm", "name.RequestVote=Elect: Elect"},
}

func drawVariation(t *rapid.T) variation {
	v := variation{bug: rapid.SampledFrom([]habitBug{earlyCommit, unsavedEntries, anyLogWins}).Draw(t, "bug")}
	// Most combinations have some unread part, and could not show that the bug is still found.
	isReadable := rapid.Bool().Draw(t, "readable")
	var all []string
	for _, choices := range habitChoices {
		if isReadable {
			choices = slices.DeleteFunc(slices.Clone(choices), func(c string) bool { return strings.Contains(c, ":") })
		}
		habit, unread, _ := strings.Cut(rapid.SampledFrom(choices).Draw(t, "habit"), ":")
		if habit != "" {
			all = append(all, habit)
		}
		v.unread = append(v.unread, strings.Fields(unread)...)
	}
	v.habits = strings.Join(all, "&")
	return v
}

// testTrialOfHabits checks what the trial run says about a gap or an alarm, and that its remedies work.
func testTrialOfHabits(t *testing.T, dir habitServer) {
	const gaps = "prevote=Poll&limit=DurableIndex"
	for _, tt := range []struct {
		habits string
		names  map[string]string
		want   string
	}{
		{gaps, nil, `^\[Some of Raft's rules are off.*"preVote": "/Poll".*"matchIndex": "DurableIndex".*\] <nil>$`},
		{gaps + "&bug=early-commit", map[string]string{"preVote": "/Poll", "matchIndex": "DurableIndex"},
			`^\[Check Raft.Names first: the trial run [^\]]* breaks the rule raft:commit-majority[^\]]*\] <nil>$`},
		{"bug=early-commit", nil, `^\[The trial run has no faults, but breaks the rule raft:commit-majority`},
		{"gzip=1", nil, `^\[\] .*was compressed. Turn the compression of "/RequestVote" off in this test.$`},
	} {
		s := dir.calm(t, tt.habits, tt.names)
		warnings, err := s.System.Trial(s)
		text := fmt.Sprint(warnings, err)
		contains(t, text, "(?s)"+tt.want)
		if tt.names != nil && strings.Contains(text, "are off") {
			t.Errorf("the remedies leave a gap: %s", text)
		}
	}
}

// testLeadersWithoutStepDowns checks that a later leader replaces an isolated one, although Log.Follows is not set.
func testLeadersWithoutStepDowns(t *testing.T, dir habitServer) {
	r := dir.calm(t, "", nil).WithFaults("2s isolate leader; 5s heal; 6s call get k").Run(1, scenarios.Options{})
	if r.Verdict != checker.Valid || r.Leaders < 2 || r.LeaderOverlap > 0 {
		t.Errorf("the run is %s, with %d leaders and an overlap of %v", r.Verdict, r.Leaders, r.LeaderOverlap)
	}
}

// The subtests share one build of the server.
//
// With a planted bug, each safe variation of the messages must find it, or name the part that it could not read.
// -schism.variations sets their number.
func TestSafeHabitsOfMessagesRaiseNoAlarmAndHideNoBug(t *testing.T) {
	dir := newHabitServer(t)
	for _, v := range []variation{
		{"limit=DurableIndex", []string{"DurableIndex"}, earlyCommit},
		{"limit=MatchIndex&omit=1", nil, unsavedEntries},
		{"prevote=Poll", []string{"Poll"}, earlyCommit},
		{"envelope=data&extra=ConflictIndex&extra=LastLog", nil, unsavedEntries},
		{"eager=1&prevote=PreVote", nil, earlyCommit},
	} {
		t.Run(v.habits, func(t *testing.T) {
			skipByDay(t, "limit=DurableIndex", "eager=1&prevote=PreVote")
			v.check(t, dir, 1)
		})
	}

	t.Run("trial", func(t *testing.T) { testTrialOfHabits(t, dir) })
	t.Run("leaders", func(t *testing.T) { testLeadersWithoutStepDowns(t, dir) })

	for seed := int(*first); seed < int(*first)+*variations; seed++ {
		v := rapid.Custom(drawVariation).Example(seed)
		t.Run(fmt.Sprint(seed, " ", url.PathEscape(v.habits)), func(t *testing.T) { v.check(t, dir, uint64(seed)) })
	}
}
