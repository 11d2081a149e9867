package scenarios

import (
	"strings"
	"testing"

	"schism/sim"
)

func TestReplayNamesChangedArguments(t *testing.T) {
	table := func(arguments string, server sim.Machine) Table {
		y := System{Server: func(sim.NodeID, []sim.NodeID) sim.Machine { return server },
			Service: ServiceOf[string, string]{Op: func(func(int) int, string) string { return "write" }}}
		y.Protocol.Deployment.Arguments = arguments
		return Table{Hosting(Scenario{Name: "s", Servers: 1, Clients: 1}, y)}
	}
	const before, after = `Server ["-a  b"]`, `Server ["-c"]`
	saved, err := CaseOf(table(before, confused{})[0], 1)
	if err != nil {
		t.Fatal(err)
	}
	for _, tt := range []struct{ text, arguments, want, unwanted string }{
		{string(saved.Text()), before, "no longer fails", "arguments"},
		{string(saved.Text()), after, "the arguments " + before + ", and the test now has " + after, "bug is fixed"},
		{strings.Replace(string(saved.Text()), "\narguments ", "\n# ", 1), after, "no longer fails", "arguments"},
	} {
		c, err := table(tt.arguments, new(drowsy)).ParseCase([]byte(tt.text))
		if err != nil {
			t.Fatal(err)
		}
		got := (&caseTest{t: t}).replay(&CorpusCase{File: "a.txtar", Case: c})
		if !strings.Contains(got, tt.want) || strings.Contains(got, tt.unwanted) {
			t.Errorf("want %q without %q:\n%s", tt.want, tt.unwanted, got)
		}
	}
}
