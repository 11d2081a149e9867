package raftwire

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"schism/scenarios/internal/observe/raftrules"
	"schism/scenarios/programs/internal/decode"
	"schism/sim"
)

// replicate lets n1 send the entries 2 and 3 to n2, each followed by a heartbeat, and then commit them. The replies
// have the given further fields.
func replicate(r *Reader, more [4]string) {
	const head = `append {"term":2,"prevLogIndex":%d,"prevLogTerm":%d,"leaderCommit":%d,"entries":[%s]}`
	for i, request := range []string{
		fmt.Sprintf(head, 1, 1, 0, `{"term":2}`), fmt.Sprintf(head, 2, 2, 0, ""),
		fmt.Sprintf(head, 2, 2, 2, `{"term":2}`), fmt.Sprintf(head, 3, 2, 2, ""),
	} {
		exchange(r, 2, request+` -> 200 {"term":2,"success":true`+more[i]+`}`)
	}
	exchange(r, 2, fmt.Sprintf(head, 3, 2, 3, ""))
}

// each returns a field with four values for replicate. It omits the field for the value "-".
func each(name, values string) (more [4]string) {
	for i, value := range strings.Fields(values) {
		if value != "-" {
			more[i] = fmt.Sprintf(",%q:%s", name, value)
		}
	}
	return more
}

func TestUnreadFieldOfASuccessIsAGapUnlessItsValuesClearIt(t *testing.T) {
	const limits, overrules = raftrules.Acknowledgements, raftrules.Verdicts
	for _, tt := range []struct {
		meaning, name, values string
		want                  raftrules.Premise
	}{
		{"the synced index", "Durable", "1 2 2 3", limits},
		{"the synced index, named like a receiver", "SyncedUpTo", "1 2 2 3", limits},
		{"the synced index, named like a counter", "Seq", "1 2 2 3", limits},
		{"the synced index, named like a version", "StoredVersion", "1 2 2 3", limits},
		{"the synced index, at first omitted", "Durable", "- 2 3 3", limits},
		{"the synced index as a string", "Durable", `"1" "2" "2" "3"`, limits},
		{"the synced index, named as in hashicorp/raft", "LastLog", "1 2 2 3", limits},
		{"the next index to sync", "Next", "2 3 3 4", limits},
		{"the next index to sync, named like a hint", "RetryFrom", "2 3 3 4", limits},
		{"a count of synced or of pending entries", "N", "1 0 1 0", limits},
		{"a count, named like an applied index", "EntriesApplied", "1 0 1 0", limits},
		{"a count, named like a commit index", "PendingCommits", "1 1 1 0", limits},
		{"a count that lasts until a heartbeat", "PendingCommits", "1 1 1 2", limits},
		{"the synced bytes", "Bytes", "100 200 200 300", limits},
		{"a list of indexes", "Acked", "[] [2] [] [3]", limits},
		{"a flag", "Synced", "false true false true", overrules},
		{"an omitted flag", "Synced", "- true - true", overrules},
		{"a status", "Status", `"queued" "done" "queued" "done"`, overrules},
		{"a code", "Code", "202 200 202 200", overrules},
		{"the last index", "Last", "2 2 3 3", 0},
		{"the next index", "Next", "3 3 4 4", 0},
		{"never filled", "Durable", "0 0 0 0", 0},
		{"a constant", "Priority", "7 7 7 7", 0},
		{"a constant status", "Status", `"ok" "ok" "ok" "ok"`, 0},
		{"a conflict", "ConflictIndex", "1 2 2 3", 0},
		{"a record of a conflict", "Conflict", `{"term":1,"index":1} {"term":2,"index":2} - -`, 0},
		{"the commit index", "Commit", "0 0 2 2", 0},
		{"the last index before the request", "LastLog", "1 2 2 2", 0},
		{"the leader", "LeaderID", "1 1 3 3", 0},
		{"a time", "Timestamp", "100 200 300 400", 0},
		{"a text", "Trace", `"a" "b" "c" "d"`, 0},
	} {
		t.Run(tt.meaning, func(t *testing.T) {
			r := elected(nil)
			replicate(r, each(tt.name, tt.values))
			var lost raftrules.Premise
			for _, gap := range r.transcript.Check().Gaps {
				lost |= gap.Premise
				if !strings.Contains(gap.Reason, tt.name) || !strings.Contains(r.Remedy(gap), tt.name) {
					t.Errorf("the field is not named in %q and %q", gap.Reason, r.Remedy(gap))
				}
			}
			if lost != tt.want || r.Misfits() != nil {
				t.Errorf("got the gaps %q and the misfits %q, want the premise %d", gapsOf(r), r.Misfits(), tt.want)
			}

			r = elected(map[string]string{"ignore": "Other, " + tt.name})
			replicate(r, each(tt.name, tt.values))
			if gapsOf(r) != nil {
				t.Errorf("with the field ignored, the gaps are %q", gapsOf(r))
			}
		})
	}
}

