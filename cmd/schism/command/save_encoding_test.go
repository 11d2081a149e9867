package command

import (
	"encoding/binary"
	"io"
	"os"
	"strings"
	"testing"

	"schism/scenarios"
)

func TestCaseInUTF16IsParsedAndKeepsItsRemarks(t *testing.T) {
	t.Chdir(t.TempDir())
	save := func(args ...string) string {
		p := &program{table: scenarios.All, name: builtInName, start: builtInStart}
		root := p.newRoot()
		root.SetArgs(append([]string{"save", "-o", "a.txtar"}, args...))
		root.SetOut(io.Discard)
		if err := root.ExecuteContext(t.Context()); err != nil {
			t.Fatal(err)
		}
		saved, _ := os.ReadFile("a.txtar")
		return string(saved)
	}
	text := strings.Replace(save("raft/kv/calm"), "-- case --\n", "-- case --\n# größer\n", 1)
	wide := []byte(inUTF16(binary.LittleEndian, "\ufeff"+text))

	if _, err := scenarios.ParseCase(wide); err != nil {
		t.Errorf("ParseCase: %v", err)
	}
	if _, err := scenarios.Table(scenarios.All).ParseCase(wide); err != nil {
		t.Errorf("Table.ParseCase: %v", err)
	}

	if err := os.WriteFile("a.txtar", wide, 0o666); err != nil {
		t.Fatal(err)
	}
	if got := save("a.txtar"); got != text {
		t.Errorf("saving it again gives\n%s\nwant\n%s", got, text)
	}
}
