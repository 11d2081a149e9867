package raftwire

import (
	"bytes"
	"encoding/base64"
	"encoding/gob"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"schism/scenarios/internal/observe/raftrules"
	"schism/scenarios/programs/internal/decode"
	"schism/sim"
)

func newReader(own map[string]string) *Reader {
	names, err := ParseNames(own)
	if err != nil {
		panic(err)
	}
	return NewReader(names, raftrules.NewTranscript(3))
}

// exchange lets n1 make a call such as `vote {"term":1} -> 200 {"ok":true}` in HTTP, and delivers its messages.
func exchange(r *Reader, to int, call string) []*raftrules.Message {
	request, reply, hasReply := strings.Cut(call, " -> ")
	c := r.NewConn(sim.Server(1), sim.Server(to), 80)
	write := func(from int, firstLine, text string) []*raftrules.Message {
		head, body, _ := strings.Cut(text, " ")
		data := fmt.Appendf(nil, firstLine+"\r\nContent-Length: %d\r\n\r\n%s", head, len(body), body)
		return c.Write(sim.Server(from), nil, data, raftrules.Moment{})
	}
	all := write(1, "POST /%s HTTP/1.1", request)
	if hasReply {
		all = append(all, write(to, "HTTP/1.1 %s", reply)...)
	}
	for _, m := range all {
		r.transcript.Arrive(m)
	}
	return all
}

func gapsOf(r *Reader) (reasons []string) {
	for _, gap := range r.transcript.Check().Gaps {
		reasons = append(reasons, gap.Reason)
	}
	return reasons
}

const (
	election = `vote {"term":2,"candidateId":1,"lastLogIndex":1,"lastLogTerm":1} -> 200 {"term":2,"voteGranted":true}`
	// appendHead lacks the entries and the closing bracket.
	appendHead = `append {"term":2,"prevLogIndex":1,"prevLogTerm":1,"leaderCommit":0,"entries":`
)

// elected returns a reader that has seen n1 win term 2.
func elected(own map[string]string) *Reader {
	r := newReader(own)
	exchange(r, 2, election)
	exchange(r, 3, election)
	return r
}

func TestCallsAreReadWithoutAGap(t *testing.T) {
	const snapshot = `InstallSnapshot {"term":2,"lastIncludedIndex":9,"lastIncludedTerm":1,"snapshot":"x"} -> `
	for _, tt := range []struct{ call, want string }{
		{`raft/append-entries {"Term":"2","prev_log_index":-1,"prevLog":{"term":0},"logs":[{"term":2}],"commit":-1.0}` +
			` -> 200 {"ok":true}`,
			"n2 accepts n1's AppendEntries term=2 prevLogIndex=-1 prevLogTerm=0 entries=1 leaderCommit=-1"},
		{`vote {"term":3} -> 409 {"term":4}`,
			"n2 rejects n1's RequestVote term=3 lastLogIndex=0 lastLogTerm=0, and names term 4"},
		{`vote {"term":3} -> 500 shutting down`, "n1 sends n2 RequestVote"},
		{`vote {"term":3,"leadershipTransfer":true}`, "n1 sends n2 RequestVote"},
		{`vote {"term":3,"pre_vote":true}`, "n1 sends n2 PreVote"},
		{`vote {"term":3,"type":"PRE_VOTE"}`, "n1 sends n2 PreVote"},
		{`vote {"term":3,"preCandidate":true}`, "n1 sends n2 PreVote"},
		{`vote?pre_vote=true {"term":3}`, "n1 sends n2 PreVote"},
		{`vote?pre_vote=false {"term":3}`, "n1 sends n2 RequestVote"},
		{`RequestPreVote {"term":3}`, "n1 sends n2 PreVote"},
		{`heartbeat {"term":2,"commit":1}`,
			"n1 sends n2 AppendEntries term=2 prevLogIndex=0 prevLogTerm=0 entries=0 leaderCommit=1"},
		{snapshot + `200 {"term":2}`, "n2 accepts n1's InstallSnapshot term=2 lastIncludedIndex=9 lastIncludedTerm=1"},
		{snapshot + `200 {"term":3}`, "n2 rejects"},
		{snapshot + `200 {"ok":true,"term":3}`, "n2 rejects"},
		{snapshot + `200 {}`, "n2 rejects"},
		{snapshot + `500 {"term":2}`, "n2 rejects"},
		{`append {"key":"x","value":"1.2"} -> 200 {"ok":true}`, "none"},
		{`kv/x 1.2 -> 200 stored it`, "none"},
		{`snapshot -> 200 OK`, "none"},
		{`TimeoutNow {"term":2} -> 200 {"term":2}`, "none"},
		{`TimeoutNow {"header":{"term":2}} -> 200 {"data":{"term":2}}`, "none"},
	} {
		t.Run(tt.call, func(t *testing.T) {
			r := elected(nil)
			got := "none"
			for _, m := range exchange(r, 2, tt.call) {
				got = m.String()
			}
			if gaps := gapsOf(r); !strings.HasPrefix(got, tt.want) || gaps != nil {
				t.Errorf("got %q with the gaps %q, want %q", got, gaps, tt.want)
			}
		})
	}
}

