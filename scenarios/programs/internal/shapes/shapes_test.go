package shapes

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"schism/checker/model"
	"schism/scenarios/internal/clients/promise"
	"schism/scenarios/programs/internal/node"
	"schism/sim"
)

var examples = map[string]string{
	"200 ": "200",
	`201 {"key":"x","value":"1.2~16Babc","index":17}`:         `201 {"key":"#","value":"#","index":#}`,
	"500 not leader,\n ask 10.0.0.2:7000":                     "500 not leader, ask #",
	`200 {"id":"6f1c-abcd-77e0","at":"2027-01-15T08:00:01Z"}`: `200 {"id":"#","at":"#"}`,
	`200 {"code":404,"took":3,"ok":0}`:                        `200 {"code":404,"took":#,"ok":0}`,
	`200 {"s3code":404}`:                                      `200 {"#":404}`,
	`200 ["1.1","1.2","k4"]`:                                  `200 ["#"]`,
	"200 ok:12 | done":                                        "200 ok:# / done",
	":15":                                                     ":#", ":0": ":0", ":-1": ":-#", "+OK": "+OK",
}

func TestShapesLackTheVaryingParts(t *testing.T) {
	for reply, want := range examples {
		if got := Of(reply); got != want {
			t.Errorf("%q: got %q, want %q", reply, got, want)
		}
	}
}

// A user pastes a shape into Replies.Successes, and a case stores it.
func FuzzShapesSurviveTheirStorage(f *testing.F) {
	for reply := range examples {
		f.Add(reply)
	}
	f.Add("200 \xff1 \xc3")
	f.Add("200 " + strings.Repeat("é ", 200))
	f.Fuzz(func(t *testing.T, reply string) {
		shape := Of(reply)
		stored := (&Set{Errors: []string{shape}}).String()
		set, err := Parse(stored)
		if err != nil || strings.Contains(stored, "\n") || !has(set.Errors, shape) {
			t.Errorf("%q is stored as %s: %v", shape, stored, err)
		}
		if pasted := OfList(shape); shape != "" && !has(pasted, shape) {
			t.Errorf("%q is read as %q", shape, pasted)
		}
	})
}

// attemptOf parses "n1 write x 1.1 -> 200 ok". The status 2xx is a success, and the body of a read is its value,
// unless the word "unparsed" precedes the status.
func attemptOf(line string, at int) node.Attempt {
	server, rest, _ := strings.Cut(line, " ")
	op, reply, _ := strings.Cut(rest, " -> ")
	in, err := model.ParseRequest(op)
	if err != nil {
		panic(err)
	}
	a := node.Attempt{Op: in, Reply: strings.TrimPrefix(reply, "unparsed "), IsAnswered: true,
		Began: sim.Time(2 * at), Ended: sim.Time(2*at + 1), Seq: uint64(at)}
	a.Server, _ = sim.ParseNodeID(server)
	switch {
	case reply[0] == '2' && asksForValue(in):
		a.Outcome, a.Output = sim.OK, model.Reply{Value: reply[4:]}
	case reply[0] == '2', reply[:3] == "404" && asksForValue(in):
		a.Outcome, a.Output = sim.OK, model.Reply{}
	}
	return a
}

// calmOf returns a calm run with eight rounds of the given lines, in which V is a new value and W a new word.
func calmOf(modelName string, lines ...string) Calm {
	calm := Calm{Model: modelName}
	for round := range 8 {
		for _, line := range lines {
			line = strings.NewReplacer("V", fmt.Sprint("1.", round+1), "W", strings.Repeat("w", round+1)).Replace(line)
			calm.Attempts = append(calm.Attempts, attemptOf(line, len(calm.Attempts)))
		}
	}
	return calm
}

const write, read = "n1 write x V -> 200 ok; ", "n1 read x -> 200 V"

