package main

import (
	"fmt"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"
)

func folderOf(files map[string]string) fstest.MapFS {
	folder := fstest.MapFS{}
	for name, text := range files {
		folder[name] = &fstest.MapFile{Data: []byte(text)}
	}
	return folder
}

func TestAccountDividesTheTimeOfEachStage(t *testing.T) {
	var out strings.Builder
	err := printAccount(&out, folderOf(map[string]string{
		"lint/total": "50 10\n",
		"lint/tools": "6.5 0.5 compile x/x p [p.test]\n3,000 0,000 vet - p\n",
		"std/total":  "35 5\n",
		"test/total": "90 10\n",
		"test/tools": "8 0 compile x/x p [p.test]\n1 0 asm - q\n4 1 link y/y p.test\n2 0 vet - p\n",
		"test/tests": "1.50 p TestQuick\n30.00 p TestSlow\n",
	}))
	if err != nil {
		t.Fatal(err)
	}

	want := `  CPU seconds  total  compiling  linking  analysis  running  units
         test    100          9        5         2       84    2.5
         lint     60          7        0        53        0    1.5
          std     40         40        0         0        0    1.0
          all    200         56        5        55       84    5.0
Compiling the same package again with the same flags took 8 of these seconds.

The slowest tests, in real seconds on shared cores, summed over parallel subtests:
  30.0  test: p TestSlow
   1.5  test: p TestQuick
`
	if diff := cmp.Diff(want, out.String()); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}

func TestAccountListsTwentyTests(t *testing.T) {
	var tests, out strings.Builder
	for i := range 30 {
		fmt.Fprintf(&tests, "%d p Test%d\n", i, i)
	}
	if err := printAccount(&out, folderOf(map[string]string{"core/tests": tests.String()})); err != nil {
		t.Fatal(err)
	}
	if got := out.String(); strings.Count(got, "core: p") != 20 || !strings.HasSuffix(got, " Test10\n") {
		t.Errorf("want the tests 29 to 10, got:\n%s", got)
	}
}

func TestAccountShowsALineWithoutTimes(t *testing.T) {
	for _, line := range []string{"1 2 compile\n", "1\n", "tool: line 43: 15267 Killed\n"} {
		var out strings.Builder
		err := printAccount(&out, folderOf(map[string]string{"core/tools": line}))
		if err != nil || !strings.Contains(out.String(), "Not counted: core/tools: "+line) {
			t.Errorf("%q: got %v, and:\n%s", line, err, &out)
		}
	}
}

func TestAccountWithoutTheStandardLibraryHasNoUnits(t *testing.T) {
	var out strings.Builder
	err := printAccount(&out, folderOf(map[string]string{"core/total": "9 1\n"}))
	if err != nil || strings.Count(out.String(), " 10      -\n") != 2 {
		t.Errorf("got %v, and:\n%s", err, &out)
	}
}
