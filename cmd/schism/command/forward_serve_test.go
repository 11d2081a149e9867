package command

import (
	"io"
	"strings"
	"testing"
)

func TestForwardedCallBlamesTheOperandThatIsWrong(t *testing.T) {
	p := newProgram(cells(), "cell")
	for line, want := range map[string]string{
		"list raft/kv/calm nosuch":       `unknown scenario "nosuch"`,
		"hunt raft/... cell/sound x/...": `no scenario matches "x/..."`,
		"list nosuch raft/kv/calm":       `unknown scenario "nosuch"`,
		"run raft/kv/calm cell/sound":    `"raft/kv/calm" is built in`,
		"list raft/kv/calm":              `"raft/kv/calm" is built in`,
		"replay " + keptCase:             `unknown scenario "raft/kv/canary"`,
		"hunt cell/sound --seeds x":      "seeds: want",
	} {
		args := strings.Fields(line)
		root := p.newRoot()
		root.SetArgs(args)
		root.SetOut(io.Discard)
		if err := p.correctUnknown(root.Execute(), args); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", line, err, want)
		}
	}
}