func TestLearn(t *testing.T) {
	const known = `{"done":{"write":["200 ok"]},"values":true,`
	for _, tt := range []struct{ lines, want string }{
		{write + "n1 read x -> 200 {V}", `{}`},
		{"n1 write x V -> 200 id W, W; " + read, `{"done":{"write":["200 id *, *"]},"values":true}`},
		{write + read + "; n1 write y 2V -> 503 e; n1 write y 3V -> 503 f; n1 write y 4V -> 503 g; " +
			"n1 write y 5V -> 503 h", known + `"errors":["503 e","503 f","503 g","503 h"]}`},
		{write + "n2 write x 2V -> 200 sent; " + read,
			`{"done":{"write":["200 ok"]},"dropped":["200 sent"],"values":true}`},
		{write + "n2 read x -> 404 none; n2 read x -> 200 V", known + `"absent":["404 none"]}`},
		{write + read + "; n1 read unwritten -> 500 unwritten not found", known + `"absent":["500 # not found"]}`},
		{write + read + "; n1 read unwritten -> 500 ", known + `"ambiguous":["500"]}`},
		{write + read + "; n2 read x -> 404 ; n1 read y -> 404 ", known + `"ambiguous":["404"]}`},
		{write + read + "; n2 read x -> 200 ask n1", known + `"errors":["200 ask #"]}`},
		{write + read + "; n1 write y 2V -> 503 ", known + `"errors":["503"]}`},
		{write + read + "; n2 write y 2V -> 503 ", known + `"errors":["503"],"refusals":["503"]}`},
		{"n2 write x V -> 200 ok; " + read + "; n2 delete x -> 503 ",
			known + `"errors":["503"],"refused":{"delete":["503"]}}`},
		{write + read + "; n2 read x -> 200 hashV0", known + `"errors":["200 #"],"garbled":["200 #"]}`},
		{write + read + "; n2 read x -> 200 it is V", known + `"errors":["200 it is #"],"garbled":["200 it is #"]}`},
		{write + read + "; n2 read x -> 200 no leader at 7V", known + `"errors":["200 no leader at #"]}`},
		{write + read + "; n2 read x -> 200 null; n2 read unwritten -> 404 ", strings.TrimSuffix(known, ",") + "}"},
		{write + read + "; n2 read x -> 200 ; n2 read unwritten -> 200 ", known + `"ambiguous":["200"]}`},
		{write + read + "; n2 read x -> 200 n1", known + `"errors":["200 #"]}`},
	} {
		set := Learn(calmOf("kv", strings.Split(tt.lines, "; ")...))
		if set.HasValues && !slices.Equal(set.Frames, []string{"200 #"}) {
			t.Errorf("%s: got the frames %q", tt.lines, set.Frames)
		}
		set.Frames = nil
		set.KnowsFrames = false
		if got := set.String(); got != tt.want {
			t.Errorf("%s: got %s, want %s", tt.lines, got, tt.want)
		}
	}
}

