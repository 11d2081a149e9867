package sim

import (
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

// resident is an External machine that exits in its first life, and reports a violation in its second.
type resident struct {
	host Host
	log  *[]string
}

func (r *resident) note(text string) {
	*r.log = append(*r.log, fmt.Sprint(text, " ", r.host.View().Now()))
}
func (r *resident) Attach(h Host)       { r.host = h; r.note("attach") }
func (r *resident) Detach()             { r.note("detach") }
func (r *resident) Listens(uint16) bool { return false }

func (r *resident) Step(now Time, _ Event, out *Effects) {
	if now == 0 {
		r.host.Respawn("first life", time.Second)
		return
	}
	r.host.Fail(Violatef("own", "second life"))
	out.Mark("carried out")
}

func TestExternalMachinesAreDetachedOnce(t *testing.T) {
	for name, run := range map[string]func(Config) *Result{
		"Run":   Run,
		"Close": func(c Config) *Result { w := NewWorld(c); defer w.Close(); defer w.Close(); return w.Run() },
		"Reset": func(c Config) *Result { w := NewWorld(c); defer w.Reset(c); return w.Run() },
	} {
		var log []string
		r := run(Config{Servers: 1, Chooser: NewSeeded(1), Limit: MaxTime,
			NewServer: func(NodeID) Machine { return &resident{log: &log} }})
		want := []string{"attach 0.000000s", "detach 0.000000s", "attach 1.000000s", "detach 1.000000s"}
		if diff := cmp.Diff(want, log); diff != "" || r.Violation == nil || r.Violation.ID != "own" ||
			len(r.Reached) > 0 {
			t.Errorf("%s: %v, %v\n%s", name, r.Violation, r.Reached, diff)
		}
	}
}
