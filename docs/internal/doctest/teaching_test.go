//go:build expensive

package doctest

import (
	"bytes"
	"regexp"
	"slices"
	"strings"
	"testing"

	"schism/cmd/schism/command"
	"schism/scenarios"
)

// TestTeachingExperiments runs the experiments of Part 1, and expects the results that its text describes.
func TestTeachingExperiments(t *testing.T) {
	t.Chdir(manualDir)
	const aboutOneSecond = `outage: ([89]\d\dms|1\.[0-2]\d*s)`
	const noValue = `gives up "get x"`
	commands := shownCommands(read(t, experimentsPage) + read(t, "tour/6-teaching.md"))
	for _, tt := range []struct {
		end, leftOut string
		code         int
		want         string
	}{
		{"step=1'", "", 1, `VIOLATION raft-commit-quorum.*split-brain +invalid: n5 acknowledged`},
		{"leader for 10s'", "", 0, "has not heard from a quorum.*" + aboutOneSecond},
		{"no-check-quorum=true", "", 0, `outage: (9\.[5-9]|10\.[0-4])`},
		{"for 18s'", "", 0, "n1 leads term 2.*" + aboutOneSecond + `.*zab/zk/calm.*outage: 18\.`},
		{"get x at n1'", "", 1, `lease reads are safe only.*"put x new": ok.*"get x": [^\n]*old.*VIOLATION fresh-read`},
		{"get x at n1'", "2s drift n1 -90%; ", 0, noValue},
		{"get x at n1'", "--set lease-reads=true ", 0, noValue},
	} {
		i := slices.IndexFunc(commands, func(line string) bool { return strings.HasSuffix(line, tt.end) })
		if i < 0 {
			t.Fatalf("no command of the pages ends in %q", tt.end)
		}
		expectResult(t, strings.Replace(commands[i], tt.leftOut, "", 1), tt.code, tt.want)
	}
}

