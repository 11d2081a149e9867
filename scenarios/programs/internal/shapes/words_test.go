package shapes

import (
	"encoding/json"
	"strings"
	"testing"

	"schism/sim"
)

func TestWordsWorkAsKeysAndValues(t *testing.T) {
	set := &Set{Done: map[string][]string{"write": {"200 #", "200 ok #", `200 {"key":"#","value":"#","was":"#"}`}},
		HasValues: true, Absent: []string{"500 key # not found"}, Errors: []string{"200 busy", "503 no leader for #"},
		KnowsFrames: true, Frames: []string{"200 #"}}
	const blue = "n1 write color blue -> 200 blue; "
	for _, tt := range []struct{ lines, want string }{
		{"n1 write x blue -> 200 blue", "ok"},
		{"n1 write x 0 -> 200 0", "ok"},
		{blue + "n1 write color blue -> 200 blue", "ok"},
		{"n1 write ok ok -> 200 ok ok", "ok"},
		{`n1 write key red -> 200 red; n1 write key value -> 200 {"key":"key","value":"value","was":"red"}`,
			"ok"},
		{`n1 write x "sky blue" -> 200 sky blue; n1 read x -> 200 sky blue`, "ok"},
		{blue + "n1 read color -> 500 key color not found", "ok"},
		{"n1 read not -> 500 key not not found", "ok"},
		{"n1 write leader no -> 503 no leader for leader", "usual"},
		{"n1 write x busy -> 200 busy", "usual"},
		{"n1 write x busy -> 200 ok busy; n2 read x -> 200 busy", "usual"},
		{"n1 write x full -> 200 disk full", "doubt"},
		{"n1 write x fail -> 200 failed", "doubt"},
	} {
		r := &Reader{Set: set, Model: "kv", Notice: func(string) {}}
		var history []sim.Op
		var got string
		for i, line := range strings.Split(tt.lines, "; ") {
			a := attemptOf(line, i)
			history = append(history, sim.Op{Input: a.Op})
			switch u := r.Interpret(&a, history); {
			case u != nil && u.IsUsual:
				got = "usual"
			case u != nil && u.Doubt != nil:
				got = "doubt"
			default:
				got = a.Outcome.String()
			}
		}
		if got != tt.want {
			t.Errorf("%s: got %s, want %s", tt.lines, got, tt.want)
		}
	}
}

func TestWordOccursInItsJSONForm(t *testing.T) {
	for _, word := range []string{"red<blue", `say "no"`, "red\xffblue"} {
		reply, _ := json.Marshal(word)
		if got := occurrences(string(reply), []string{"other", word}); len(got) != 1 {
			t.Errorf("%s has %q at %v", reply, word, got)
		}
	}
}
