package experiment

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"schism/nemesis"
)

func TestParseReadsFilesAsPeopleSaveThem(t *testing.T) {
	const want = "2s crash n1; 5s restart n1"
	for _, test := range []struct{ name, text string }{
		{"one line", want},
		{"empty parts", ";2s crash n1;;+3s restart n1;\n"},
		{"comment", "# first; 1s wipe n1\n2s crash n1 # then; 3s wipe n1\n5s restart n1;#; 6s wipe n1"},
		{"Windows", "\xef\xbb\xbf# a; b\r\n2s crash n1\r\n5s restart n1\r\n"},
		{"carriage returns", "2s crash n1 # a\r5s restart n1"},
		{"no-break spaces", "2s crash n1\u00a0# a; 3s wipe n1\n5s restart n1\u00a0# a; 6s wipe n1"},
	} {
		t.Run(test.name, func(t *testing.T) {
			if got, err := Parse(test.text, nil); err != nil || got.String() != want {
				t.Errorf("got %q, %v", got, err)
			}
		})
	}
}

func TestParseRefuses(t *testing.T) {
	for _, test := range []struct{ text, want string }{
		{"1s heal; 2s heal\n3s heal; 4s crash n5", "line 2, column 19: there is no n5"},
		{"# 1s heal", "there is no fault"},
		{"29m clog n1 for 2m", "must end within 30m"},
		{strings.Repeat(" ", nemesis.MaxScheduleBytes+1), "more than"},
	} {
		_, err := Parse(test.text, &nemesis.Names{Servers: 4})
		if err == nil || !strings.Contains(err.Error(), test.want) {
			t.Errorf("got %v, want %s", err, test.want)
		}
	}
}

func TestRecoveryFollowsAllFaults(t *testing.T) {
	for _, test := range []struct{ text, want string }{
		{"9s heal; 2s cut n1", "2s cut n1; 9s heal; 14s recover"},
		{"2s clog n1 for 20s; 3s cut n2", "2s clog n1 for 20s; 3s cut n2; 27s recover"},
		{"1s after elected #2 cut n1; 2s cut n2", "1s after elected#2 before 16s cut n1; 2s cut n2; 16s recover"},
		{"1s after elected before 40s cut n1", "1s after elected before 40s cut n1; 45s recover"},
	} {
		script, err := Parse(test.text, nil)
		if got := Script(script.Schedule()).String(); err != nil || got != test.want {
			t.Errorf("%s: got %s, %v", test.text, got, err)
		}
	}
}

func TestStretchKeepsTheOrderOfOperations(t *testing.T) {
	script, _ := Parse("93s heal", nil)
	work := [][]string{{"1s put x 1", "0s get x", "9s get x"}, {"2s delete x"}, {"recipe"}}
	want := [][]string{{"10s put x 1", "0s get x", "1m30s get x"}, {"20s delete x"}, {"recipe"}}
	if !script.Stretch(work) || script.Stretch(work) || !cmp.Equal(work, want) {
		t.Errorf("got %q, want %q after exactly one stretch", work, want)
	}
	if got := Ops(MaxLength.String(), 20, time.Millisecond); got != maxOps {
		t.Errorf("the longest script has %d operations, want %d", got, maxOps)
	}
}

// readsBack fails unless text is refused, or prints as a script with the same faults.
func readsBack(t rapid.TB, text string) {
	script, err := Parse(text, nil)
	if err != nil {
		return
	}
	if back, err := Parse(script.String(), nil); err != nil || back.String() != script.String() {
		t.Fatalf("%q prints as %q, which reads as %q, %v", text, script, back, err)
	}
}

func TestScriptsReadBack(t *testing.T) {
	pieces := []string{";", "\n", "\r", " # ", "#2", "\xff"}
	for _, e := range nemesis.Examples() {
		pieces = append(pieces, "2s "+e.Text+";", "1s after elected#2 "+e.Text+"\n")
	}
	for seed := range 500 {
		readsBack(t, strings.Join(rapid.SliceOfN(rapid.SampledFrom(pieces), 1, 6).Example(seed), ""))
	}
}

func FuzzParse(f *testing.F) {
	f.Add("2s split {n1 n2} | rest; +1s drift n2 10% # a; b\r\n0s after elected #2 heal")
	f.Fuzz(func(t *testing.T, text string) { readsBack(t, text) })
}
