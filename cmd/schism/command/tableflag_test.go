package command

import (
	"strings"
	"testing"

	"schism/scenarios"
)

func TestFlagSelectsTheTableAndIsRepeatedInCommands(t *testing.T) {
	args := strings.Fields("./mine run v2/canary --release v2")
	p, err := tableFlag{name: "release"}.program(args, func(value string) (scenarios.Table, error) {
		s := *scenarios.Must("raft/kv/canary")
		s.Name = value + "/canary"
		return scenarios.Table{scenarios.Hosting(s, s.System)}, nil
	})
	if err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	const replay = "replay   ./mine --release v2 run v2/canary --seed 1\n"
	if code := p.run(args[1:], &out, &out); code != 1 || !strings.Contains(out.String(), replay) {
		t.Errorf("exit code %d:\n%s", code, &out)
	}
}
