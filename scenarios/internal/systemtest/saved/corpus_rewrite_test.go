//go:build expensive

package saved

import (
	"os"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"schism/scenarios"
	"schism/scenarios/harness"
)

const builtInCases = "../../../" + scenarios.CasesDir

// TestRewriteKeepsWhatPeopleWrote settles a case that was edited by hand. Every line that is no result stays in its
// place.
func TestRewriteKeepsWhatPeopleWrote(t *testing.T) {
	c, err := scenarios.ParseCase([]byte(edited))
	if err != nil {
		t.Fatal(err)
	}
	if err := c.Settle(); err != nil {
		t.Fatal(err)
	}
	text := string(c.Rewrite([]byte(edited)))
	back, err := scenarios.ParseCase([]byte(text))
	if err != nil {
		t.Fatalf("%v\n%s", err, text)
	}
	back.Story = strings.Replace(back.Story, "# see the ticket\n", "", 1)
	if diff := cmp.Diff(string(c.Text()), string(back.Text())); diff != "" {
		t.Errorf("it is another case (-settled +rewritten):\n%s", diff)
	}
	if again := string(c.Rewrite([]byte(text))); again != text {
		t.Errorf("written again it differs:\n%s", cmp.Diff(text, again))
	}
	at := 0
	results := []string{"schema ", "raft/kv/calm seed 3", "expect ", "digest ", "checkpoint ", "old line",
		"another old line"}
	for line := range strings.Lines(edited) {
		if hasAnyPrefix(line, results) {
			continue
		}
		i := strings.Index(text[at:], line)
		if i < 0 {
			t.Fatalf("%q is missing, or not in its place:\n%s", line, text)
		}
		at += i + len(line)
	}
	if strings.Contains(text, "old line") || !strings.HasPrefix(text, "a case of raft/kv/calm: clean\n") {
		t.Errorf("the text still has the old results:\n%s", text)
	}
}

// TestRewriteTakesOverWhatHasChanged writes one case over the file of another. The file then reads back as the new
// case.
func TestRewriteTakesOverWhatHasChanged(t *testing.T) {
	files := []string{"raft-kv-canary-1", "raft-kv-catalogue-37393658312690", "etcd-swarm-7"}
	rapid.Check(t, func(t *rapid.T) {
		read := func(name string) (*harness.Case, []byte) {
			data, err := os.ReadFile(builtInCases + "/" + rapid.SampledFrom(files).Draw(t, name) + ".txtar")
			if err != nil {
				t.Fatal(err)
			}
			c, err := scenarios.ParseCase(data)
			if err != nil {
				t.Fatal(err)
			}
			return c, data
		}
		_, old := read("old")
		c, _ := read("new")
		back, err := scenarios.ParseCase(c.Rewrite(old))
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(string(c.Text()), string(back.Text())); diff != "" {
			t.Errorf("%s", diff)
		}
	})
}

// edited is a case after people have edited it: with remarks, additional files, and lines in another order.
const edited = `raft/kv/calm seed 3: clean
Why this is kept: the outage of last May.

-- notes.md --
# Not a remark of schism's
-- case --
# made by hand
schema 1
scenario raft/kv/calm
seed 4
  # what it came to in May
expect clean
digest 0000000000000001
checkpoint 1024 0000000000000002
# the interesting part
checkpoint 2048 0000000000000003
# the end
-- schedule --
# n1 leads by now
1500ms crash n1
2s restart n1
-- workload --
c2 10ms get x
# then the other one
c1   20ms put x 1.1
-- story --
old line
# see the ticket
another old line
-- more.json --
{}
`

func hasAnyPrefix(line string, all []string) bool {
	for _, p := range all {
		if strings.HasPrefix(line, p) {
			return true
		}
	}
	return false
}
