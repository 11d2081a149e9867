package script

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"
)

func TestFileOfScriptsIsRead(t *testing.T) {
	got, err := ParseFile("# a comment\n\na etcd/defaults --past-violations --set members=n1\n" +
		"\t--faults '1s heal;\n 2s end'")
	want := []Script{{"a", Etcd, 5, []string{"members=n1"}, "1s heal; 2s end"}}
	if diff := cmp.Diff(want, got); err != nil || diff != "" {
		t.Error(err, diff)
	}

	for _, text := range []string{"a", "../a x", "a x\na x", "a x --servers 0", "a x --set", "a x --without crashes"} {
		if _, err := ParseFile(text); err == nil {
			t.Errorf("%q is accepted", text)
		}
	}
}

func TestArgumentsMayBeCopiedFromACommand(t *testing.T) {
	got, err := Parse(`schism run etcd/defaults --servers=3 --set=members=n1 --faults="1s heal; 2s end"`)
	want := Script{"", Etcd, 3, []string{"members=n1"}, "1s heal; 2s end"}
	if diff := cmp.Diff(want, got); err != nil || diff != "" {
		t.Error(err, diff)
	}
}

func TestRecorderRefusesOnlyScriptsThatItCannotPlay(t *testing.T) {
	const playable, refused, wrong = "playable", "refused", "wrong"
	tests := []struct{ flags, want string }{
		{"--faults '0s crash n1 forever; 2s isolate leader for 2s; 3s call put x 1 at leader; 4s heal'", playable},
		{"--faults '2s crash 2 followers for 1s'", playable},
		{"--faults '2s split leader+1 | rest'", playable},
		{"--faults '2s split n1 c1 | n2 n3'", playable},
		{"--faults '2s restart n1 with members=n1'", playable},
		{"--faults '2s restart n1 with members=n1,n2'", refused},
		{"--faults '2s links all latency 1s'", refused},
		{"--faults '2s crash n1 losing 50%'", refused},
		{"--faults '1s after leader-elected heal'", refused},
		{"--faults '0s pause all'", refused},
		{"--faults '2s split 2|3'", refused},
		{"--faults '2s split 2 c1 | rest'", refused},
		{"--faults '2s crash minority'", refused},
		{"--faults '2s crash 2 servers'", refused},
		{"--faults '2s crash c1'", refused},
		{"--faults '2s crash leader; 3s restart leader'", refused},
		{"--faults '2s isolate follower; 3s isolate follower'", refused},
		{"--faults '2s cut n1 for 3s; 3s cut n2'", refused},
		{"--faults '2s call hash'", refused},
		{"--faults '2s heal' --set half-is-enough=true", refused},
		{"--faults '2s heal' --set heartbeat=soon", wrong},
		{"--faults '2s crash n6'", wrong},
		{"--faults '2s call frobnicate'", wrong},
		{"--faults '2s frobnicate'", wrong},
		{"--servers 3", wrong},
	}
	for _, test := range tests {
		t.Run(test.flags, func(t *testing.T) {
			s, err := Parse(Etcd + " " + test.flags)
			if err != nil {
				t.Fatal(err)
			}
			_, err = s.Lines()
			if (err == nil) != (test.want == playable) || errors.Is(err, ErrUnplayable) != (test.want == refused) {
				t.Errorf("want %s, got %v", test.want, err)
			}
		})
	}
}

var events = rapid.Custom(func(t *rapid.T) Event {
	e := Event{
		At:   time.Duration(rapid.Int64().Draw(t, "at")),
		Took: time.Duration(rapid.Int64().Draw(t, "took")),
		Kind: rapid.SampledFrom([]Kind{Played, Leads, Answer, Notified, Wrote, Rejoined, Exits, Holds}).Draw(t, "kind"),
	}
	for _, f := range e.fields() {
		*f.value = texts.Draw(t, f.name)
	}
	return e
})

var texts = rapid.OneOf(rapid.String(), rapid.SampledFrom([]string{"\n\n", `" note="x`, `\`, "took=", "\xff"}))

func TestRecordingReadsBackUnlessItIsEdited(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		want := Recording{Script: texts.Draw(t, "script"), Release: texts.Draw(t, "release")}
		for i := range want.Takes {
			want.Takes[i] = append(want.Takes[i], rapid.SliceOf(events).Draw(t, "take")...)
		}
		text := want.String()
		got, err := ParseRecording(text)
		if diff := cmp.Diff(want, got); err != nil || diff != "" {
			t.Fatal(err, diff)
		}

		from := rapid.IntRange(0, len(text)).Draw(t, "from")
		to := rapid.IntRange(from, len(text)).Draw(t, "to")
		edited := text[:from] + texts.Draw(t, "insertion") + text[to:]
		if _, err := ParseRecording(edited); edited != text && !errors.Is(err, ErrEdited) {
			t.Fatalf("the edit is not noticed:\n%s", edited)
		}
	})
}

func TestRecordingBelongsToItsScriptAndAnswers(t *testing.T) {
	s := Script{Scenario: Etcd, Servers: 3, Faults: "3s call get x"}
	text := Recording{Script: s.String(), Takes: [2]Take{{{Kind: Answer, Result: "ok x=1"}}}}.String()
	if _, err := s.Recording(text); err != nil {
		t.Error(err)
	}
	if _, err := s.Recording(strings.Replace(text, "x=1", "x=2", 1)); err == nil {
		t.Error("another answer is accepted")
	}

	s.Settings = []string{"heartbeat=50ms"}
	if _, err := s.Recording(text); err == nil {
		t.Error("another script is accepted")
	}
}