func TestDoubtfulCallsTurnRulesOff(t *testing.T) {
	const x, appends = `"/x"`, `"/append"`
	for _, tt := range []struct {
		call string
		want cause
	}{
		{"x \x1f\x8b\x08\xff", compressed.of(x)},
		{"x \x08\x01\x10\x02", undecodedBody.of(x)},
		{`AppendEntriesResponse {"term":2}`, separateReply.of(`"/AppendEntriesResponse"`)},
		{`append {"term":2,"success":true}`, unreadMethod.of(appends)},
		{`heartbeat {"term":7}`, unreadMethod.of(`"/heartbeat"`)},
		{`AppendEntries {"epoch":2}`, unreadMethod.of(`"/AppendEntries"`)},
		{`x {"body":{"term":2}}`, unreadMethod.of(x)},
		{`x?term=2`, unreadMethod.of(x)},
		{`x/17 {"term":2}`, unreadMethod.of(`"/x/*"`)},
		{`x [{"term":2}]`, unreadMethod.of(x)},
		{`snapshot -> 200 {"x":"1.2"}`, unreadMethod.of(`"/snapshot"`)},
		{`x -> 200 {"all":{"items":[{"term":2}]}}`, unreadMethod.of(x)},
		{`x -> 200 {"entry":{"term":2}}`, unreadMethod.of(x)},
		{appendHead + `[],"snapshot":{"index":5}}`, unreadField.of(`"snapshot"`, appends)},
		{appendHead + `[],"leader":{"term":2}}`, unreadField.of(`"leader"`, appends)},
		{appendHead + `"abc"}`, badEntries.of(appends)},
		{appendHead + `["abc"]}`, badEntries.of(appends)},
		{appendHead + `[{"term":0}]}`, badEntries.of(appends)},
		{appendHead + `[{"term":2,"index":1}]}`, misplaced.of(`"index"`)},
		{appendHead + `[{"term":2,"type":"CONF_CHANGE"}]}`, newVoters.of(appends)},
		{appendHead + `[{"term":2,"data":"{\"Servers\":[1]}"}]}`, newVoters.of(appends)},
		{appendHead + `[]} -> 200 {"term":2,"fine":true}`, missingName.of(success)},
		{appendHead + `[]} -> 200 {"term":2,"success":"yes"}`, wrongType.of(success)},
		{`snapshot {"term":2,"lastIndex":0,"lastTerm":0}`, badSnapshot.of(`"/snapshot"`)},
		{`AddVoter {"id":"n1"}`, newVoters.of(`"/AddVoter"`)},
		{`vote {"term":3,"dry":true}`, unknownFlag.of(`"dry"`)},
		{`vote {"term":3,"dryRequest":true}`, unknownFlag.of(`"dryRequest"`)},
		{`vote {"term":2,"candidateId":1,"groupId":1}`, severalGroups.of(`"groupId"`)},
		{`vote?shard=1 {"term":2,"candidateId":1}`, severalGroups.of(`"shard"`)},
		{`2/vote {"term":2,"candidateId":1}`, severalMethods.of(`"/*/vote" and "/vote"`)},
	} {
		t.Run(tt.call, func(t *testing.T) {
			r := elected(nil)
			exchange(r, 2, tt.call)
			if got := gapsOf(r); !slices.Equal(got, []string{tt.want.reason}) {
				t.Fatalf("the gaps are %q, want %q", got, tt.want.reason)
			}
			remedy := r.Remedy(r.transcript.Check().Gaps[0])
			if remedy != tt.want.remedy || strings.Contains(tt.want.reason+remedy, "%") {
				t.Errorf("the remedy is %q, want %q", remedy, tt.want.remedy)
			}
		})
	}
}

