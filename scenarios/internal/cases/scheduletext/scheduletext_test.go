package scheduletext

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"schism/nemesis"
)

var wholeLines = []string{"1s crash n1", `2s call put x "a;b # \" c;"`, `3s call txn then {put x "}"; put y 2}`,
	"4s split {n1 n2} | rest", "0s after leader-elected#2 heal", "0s after leader-elected #2 heal", " "}

func TestSemicolonEndsALine(t *testing.T) {
	for seed := range 200 {
		lines := rapid.SliceOfN(rapid.SampledFrom(wholeLines), 1, 6).Example(seed)
		lines[len(lines)-1] += " # a remark; 5s heal"
		if diff := cmp.Diff(lines, splitLine(strings.Join(lines, ";"))); diff != "" {
			t.Fatal(diff)
		}
	}
}

func TestStoredSemicolonKeepsItsMeaning(t *testing.T) {
	for _, test := range []struct {
		text    string
		isOlder bool
		want    string
	}{
		{"1s crash n1; 2s crash n2", true, "1s crash n1\n2s crash n2\n"},
		{"1s call put x a;b", false, "1s call put x a;b\n"},
		{"1s call put x a;", false, "1s call put x a;\n"},
		{"1s call put x a; 2s heal", false, "1s call put x a\n2s heal\n"},
		{"1s call put x a; 2s heal", true, "1s call put x a; 2s heal\n"},
	} {
		got, err := ParseStored(test.text, nil, test.isOlder, func(nemesis.Schedule) error { return nil })
		if err != nil || got.String() != test.want {
			t.Errorf("%+v: %q, %v", test, got, err)
		}
	}
}

func FuzzParse(f *testing.F) {
	f.Add(strings.Join(wholeLines, ";"))
	f.Add("1s heal\r2s heal\r\n3s hael")
	f.Fuzz(func(t *testing.T, text string) {
		got, err := Parse(text, nil)
		want, wantErr := nemesis.ParseSchedule(text)
		if !strings.Contains(text, ";") && (got.String() != want.String() || (err == nil) != (wantErr == nil)) {
			t.Errorf("%q, %v; want %q, %v", got, err, want, wantErr)
		}
	})
}