func TestJudgeFindsTheDroppedUpdateWithoutAValue(t *testing.T) {
	calm := calmOf("counter", "n1 add x 1 -> 200 ok", "n2 add x 1 -> 200 sent", "n1 read x -> 200 5",
		"n2 read x -> 200 ask n1")
	for culprit, want := range map[uint64]string{1: "[200 sent]", 100: "[]"} {
		calm.IsInvalidWithout = func(events []uint64) bool {
			const wrongRead = 3
			return !slices.Contains(events, culprit) || !slices.Contains(events, wrongRead)
		}
		if got := fmt.Sprint(Learn(calm).Dropped); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestInterpret(t *testing.T) {
	set := &Set{Done: map[string][]string{"write": {"200 ok"}}, Dropped: []string{"200 sent"}, HasValues: true,
		Absent: []string{"404 none", "500 not found"}, Ambiguous: []string{"500"}, Errors: []string{"503", "200 ask #"},
		Refusals: []string{"503"}, Refused: map[string][]string{"delete": {"405"}}, KnowsFrames: true,
		Frames: []string{"200 #", `200 {"value":"#"}`}}
	const written = "n1 write x 1.1 -> 200 ok; "
	for _, tt := range []struct{ lines, successes, want string }{
		{written + "n1 read x -> 200 1.1", "", "ok"},
		{"n1 write x 1.1 -> 200 saved", "", "unknown, probably ok, asks"},
		{"n1 write x 1.1 -> 200 saved", "200 ok", "unknown"},
		{"n1 write x 1.1 -> 200 saved", "200 ok | 200 saved", "ok"},
		{"n1 write x 1.1 -> 303 see 17", "303 see #", "ok"},
		{"n2 write x 1.1 -> 200 sent", "", "unknown, usual, probably failed, asks"},
		{"n2 write x 1.1 -> 200 sent", "200 ok", "unknown, usual, probably failed"},
		{"n2 write x 1.1 -> 503 ", "", "unknown, usual, probably failed"},
		{"n2 delete x -> 503 ", "", "unknown, usual, probably failed, asks"},
		{written + "n1 delete x -> 503 ", "", "unknown, usual"},
		{"n2 write x 1.1 -> 504 late", "", "unknown"},
		{written + "n1 read x -> 404 none", "", "ok"},
		{written + "n1 read x -> 500 not found", "", "ok"},
		{written + "n1 read x -> 404 no leader", "", "unknown, probably ok, asks"},
		{written + "n1 read x -> 200 no leader", "", "unknown, probably ok, asks"},
		{written + "n1 read x -> 200 10.0.0.1", "", "unknown, probably ok, asks"},
		{written + "n2 read x -> 200 ask n1", "", "unknown, usual"},
		{written + "n1 read y -> 500 ", "", "ok"},
		{written + "n1 read x -> 500 ", "", "unknown, probably ok, asks"},
		{written + "n1 delete x -> 200 ok; n1 read x -> 500 ", "", "ok, guessed"},
		{"n1 delete x -> 200 ok; " + written + "n1 read x -> 500 ", "", "unknown, probably ok, asks"},
		{"n1 delete x -> 504 late; " + written + "n1 read x -> 500 ", "", "ok, guessed"},
		{written + "n1 delete x -> 405 ", "", "unknown, probably failed, asks"},
		{"n1 delete x -> 200 ok; n1 delete x -> 405 ", "", "unknown"},
		{written + "n1 read x -> 200 ", "200 ok", "ok"},
		{written + "n1 read x -> 200 \x00", "200 ok", "ok"},
		{written + "n1 read x -> 200 no leader", "200 ok", "unknown"},
		{written + "n1 read x -> 404 gone", "200 ok", "unknown, probably ok, asks"},
		{written + "n1 read x -> 200 ???", "200 ok", "unknown"},
		{written + "n1 read x -> 500 ", "200 ok", "unknown, probably ok, asks"},
		{written + "n1 read x -> 200 null", "200 ok", "unknown, probably ok, asks"},
		{written + "n1 write x 1.2 -> 200 busy; n1 read x -> 200 busy", "200 ok", "unknown"},
		{written + "n1 read x -> unparsed 200 \x00", "200 ok", "ok"},
		{written + `n1 read x -> unparsed 200 {"value":"1.`, "200 ok", "ok"},
		{written + "n1 read x -> unparsed 200 try later", "", "unknown"},
		{written + "n1 delete x -> 200 ok; n2 read x -> 500 ", "200 ok", "unknown"},
		{written + "n1 read x -> 404 listed", "", "unknown"},
		{"n1 write x 1.1 -> 200 listed", "", "unknown"},
	} {
		r := &Reader{Set: set, Model: "kv", Successes: OfList(tt.successes), Notice: func(string) {},
			Errors:   OfList("200 listed | 404 listed"),
			Promises: &promise.Run{Workload: &promise.Workload{Promises: []promise.Promise{{Level: "linearizable"}}}}}
		var history []sim.Op
		var got string
		for i, line := range strings.Split(tt.lines, "; ") {
			a := attemptOf(line, i)
			u := r.Interpret(&a, history)
			history = append(history, sim.Op{Input: a.Op, Outcome: a.Outcome, Return: a.Ended,
				CallSeq: uint64(a.Began), ReturnSeq: uint64(a.Ended)})
			got = a.Outcome.String()
			if r.Promises.Guesses[a.Seq] != "" {
				got += ", guessed"
			}
			if u != nil && u.IsUsual {
				got += ", usual"
			}
			if u != nil && u.Doubt != nil {
				got += ", probably " + u.Doubt.Outcome.String()
				if u.Doubt.Question != "" {
					got += ", asks"
				}
			}
		}
		if got != tt.want {
			t.Errorf("%s with %q: got %s, want %s", tt.lines, tt.successes, got, tt.want)
		}
	}
}

func TestDamagedValuesAreAnswers(t *testing.T) {
	const bare, object = "200 #", `200 {"ok":true,"value":"#"}`
	written := []string{"1.5", "2.3~16B"}
	for _, tt := range []struct {
		frame, reply, value string
		want                bool
	}{
		{bare, "200 ", "", true},
		{bare, "204 ", "", false},
		{bare, "200 \xff\xfe", "\xff\xfe", true},
		{bare, `200 "1.5"`, `"1.5"`, true},
		{bare, "200 MS41", "MS41", true},
		{bare, "200 312e35", "312e35", true},
		{bare, "200 2.", "2.", true},
		{bare, "200 .3~16B", ".3~16B", true},
		{bare, "200 retry in 1.5 s", "retry in 1.5 s", false},
		{bare, "200 \x1b[31mbusy", "\x1b[31mbusy", false},
		{bare, "200 n1", "n1", false},
		{bare, "200 &{2.3~16B false}", "&{2.3~16B false}", true},
		{"#", `""`, "", true},
		{`200 ["#"]`, `200 ["1.`, `["1.`, true},
		{object, `200 {"ok":true,"value":"\u003cnil\u003e"}`, "<nil>", true},
		{object, `200 {"ok":true,"value":"ask n1"}`, "ask n1", false},
		{`200 ["#"]`, "200 []", "", true},
		{`200 {"#"}`, `200 {"x":""}`, "", true},
		{`200 {"#"}`, `200 {"message":"busy"}`, "", false},
		{object, `200 {"ok":true,"value":""}`, "", true},
		{object, `200 {"ok":true,"value":"any words"}`, "any words", true},
		{object, `200 {"ok":true,"value":"\u0000"}`, "\x00", true},
		{object, `200 {"ok":false,"value":""}`, "", false},
		{object, `200 {"ok":false,"value":"no leader"}`, "no leader", false},
	} {
		set := &Set{Frames: []string{tt.frame}, Errors: []string{`200 {"ok":true,"value":"ask #"}`}}
		shape := Of(tt.reply)
		got := set.mayBeValue(shape) && (set.isDamaged(shape, tt.value, written) || set.isFramed(tt.reply, tt.value))
		if got != tt.want {
			t.Errorf("%q in the frame %q: got %v", tt.reply, tt.frame, got)
		}
	}
}

func TestOnlyDamageKeepsAReadFromBeingAnError(t *testing.T) {
	const bare, object = "200 #", `200 {"value":"#"}`
	for _, tt := range []struct{ frame, earlier, reply, want string }{
		{bare, "", "200 LOADING", "error"},
		{bare, "", `200 {"state":"loading"}`, "error"},
		{bare, "", "200 -1", "error"},
		{bare, "", "200 still loading", "error"},
		{bare, "", "200 null", "asks"},
		{bare, "", "200 <nil>", "asks"},
		{bare, "", "200 {}", "asks"},
		{bare, "", "404 gone", "asks"},
		{bare, "", "203 MS4x", "asks"},
		{bare, "", "200 ", "answer"},
		{object, "", "200 ", "answer"},
		{object, "", "204 ", "asks"},
		{object, "", `unparsed 200 {"val`, "answer"},
		{object, "", `unparsed 200 {"value":"1.`, "answer"},
		{object, "200 ", "200 ", "error"},
	} {
		t.Run(tt.frame+" "+tt.reply, func(t *testing.T) {
			set := &Set{Done: map[string][]string{"write": {"200 ok"}}, HasValues: true, Absent: []string{"404 none"},
				KnowsFrames: true, Frames: []string{tt.frame}}
			var notice string
			r := &Reader{Set: set, Model: "kv", Successes: OfList("200 ok"),
				Notice: func(text string) { notice = text }}
			write := attemptOf("n1 write x 1.1 -> 200 ok", 0)
			r.Interpret(&write, nil)
			if tt.earlier != "" {
				r.Interpret(new(attemptOf("n1 write x 1.2 -> "+tt.earlier, 1)), nil)
			}

			u := r.Interpret(new(attemptOf("n1 read x -> "+tt.reply, 2)), []sim.Op{{Input: write.Op}})
			got := "asks"
			if u == nil {
				got = "answer"
			} else if u.Doubt == nil {
				got = "error"
			}
			if got != tt.want || (notice == "") != (got == "asks") {
				t.Errorf("got %q and the notice %q, want %q", got, notice, tt.want)
			}
		})
	}
}