func TestFieldsBeyondTheLimitAreAGap(t *testing.T) {
	for fields, want := range map[int]int{maxListed: 0, maxListed + 2: 1} {
		more := ""
		for i := range fields {
			more += fmt.Sprintf(`,"f%d":7`, i)
		}
		r := elected(nil)
		replicate(r, [4]string{more, more, more, more})
		if len(gapsOf(r)) != want {
			t.Errorf("%d fields have the gaps %q, want %d", fields, gapsOf(r), want)
		}
	}
}

func TestIgnoredNameHidesNoCommand(t *testing.T) {
	r := elected(map[string]string{"ignore": "Data"})
	exchange(r, 2, appendHead+`[{"term":2,"Data":"a"}]} -> 200 {"term":2,"success":true,"Data":"x"}`)
	exchange(r, 3, appendHead+`[{"term":2,"Data":"b"}]} -> 200 {"term":2,"success":true,"Data":"y"}`)
	isOfContents := func(a raftrules.Alarm) bool { return a.Rule.ID == raftrules.LogMatching }
	if alarms := r.transcript.Check().Alarms; !slices.ContainsFunc(alarms, isOfContents) {
		t.Errorf("got the alarms %v", alarms)
	}
}

func TestRemedyWorksForAPathWithANumber(t *testing.T) {
	const shown = "/raft/*/poll"
	for _, names := range []map[string]string{nil, {"ignore": shown}, {"preVote": shown}} {
		r := elected(names)
		exchange(r, 2, `/raft/2/poll {"term":3,"lastLogIndex":1,"lastLogTerm":1} -> 200 {"term":2,"voteGranted":true}`)
		if gaps := fmt.Sprint(gapsOf(r)); strings.Contains(gaps, shown) != (names == nil) {
			t.Errorf("with the names %v, the gaps are %s", names, gaps)
		}
	}
}

func TestLastLogOfHashicorpNeedsNoCommit(t *testing.T) {
	r := elected(nil)
	exchange(r, 2, appendHead+`[{"term":2}]} -> 200 {"Term":2,"LastLog":1,"Success":true,"NoRetryBackoff":false}`)
	if gapsOf(r) != nil {
		t.Error(gapsOf(r))
	}
}

func TestLastLogBesideAMatchIndexIsNoLimit(t *testing.T) {
	r := elected(nil)
	replicate(r, each("LastLog", `1,"MatchIndex":1 2,"MatchIndex":2 2,"MatchIndex":2 3,"MatchIndex":3`))
	if gapsOf(r) != nil {
		t.Error(gapsOf(r))
	}
}

func TestRepeatedCounterIsNoLimit(t *testing.T) {
	r := elected(nil)
	exchange(r, 2, appendHead+`[{"term":2}],"seq":9} -> 200 {"term":2,"success":true,"seq":9}`)
	if gapsOf(r) != nil {
		t.Error(gapsOf(r))
	}
}

func TestNumberThatIsStill0MayLimitASuccess(t *testing.T) {
	for name, want := range map[string]int{"Durable": 1, "RetryFrom": 0} {
		r := elected(nil)
		exchange(r, 2, appendHead+`[{"term":2}]} -> 200 {"term":2,"success":true,"`+name+`":0}`)
		if len(gapsOf(r)) != want {
			t.Errorf("%s has the gaps %q, want %d", name, gapsOf(r), want)
		}
	}
}

func TestGivenMatchIndexIsReadOrRefused(t *testing.T) {
	r := elected(map[string]string{"matchIndex": "Durable"})
	m := exchange(r, 2, appendHead+`[{"term":2}]} -> 200 {"term":2,"success":true}`)[1]
	if !m.HasMatch || !strings.Contains(fmt.Sprint(r.Misfits()), `"Durable", which is given for matchIndex`) {
		t.Errorf("the reply has a match index: %v; the misfits are %q", m.HasMatch, r.Misfits())
	}
	replicate(r, each("Durable", "1 2 2 3"))
	if gapsOf(r) != nil || r.Misfits() != nil {
		t.Errorf("got the gaps %q and the misfits %q", gapsOf(r), r.Misfits())
	}
}

// vote lets a server ask n2 for its vote in term 2, and returns the reply.
func vote(r *Reader, candidate int, reply string) *raftrules.Message {
	body := decode.JSON([]byte(`{"term":2}`))
	q := Request{From: sim.Server(candidate), To: sim.Server(2), Method: "vote", Body: body}
	m := r.Reply(r.Request(q, raftrules.Moment{}), decode.JSON([]byte(reply)), false, raftrules.Moment{})
	r.transcript.Arrive(m)
	return m
}

