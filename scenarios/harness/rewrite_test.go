package harness

import (
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"
)

func TestWithRemarksPlacesThem(t *testing.T) {
	const old = "# top\na\n# for b\nb\n# for a\na\n# end\n"
	for now, want := range map[string]string{
		"a\nb\na\n": old,
		"b\na\n":    "# for b\nb\n# top\na\n# for a\n# end\n",
		"a\nc\n":    "# top\na\nc\n# for b\n# for a\n# end\n",
		"":          "# top\n# for b\n# for a\n# end\n",
	} {
		if got := withRemarks(old, now); got != want {
			t.Errorf("%q becomes %q, want %q", now, got, want)
		}
	}
}

func TestRewriteRemovesOnlyFilesThatTheCaseNoLongerHas(t *testing.T) {
	const files = "-- pins --\n# no luck\nloss dull\n-- notes --\nmine\n"
	c, err := parseRigCase(rigHead, files)
	if err != nil {
		t.Fatal(err)
	}
	c.Pins = nil
	text := string(c.Rewrite(rigCaseText(rigHead, files)))
	for file, want := range map[string]bool{"schedule": true, "notes": true, "pins": false} {
		rigMentions(t, file, text, "-- "+file+" --", want)
	}
	rigMentions(t, "the remark on the pins", text, "# no luck\n-- case --", true)
}

func TestRewriteOfAnInvalidFileKeepsItsComments(t *testing.T) {
	c, err := parseRigCase(rigHead, "-- notes --\nmine\n")
	if err != nil {
		t.Fatal(err)
	}
	const misspelled = "a case of rig: clean\nSee the ticket.\n-- case --\n# why\nsead 1\n-- notes --\nmine\n"
	title, files, _ := strings.Cut(string(c.Text()), "\n")
	for old, want := range map[string]string{
		"":                              "\n" + files,
		misspelled:                      "\nSee the ticket.\n# why\n" + files + "-- notes --\nmine\n",
		"<<<<<<< a\n# why\n>>>>>>> b\n": "\n# why\n" + files,
	} {
		rigWant(t, old, string(c.Rewrite([]byte(old))), title+want)
	}
}

func TestRemarkAfterAFaultMovesAboveIt(t *testing.T) {
	for old, want := range map[string]string{
		"1s heal  # why # not\n2s heal #\n":     "# why # not\n1s heal\n#\n2s heal\n",
		"after leader-elected #2 heal # why\n":  "# why\nafter leader-elected #2 heal\n",
		"1s call put x \"a #b\"\n# why # not\n": "1s call put x \"a #b\"\n# why # not\n",
	} {
		rigWant(t, old, remarksOnOwnLines(txtar.File{Name: fileSchedule, Data: []byte(old)}), want)
	}
}

func TestTitleIsAWholeLineWithASeedAndAResult(t *testing.T) {
	rigWant(t, "a title", isTitle([]byte("a case of rig: clean\n")), true)
	rigWant(t, "an older title", isTitle([]byte("rig seed 7: clean\n")), true)
	for _, line := range []string{
		"rig seed 7: fails often\n", "rig issue 7: clean\n", "rig seed 7: clean", "rig seed x: clean\n",
		"rig seed 7 clean\n",
	} {
		rigWant(t, line, isTitle([]byte(line)), false)
	}
}

func TestFilesMeanTheSameIfTheyParseToTheSame(t *testing.T) {
	for _, tt := range []struct{ file, spelled, printed string }{
		{fileWorkload, "C1  get x\n", "c1 get x\n"},
		{fileSchedule, "1000ms  heal\n", rigSchedule(t, "1s heal").String()},
		{filePins, "loss  dull\n", "loss dull\n"},
	} {
		rigWant(t, tt.file+" in another spelling", sameMeaning(tt.file, tt.spelled, tt.printed), true)
		rigWant(t, tt.file+" that became empty", sameMeaning(tt.file, tt.spelled, ""), false)
		rigWant(t, tt.file+" that does not parse", sameMeaning(tt.file, "nonsense\n", ""), false)
	}
}

func TestRewrittenHeadChangesOnlyTheLinesWithNewValues(t *testing.T) {
	for _, tt := range []struct{ name, text, before, now, want string }{
		{"remarks and spelling stay", "# why\n\nSEED  1\n", "seed 1\n", "seed 1\n", "# why\n\nSEED  1\n"},
		{"a line is removed", "seed 1\nbuild a\n", "seed 1\nbuild a\n", "seed 1\n", "seed 1\n"},
		{"the schema is raised", "schema 1\n", "", "schema 2\n", "schema 2\n"},
		{"a simulator is added", "schema 2\n# why\nseed 1\n", "seed 1\n", "schema 3\nsimulator 1\nseed 1\n",
			"schema 3\nsimulator 1\n# why\nseed 1\n"},
		{"a need is implied", "guards a\n", "guards a\nneeds b\n", "guards a\nneeds b\n", "guards a\nneeds b\n"},
		{"a setting stays below its remark", "setting a\n# why\nsetting b\nsetting c\n", "setting b\n", "setting b\n",
			"# why\nsetting b\n"},
		{"a new guard precedes the result", "seed 1\nexpect a\n", "seed 1\nexpect a\n", "seed 1\nguards a\nexpect a\n",
			"seed 1\nguards a\nexpect a\n"},
		{"an old guard keeps its place", "expect a\nguards a\n", "guards a\nexpect a\n", "guards b\nexpect a\n",
			"expect a\nguards b\n"},
	} {
		rigWant(t, tt.name, rewriteHead(tt.text, tt.before, tt.now), tt.want)
	}
	rigWant(t, "the keyword of a remark", headWord("# seed 1\n"), "")
}
