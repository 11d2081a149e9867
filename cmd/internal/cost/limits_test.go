package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"
)

func limitsText(code, own, other int) string {
	return fmt.Sprintf("# a comment\n\nplatform go1.0 plan9/386\nlimit code %d\nlimit own-generic %d\n"+
		"limit other-generic %d\npackage schism/big 1000\npackage schism/small 10\n", code, own, other)
}

// sample returns weights of 1,100 bytes, in which schism/small has grown since limitsText.
func sample() weights {
	w := weights{packages: map[string]int{}, generics: map[string]map[string]int{}}
	w.add("schism/big", `    10        940 T schism/big.Plain
    20         60 T schism/big.(*Spec[go.shape.struct { A int }]).read
    20         60 T schism/big.(*Spec[go.shape.struct { A int }]).read
    30         40 T type:.eq.[2]string
    40        500 R schism/big..dict.Spec[int]
                0 U fmt.Println
`)
	w.add("schism/small", "x.a(_go_.o):\t    10         30 T schism/big.Spec[int].read\n"+
		"x.a(_go_.o):\t    20         70 t slices.Sort[go.shape.[]int]\n")
	return w
}

func TestExcessNamesItsCulprit(t *testing.T) {
	for _, tt := range []struct {
		name             string
		code, own, other int
		want             string
	}{
		{"at the limits", 1100, 90, 70, ""},
		{"all code", 1099, 90, 70,
			"the packages have 1 bytes too many; these have grown most:\n        90  schism/small"},
		{"a type of schism", 1100, 80, 70,
			"the generic schism/big.Spec has 10 bytes too many; most of its code is in:" +
				"\n        60  schism/big\n        30  schism/small"},
		{"a function of a library", 1100, 90, 50,
			"the generic slices.Sort has 20 bytes too many; most of its code is in:\n        70  schism/small"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			l, err := parseLimits(limitsText(tt.code, tt.own, tt.other))
			if err != nil {
				t.Fatal(err)
			}
			got := ""
			if err := errors.Join(l.compare(io.Discard, sample())...); err != nil {
				got = err.Error()
			}
			if diff := cmp.Diff(tt.want, got); diff != "" {
				t.Errorf("-want +got:\n%s", diff)
			}
		})
	}
}

func TestAnotherPlatformSkipsTheComparisonAndSaysSo(t *testing.T) {
	file := filepath.Join(t.TempDir(), "weights.txt")
	if err := os.WriteFile(file, []byte(limitsText(0, 0, 0)), 0o666); err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	code := run([]string{"weigh", file}, nil, &out, &out)
	if code != 0 || !strings.Contains(out.String(), "not checked: its limits are for go1.0 plan9/386") {
		t.Errorf("exit code %d, and:\n%s", code, &out)
	}
}

func TestDamagedLimitsAreRefused(t *testing.T) {
	for _, tt := range []struct{ name, old, new, want string }{
		{"no number", "code 1", "code 1MB", `line 4: "1MB" is no number`},
		{"a negative number", "code 1", "code -1", `line 4: "-1" is no number`},
		{"a misspelled limit", "limit code", "limit cod", `line 4: "limit cod" is unknown`},
		{"a missing word", "plan9/386", "", "line 3: want three words"},
		{"a missing limit", "limit code 1", "", "want a platform, and the limits"},
		{"no platform", "platform go1.0 plan9/386", "", "want a platform, and the limits"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			_, err := parseLimits(strings.Replace(limitsText(1, 2, 3), tt.old, tt.new, 1))
			if err == nil || !strings.Contains(err.Error(), tt.want) {
				t.Errorf("got %v, want %q", err, tt.want)
			}
		})
	}
}

func TestRecordingKeepsTheLimits(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		bytes := rapid.IntRange(0, 1<<30)
		w := weights{packages: rapid.MapOf(rapid.StringMatching(`schism/[a-z]+`), bytes).Draw(t, "packages")}
		most := rapid.SliceOfN(bytes, 3, 3).Draw(t, "limits")

		text := recorded(limitsText(most[0], most[1], most[2]), "go2 linux/arm64", w)
		got, err := parseLimits(text)
		want := limits{platform: "go2 linux/arm64", recorded: w.packages,
			most: map[string]int{allCode: most[0], ownGeneric: most[1], othersGeneric: most[2]}}
		hasComment := strings.HasPrefix(text, "# a comment\n\n")
		if err != nil || !hasComment || !cmp.Equal(want, got, cmp.AllowUnexported(got)) {
			t.Fatalf("got %+v and %v from:\n%s", got, err, text)
		}
	})
}