func TestEnvelopeIsOpenedOrNamed(t *testing.T) {
	const grants, refuses = `"term":2,"granted":true`, `"term":2,"granted":false`
	type names = map[string]string
	for _, tt := range []struct {
		envelope, grant, refusal string
		// unread is the field that a gap must name, or "". The names of remedy must remove that gap.
		unread string
		remedy names
	}{
		{`{"success":true,"data":{%s}}`, grants, refuses, "", nil},
		{`{"success":true,"data":{%s}}`, grants, `"term":2`, "", nil},
		{`{"ok":true,"result":{"value":{%s}}}`, grants, `"term":2`, "", nil},
		{`{"success":true,"data":{%s}}`, `"term":2,"yes":true`, `"term":2`, "data", names{"voteGranted": "data.yes"}},
		{`{"success":true,"term":2,"data":{%s}}`, grants, refuses, "data", names{"voteGranted": "data.granted"}},
		{`{"success":true,"data":{%s}}`, `"granted":true`, "", "data.granted", names{"voteGranted": "data.granted"}},
		{`{"ok":true,%s}`, `"term":2,"yes":true`, `"term":2`, "yes", names{"voteGranted": "yes"}},
		{`{"success":true,"all":[{%s}]}`, grants, refuses, "all", nil},
		{`{"success":true,"blob":"%s"}`, "eWVz", "bm8=", "blob", nil},
	} {
		t.Run(fmt.Sprintf(tt.envelope, tt.refusal), func(t *testing.T) {
			// The refusal comes first, so that only a later message can show its meaning.
			elect := func(own names) (r *Reader, isRight bool) {
				r = newReader(own)
				refusal := vote(r, 3, fmt.Sprintf(tt.envelope, tt.refusal))
				grant := vote(r, 1, fmt.Sprintf(tt.envelope, tt.grant))
				return r, !refusal.OK && grant.OK && gapsOf(r) == nil
			}

			r, isRight := elect(nil)
			isNamed := strings.Contains(fmt.Sprint(gapsOf(r)), quote(tt.unread))
			result := r.transcript.Check()
			if result.Alarms != nil || isRight != (tt.unread == "") || isRight == isNamed {
				t.Errorf("got %+v", result)
			}
			if slices.ContainsFunc(r.Misfits(), func(s string) bool { return !strings.Contains(s, "AppendEntries") }) {
				t.Errorf("the trial run would refuse it: %q", r.Misfits())
			}
			if r, isRight := elect(tt.remedy); tt.remedy != nil && !isRight {
				t.Errorf("with %v, the replies are misread, or the gaps are %q", tt.remedy, gapsOf(r))
			}
		})
	}
}

func TestEnvelopeOfVotesDoesNotVouchForAppends(t *testing.T) {
	r := newReader(nil)
	vote(r, 1, `{"success":true,"data":{"term":2,"granted":true}}`)
	exchange(r, 2, appendHead+`[]} -> 200 {"success":true,"data":{"term":2,"fine":true}}`)
	if want := unreadWrapped.of(`"data"`, `"/append"`).reason; !slices.Contains(gapsOf(r), want) || r.Misfits() != nil {
		t.Errorf("got the gaps %q and the misfits %q", gapsOf(r), r.Misfits())
	}
}

func TestNamesRemoveTheGapOfAnUnreadMethod(t *testing.T) {
	for _, tt := range []struct{ call, key, value string }{
		{`Raft.Poll {"term":3,"lastLogIndex":1,"lastLogTerm":1} -> 200 {"term":2,"voteGranted":true}`,
			"preVote", "/Raft.Poll"},
		{`StrawVote {"term":3,"lastLogIndex":1,"lastLogTerm":1}`, "preVote", "/StrawVote"},
		{`vote {"term":2,"candidateId":1,"mode":"probe"}`, "preVote", "mode"},
		{`Raft.Status {"term":2} -> 200 {"peers":[{"term":2}]}`, "ignore", "/Raft.Status"},
		{`kv/1.2 {"term":2}`, "ignore", "/kv/*"},
		{"x \x08\x01\x10\x02", "ignore", "/x"},
	} {
		t.Run(tt.call, func(t *testing.T) {
			r := elected(nil)
			exchange(r, 2, tt.call)
			if !strings.Contains(fmt.Sprint(gapsOf(r)), quote(tt.value)) {
				t.Errorf("the gaps %q do not name %s", gapsOf(r), tt.value)
			}
			r = elected(map[string]string{tt.key: tt.value})
			exchange(r, 2, tt.call)
			if gapsOf(r) != nil {
				t.Errorf("with the remedy, the gaps are %q", gapsOf(r))
			}
		})
	}
}

func TestRequestsOfFollowersMakeNoLeader(t *testing.T) {
	for name, calls := range map[string][]string{
		"a snapshot": {`3 snapshot {"term":2,"lastIncludedIndex":1,"lastIncludedTerm":1}`},
		"heartbeats": {`3 vote {"term":2}`, `3 heartbeat {"term":2}`, `2 heartbeat {"term":2}`},
	} {
		r := elected(nil)
		exchange(r, 2, appendHead+"[]}")
		for _, call := range calls {
			words := strings.Fields(call)
			from, _ := sim.ParseNodeID("n" + words[0])
			q := Request{From: from, To: sim.Server(1), Method: words[1], Body: decode.JSON([]byte(words[2]))}
			r.Request(q, raftrules.Moment{})
		}
		if result := r.transcript.Check(); result.Alarms != nil || result.Gaps == nil {
			t.Errorf("%s: got %+v, want a gap and no alarm", name, result)
		}
	}
}
