package command

import (
	"encoding/binary"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"unicode/utf16"

	"schism/scenarios"
)

// inUTF16 returns text in UTF-16. It adds no byte order mark.
func inUTF16(order binary.AppendByteOrder, text string) string {
	var data []byte
	for _, unit := range utf16.Encode([]rune(text)) {
		data = order.AppendUint16(data, unit)
	}
	return string(data)
}

func TestFilesAsPeopleSaveThemGiveTheSameResult(t *testing.T) {
	dir := t.TempDir()
	t.Chdir(dir)
	output := func(args string) string {
		var out strings.Builder
		p := &program{table: scenarios.All, name: builtInName, start: builtInStart} // a program keeps its flags
		root := p.newRoot()
		root.SetArgs(strings.Fields(args))
		root.SetOut(&out)
		root.SetErr(&out)
		err := root.ExecuteContext(t.Context())
		if err != nil {
			out.WriteString(err.Error())
		}
		return out.String()
	}

	const script = "# größer\n1s crash n1\n2s call put \"é\" 1\n3s restart n1\n"
	write := func(t *testing.T, name, text string) {
		t.Helper()
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	write(t, "script", script)
	output("save raft/kv/calm --servers 3 --faults @script -o saved.txtar")
	output("run raft/kv/calm --servers 3 --faults @script --history history.jsonl")
	saved, _ := os.ReadFile("saved.txtar") // without the file, its row fails
	ownHistory, _ := os.ReadFile("history.jsonl")

	const history = "client,call,return,input,output\na,1,2,write x é,\nb,3,4,read x,é\n"
	for _, kind := range []struct{ name, text, args, want string }{
		{"script", script, "run raft/kv/calm --servers 3 --faults @file.txtar", "verdict VALID"},
		{"case", string(saved), "replay file.txtar", "verdict VALID"},
		{"history", history, "check file.txtar --model kv", ": valid"},
		{"history of a run", string(ownHistory), "check file.txtar", ": valid"},
		{"shard", output("hunt raft/kv/calm --seeds 1-1 --json --shard 1/1"), "merge file.txtar", "1 of 1 shard"},
	} {
		t.Run(kind.name, func(t *testing.T) {
			write(t, "file.txtar", kind.text)
			want := output(kind.args)
			if !strings.Contains(want, kind.want) {
				t.Fatalf("the clean file gives\n%s", want)
			}

			windows := strings.ReplaceAll(kind.text, "\n", "\r\n")
			for _, form := range []struct{ name, text string }{
				{"CRLF", windows},
				{"no last line end", strings.TrimSuffix(kind.text, "\n")},
				{"UTF-8 with a mark", "\ufeff" + windows},
				{"UTF-16", inUTF16(binary.LittleEndian, "\ufeff"+windows)},
				{"UTF-16, big-endian", inUTF16(binary.BigEndian, "\ufeff"+kind.text)},
			} {
				write(t, "file.txtar", form.text)
				if got := output(kind.args); got != want {
					t.Errorf("%s gives\n%s\nwant\n%s", form.name, got, want)
				}
			}

			write(t, "file.txtar", inUTF16(binary.LittleEndian, kind.text))
			if got := output(kind.args); strings.Contains(got, kind.want) {
				t.Errorf("UTF-16 without a mark gives\n%s", got)
			}
		})
	}
}