// TestQuestionsAboutQuorums runs the command of each question, and expects what its answer says. It then runs a
// control, which lacks the fault or the remedy that the answer names. The answer must not hold for that control.
func TestQuestionsAboutQuorums(t *testing.T) {
	t.Chdir(manualDir)
	const tenSeconds = `outage: (9\.[5-9]|1[0-2]\.)\d*s`
	const short = `outage: (\d+ms|[0-2]\.\d+s)`
	type result struct {
		code int
		want string
	}
	answers := []struct {
		name   string
		answer result
		// The control is the command with old replaced by new.
		old, new string
		control  result
	}{
		{"four servers", result{0, tenSeconds}, "2 followers", "follower", result{0, short}},
		{"two sites", result{0, tenSeconds + `, from (9\.9|10\.)`}, "{n1 n2 n3}", "{n1 n2}", result{0, short}},
		{"continents", result{0, `10s to 20s +[2-6]\.\d+s [^\n]* [2-4]\d\dms `},
			"0s links all latency 100ms; ", "", result{0, `10s to 20s [^\n]* \d\d?ms `}},
		{"observers", result{0, tenSeconds}, "n4:observer,n5:observer", "n4,n5", result{0, short}},
		{"groups", result{0, `n[1245] leads epoch 2`},
			"--set members=n1:g1,n2:g1,n3:g1,n4:g2,n5:g2,n6:g2,n7:g3,n8:g3,n9:g3 ", "",
			result{0, `reach 4 of 9 [^\n]*must not commit`}},
		{"failover", result{0, `t=6\.\d+s +n\d leads term 2.*5s to 15s +1\.(6[5-9]|7[0-4])`},
			"crash leader", "crash follower", result{0, `outage: \d+ms`}},
		{"slow disk", result{0, `t=[45]\.\d+s +n\d leads term 2`}, "sync 3s", "sync 30ms", result{0, short}},
		{"reads", result{0, `"put x new": ok.*"get x serializable": \[x=old.*gives up "get x"`},
			"4s isolate n1; ", "", result{0, `"get x serializable": \[x=new.*t=11\.[^\n]*"get x": \[x=new`}},
		{"failed write", result{0, `gives up "put x new" after "Err.*"get x": \[x=new`},
			"4s deafen leader; ", "", result{0, `"put x new": ok`}},
		{"lock", result{0, `": then \{ok\}.*": else \{\}.*"get x": not found`},
			"txn {value lock = c1} then {put x 1} else {}", "put x 1", result{0, `": then \{ok\}.*"get x": \[x=1`}},
		{"paused lock holder", result{0, `"create /lock c2 ephemeral": /lock.*c1 learns that its session has expired` +
			`.*gives up "set /data 1" after "SessionExpired"`},
			"3s pause c1 for 40s; ", "", result{0, `"create /lock c2 ephemeral": NodeExists.*"set /data 1": ok`}},
		{"second member", result{3, `"member-add node n2": n1 n2.*gives up "put x 1".*no quorum of [^\n]*\{n1, n2\}`},
			"node n2", "node n2 learner", result{0, `"put x 1": ok`}},
		{"replacement", result{0, `"member-add node n4": n1 n2 n4.*"put x 1": ok`},
			"8s call member-remove node n3; ", "", result{0, "ErrUnhealthy"}},
		{"empty folder", result{1, `n3 leads term.*"get x": not found`},
			"8s wipe n2; ", "", result{0, `"get x": \[x=1`}},
		{"one survivor", result{1, `"get x": not found.*VIOLATION forced-lost-write: [^\n]*"put x 1"`},
			" with members=n1", "", result{3, `gives up "get x"`}},
		{"split-brain", result{1,
			`split-brain +invalid: \{n1, n2\}[^\n]*"set /x 2"[^\n]*\{n3, n4, n5\}[^\n]*"delete /x"`},
			" with members=n1,n2", "", result{0, `split-brain +valid`}},
		{"gain of other quorums", result{0, `\{n1 n5\} acknowledged [1-9]\d*, \{n2 n3 n4\} 0.*split-brain +valid`},
			"election-quorum=4", "election-quorum=3", result{1, `VIOLATION raft-leader-completeness.*do not overlap`}},
		{"price of other quorums", result{0, tenSeconds},
			" --set election-quorum=4 --set commit-quorum=2", "", result{0, short}},
		{"both sites", result{0, tenSeconds}, "any of (n4 n5)", "any of (n3 n4 n5)", result{0, short}},
		{"arbiter", result{0, `enough to elect a leader, but not to commit.*outage: 5\.`},
			"all of (n1 n2)", "majority", result{0, short}},
		{"one region", result{0, `\{n1 n2 n3\} acknowledged 0, \{n4 n5 n6\} [1-9]`},
			"commit-quorum=any", "commit-quorum=all", result{0, tenSeconds}},
	}
	commands := regexp.MustCompile(`(?m)^schism run .*`).FindAllString(read(t, "guides/quorums.md"), -1)
	if len(commands) != len(answers) {
		t.Fatalf("the page has %d commands, and the test %d answers", len(commands), len(answers))
	}
	for i, a := range answers {
		t.Run(a.name, func(t *testing.T) {
			expectResult(t, commands[i], a.answer.code, a.answer.want)

			control := strings.Replace(commands[i], a.old, a.new, 1)
			out := expectResult(t, control, a.control.code, a.control.want)
			if regexp.MustCompile("(?s)" + a.answer.want).MatchString(out) {
				t.Errorf("the answer also holds for the control %s", control)
			}
		})
	}
}

func expectResult(t *testing.T, line string, wantCode int, want string) (output string) {
	t.Helper()
	var out bytes.Buffer
	code := command.Run(scenarios.All, shellWords(line)[1:], &out, &out)
	if code != wantCode || !regexp.MustCompile("(?s)"+want).Match(out.Bytes()) {
		t.Errorf("%s: exit code %d, want %d and %s in\n%s", line, code, wantCode, want, &out)
	}
	return out.String()
}
