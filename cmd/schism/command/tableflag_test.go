package command

import (
	"strings"
	"testing"

	"schism/scenarios"
)

func TestFlagSelectsTheTableAndIsRepeatedInCommands(t *testing.T) {
	args := strings.Fields("./mine run v2/calm --release v2")
	p, err := tableFlag{name: "release"}.program(args, func(value string) (scenarios.Table, error) {
		s := *scenarios.Must("raft/kv/calm")
		s.Name = value + "/calm"
		return scenarios.Table{scenarios.Hosting(s, s.System)}, nil
	})
	if err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	if code := p.run(args[1:], &out, &out); code != 0 || !strings.Contains(out.String(), "./mine --release v2 replay") {
		t.Errorf("exit code %d:\n%s", code, &out)
	}
}