func TestGapNamesTheSizeOfAMessageAsItsCause(t *testing.T) {
	r := newReader(nil)
	c := r.NewConn(sim.Server(1), sim.Server(2), 80)
	request := "POST /append HTTP/1.1\r\nContent-Length: 1048576\r\n\r\n" + strings.Repeat("x", 1<<20)
	for part := range slices.Chunk([]byte(request), 32<<10) {
		c.Write(sim.Server(1), nil, part, raftrules.Moment{})
	}

	if got := gapsOf(r); !slices.Equal(got, []string{tooLarge.reason}) {
		t.Errorf("the gaps are %q", got)
	}
}

func TestBytesOutsideCallsTurnRulesOff(t *testing.T) {
	for _, tt := range []struct{ data, want string }{
		{"\x16\x03\x01\x00\x02\x01\x00", encrypted.reason},
		{"raw bytes", undecoded.reason},
		{"HTTP/1.1 204 No Content\r\n\r\n", unpaired.reason},
	} {
		r := newReader(nil)
		r.NewConn(sim.Server(1), sim.Server(2), 80).Write(sim.Server(1), nil, []byte(tt.data), raftrules.Moment{})
		if got := gapsOf(r); !slices.Equal(got, []string{tt.want}) {
			t.Errorf("the gaps after %q are %q, want %q", tt.data, got, tt.want)
		}
	}
}

func TestPipelinedRepliesOfHashicorpGetTheirRequests(t *testing.T) {
	const request = "\x00\x83\xacPrevLogEntry%c\xafProtocolVersion\x03\xa4Term\x02"
	c := elected(nil).NewConn(sim.Server(1), sim.Server(2), 80)
	c.Write(sim.Server(1), nil, fmt.Appendf(nil, request+request, 4, 5), raftrules.Moment{})
	got := c.Write(sim.Server(2), nil, []byte("\xa0\x81\xa7Success\xc3\xa0\x81\xa7Success\xc2"), raftrules.Moment{})
	if len(got) != 2 || !got[0].OK || got[0].Request.Log.Index != 4 || got[1].OK || got[1].Request.Log.Index != 5 {
		t.Errorf("got %v, want a success for 4 and a rejection for 5", got)
	}
}

func TestOmittedZerosCostNoRuleOnceTheNameOccurs(t *testing.T) {
	r := elected(nil)
	exchange(r, 2, `append {"term":2,"leaderCommit":5}`)
	if got := r.transcript.Check(); len(got.Gaps) != 3 || got.Alarms != nil {
		t.Errorf("got %+v, want three gaps and no alarm", got)
	}
	exchange(r, 2, appendHead+`[]}`)
	if got := r.transcript.Check(); len(got.Gaps) > 0 || len(got.Alarms) != 1 {
		t.Errorf("got %+v, want no gap, and an alarm for the first append", got)
	}
}

