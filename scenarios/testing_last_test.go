package scenarios

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"schism/checker"
	"schism/scenarios/harness"
	"schism/sim"
)

// failed is a test that has failed. It records the function for its end, and the text that it logs.
type failed struct {
	*testing.T
	end  func()
	said string
}

func (f *failed) Failed() bool                    { return true }
func (f *failed) Cleanup(end func())              { f.end = end }
func (f *failed) Logf(format string, args ...any) { f.said = fmt.Sprintf(format, args...) }

func TestTheLastFailingCaseIsToldAtTheEnd(t *testing.T) {
	f := &failed{T: t}
	dir := t.TempDir()
	t.Setenv("SCHISM_ARTIFACTS", dir)
	tell := TellLast(f)
	for _, seed := range []uint64{2, 1} {
		c := harness.DrawCase(Must("raft/kv/canary"), seed, sim.NewSeeded(seed+100))
		r, err := c.Run(harness.Options{})
		if err != nil || r.Verdict != checker.Invalid {
			t.Fatal(r.Verdict, err)
		}
		tell(c, r)
	}
	f.end()

	said := regexp.MustCompile(` -tags expensive\S*`).ReplaceAllString(f.said, "") // the tags of this binary
	for _, want := range []string{"VIOLATION raft-leader-completeness: ", "\nshrunk   ",
		dir + "/raft-kv-canary-" + t.Name() + "-raft-leader-completeness.txtar go test schism/scenarios -count=1 " +
			"-run '^TestScenarios$/^raft$/^kv$/^canary$'\n",
		"\nreplay   SCHISM_CASE="} {
		if !strings.Contains(said, want) {
			t.Errorf("it does not say %q:\n%s", want, f.said)
		}
	}
}
