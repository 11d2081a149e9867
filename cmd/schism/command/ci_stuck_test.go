//go:build linux && expensive

package command

import (
	"fmt"
	"strings"
	"testing"
)

// TestReportsOnAServerThatStoresNothingNew uses a whole program whose servers refuse all records after a restart.
func TestReportsOnAServerThatStoresNothingNew(t *testing.T) {
	s := newEditedServer(t, "quorum")

	// n1 stores the value of x when 20 later values have been written, and nothing after its next restart.
	workload := "c1 100ms n2 write x 1.1~16B\n"
	for i := range 20 {
		workload += fmt.Sprintf("c1 20ms n2 write y 1.%d~16B\n", i+2)
	}
	writeIn(t, s.dir, "old.txtar", `-- case --
schema 2
scenario server/calm
seed 1
probe true
-- workload --
`+workload+`c1 3s n1 read x
-- schedule --
0s after closing-turn#1 isolate n2
50ms crash n1
2.5s restart n1
5s crash n1
5.1s restart n1
6s recover
`)
	out := strings.Join(strings.Fields(s.expect("installed run old.txtar", 1, "VIOLATION liveness-write")), " ")
	if !strings.Contains(out, "; n1 lacks the last acknowledged value") || strings.Contains(out, "ever seen") {
		t.Errorf("the report must state that n1 lacks the last value, and nothing about the others:\n%s", out)
	}
}