func TestFirstElectionNeedsNamesOnlyIfItHasOtherNumbers(t *testing.T) {
	for call, want := range map[string]int{`vote {"term":1,"candidateId":1}`: 0, `vote {"term":1,"length":0}`: 2} {
		r := newReader(nil)
		exchange(r, 2, call)
		if got := gapsOf(r); len(got) != want {
			t.Errorf("%s has the gaps %q, want %d", call, got, want)
		}
	}
}

func TestMatchIndexCountsOnceItIsFilled(t *testing.T) {
	r := elected(nil)
	var replies []*raftrules.Message
	for i, match := range []raftrules.Index{0, 1, 0} {
		m := exchange(r, 2, fmt.Sprintf(appendHead+`[]} -> 200 {"success":true,"matchIndex":%d}`, match))[1]
		if m.HasMatch != (i > 0) || m.Match != match {
			t.Errorf("reply %d has %v and %d", i, m.HasMatch, m.Match)
		}
		replies = append(replies, m)
	}
	omitted := exchange(r, 2, appendHead+`[]} -> 200 {"success":true}`)[1]
	if !replies[0].HasMatch || !omitted.HasMatch {
		t.Errorf("an earlier 0 counts: %v; an omitted 0 counts: %v", replies[0].HasMatch, omitted.HasMatch)
	}
}

func TestContentIgnoresWhatCopiesMayChange(t *testing.T) {
	packed := func(v any) string {
		var b bytes.Buffer
		if err := gob.NewEncoder(&b).Encode(v); err != nil {
			t.Fatal(err)
		}
		return `"data":"` + base64.StdEncoding.EncodeToString(b.Bytes()) + `"`
	}
	type first struct{ Key string }
	type second first
	long := `"data":"` + strings.Repeat("-", 300)
	for _, tt := range []struct {
		a, b     string
		areEqual bool
	}{
		{`"cmd":{"a":1,"b":2}`, `"cmd":{"b":2,"a":1.0,"c":[],"d":null}`, true},
		{`"cmd":9007199254740993`, `"cmd":9007199254740992`, true},
		{`"cmd":"x"`, `"cmd":"x","committed":true,"valid":true,"updatedAt":"now","dataOffset":7,"seenBy":["n1"]`, true},
		{packed(first{"x"}), packed(second{"x"}), true},
		{packed(first{"x"}), packed(first{"y"}), false},
		{`"cmd":{"a":1,"b":2}`, `"cmd":{"a":2,"b":1}`, false},
		{`"value":"1.1"`, `"value":"1.10"`, false},
		{long + `a"`, long + `b"`, false},
	} {
		e := exchange(elected(nil), 2, appendHead+`[{"term":2,`+tt.a+`},{"term":2,`+tt.b+`}]}`)[0].Entries
		if (e[0] == e[1]) != tt.areEqual {
			t.Errorf("%s and %s: want equal to be %v", tt.a, tt.b, tt.areEqual)
		}
	}
}

func TestNamesFitOrAreRefused(t *testing.T) {
	type names = map[string]string
	for _, tt := range []struct {
		name  string
		names names
		call  string
		want  []string
	}{
		{"own", names{"append_entries": "Push", "prevLogIndex": "at.i"},
			`push {"term":2,"at":{"i":1},"prevTerm":1,"commit":0,"entries":null}`, nil},
		{"misspelt", names{"term": "trem"}, appendHead + "[]}",
			[]string{`no message has the field "trem", which is given for term`}},
		{"of another type", names{"leaderCommit": "done"}, appendHead + `[],"done":true}`,
			[]string{"the field for leaderCommit has a value of another type"}},
		{"other methods", names{"AppendEntries": "Push", "RequestVote": "Ask"}, appendHead + "[]}", []string{
			"no request was read as AppendEntries with a term", "no request was read as RequestVote with a term"}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			r := elected(tt.names)
			exchange(r, 2, tt.call)
			if diff := cmp.Diff(tt.want, r.Misfits()); diff != "" {
				t.Error(diff)
			}
		})
	}

	for spelling, want := range map[string]raftrules.Kind{"dry": raftrules.PreVote, "": raftrules.Vote} {
		r := elected(names{"preVote": spelling})
		if m := exchange(r, 2, `vote {"term":3,"dry":true}`)[0]; m.Kind != want || gapsOf(r) != nil {
			t.Errorf("with the flag %q, got %v and the gaps %q", spelling, m, gapsOf(r))
		}
	}
	for want, own := range map[string]names{
		`unknown name "Index"; want one of RequestVote, `: {"Index": "prevLogIndex"},
		"term is given twice":                             {"term": "a", "Term": "b"},
		`name for term, not "-"`:                          {"term": "-"},
	} {
		if _, err := ParseNames(own); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("the error for %v is %v, want %s", own, err, want)
		}
	}
}

func TestUnknownNamesCauseGapsAndNoAlarm(t *testing.T) {
	const accepted = ` -> 200 {"term":2,"success":true}`
	correct := []string{
		election,
		appendHead + `[{"term":2,"cmd":"a"}]}` + accepted,
		`append {"term":2,"prevLogIndex":2,"prevLogTerm":2,"leaderCommit":2,"entries":[{"term":2}]}` + accepted,
		`vote {"term":3,"lastLogIndex":3,"lastLogTerm":2} -> 200 {"term":3,"voteGranted":true}`,
	}
	all := strings.Fields(`term lastLogIndex lastLogTerm voteGranted prevLogIndex prevLogTerm
		leaderCommit entries success`)
	rapid.Check(t, func(t *rapid.T) {
		renamed := rapid.SliceOfNDistinct(rapid.SampledFrom(all), 0, 3, rapid.ID).Draw(t, "renamed")
		r := newReader(nil)
		for _, call := range correct {
			for i, name := range renamed {
				call = strings.ReplaceAll(call, `"`+name+`"`, fmt.Sprintf(`"f%d"`, i))
			}
			exchange(r, 2, call)
			exchange(r, 3, call)
		}
		got := r.transcript.Check()
		fits := len(renamed) == 0
		if got.Alarms != nil || fits != (len(got.Gaps) == 0) || fits != (r.Misfits() == nil) {
			t.Errorf("got %+v and the misfits %q", got, r.Misfits())
		}
	})
}

func FuzzOnlyRequestsWithATermAreRead(f *testing.F) {
	f.Add("append", appendHead[len("append "):]+`[{"term":2,"data":"gaFhAQ=="}]}`, `{"ok":true,"matchIndex":2}`)
	f.Add("vote?a", `{"term":1e3,"lastLogIndex":9223372036854775807}`, `{"granted":true}`)
	f.Add("snapshot", `{"term":2,"lastIndex":-1,"lastTerm":1}`, "HTTP/1.1 200 OK\r\n\r\n{")
	f.Fuzz(func(t *testing.T, method, request, reply string) {
		r := elected(nil)
		n1, n2 := sim.Server(1), sim.Server(2)
		var at raftrules.Moment
		call := r.Request(Request{From: n1, To: n2, Method: method, Port: 80, Body: decode.JSON([]byte(request))}, at)
		m := r.Reply(call, decode.JSON([]byte(reply)), false, at)
		if (m == nil) != (call.Message == nil) || m != nil && m.Request.Term <= 0 {
			t.Errorf("got the reply %v to %v", m, call.Message)
		}
		if m != nil {
			r.transcript.Arrive(m)
		}

		c := r.NewConn(n1, n2, 80)
		c.Write(n1, nil, []byte(request), at)
		c.Write(n2, nil, []byte(reply), at)
		r.transcript.Check()
	})
}
