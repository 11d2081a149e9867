package maelstrom

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// writeFiles writes files below the current folder.
func writeFiles(t *testing.T, files map[string]string) {
	t.Helper()
	for name, text := range files {
		if err := os.MkdirAll(filepath.Dir(name), 0o777); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
	}
}

const mainFile = "package main\n"

func TestBinaryLeadsToItsSource(t *testing.T) {
	t.Chdir(t.TempDir())
	writeFiles(t, map[string]string{
		"go.mod": "module example.org/glomers\n", "cmd/echo/main.go": mainFile, "lib/lib.go": "package lib\n",
		"2/go.mod": "module maelstrom-ids\n", "2/main.go": mainFile,
		"3a/go.mod": "module gossip\n", "3a/main.go": mainFile, "3b/go.mod": "module gossip\n", "3b/main.go": mainFile,
		"all/txn.go": mainFile + "func main() {}\n", "all/txn_c.go": mainFile + "func main() {}\n",
		"demo/go/go.mod": "module github.com/jepsen-io/maelstrom/demo/go\n", "demo/go/maelstrom-echo/main.go": mainFile,
		"part_4_counter/main.go": mainFile, "run": "#!/bin/sh\n",
	})
	for bin, want := range map[string]string{
		"cmd/echo":                    "cmd/echo",
		"cmd/echo/main.go":            "cmd/echo/main.go",
		"bin/echo":                    "cmd/echo",
		"go/bin/maelstrom-ids":        "2",
		"3b/gossip":                   "3b",
		"3a/node":                     "3a",
		"bin/counter":                 "part_4_counter",
		"bin/maelstrom-txn-c":         "all/txn_c.go",
		"bin/maelstrom-echo":          "only Maelstrom's own demo",
		"demo/go/maelstrom-echo/node": "demo/go/maelstrom-echo",
		"bin/ounter":                  "no main package",
		"bin/gossip":                  "any of 3a, 3b",
		"bin/lib":                     "no main package",
		"run":                         "not a Go program",
		"raft.rb":                     "not a Go program",
		"missing.go":                  "missing.go",
	} {
		got, err := Source(bin)
		if err != nil && !strings.Contains(err.Error(), want) || err == nil && filepath.ToSlash(got) != want {
			t.Errorf("%s: got %q and %v, want %q", bin, got, err, want)
		}
	}
	if _, err := sourceAt("lib"); err == nil || !strings.Contains(err.Error(), "has no main package") {
		t.Errorf("a library gives %v", err)
	}
}

func TestBuildInformationNamesThePackage(t *testing.T) {
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	t.Chdir(t.TempDir())
	if _, err := Source(self); err == nil || !strings.Contains(err.Error(), "was built from the package schism/") {
		t.Errorf("without the source, got %v", err)
	}
	writeFiles(t, map[string]string{"main.go": mainFile, "go.mod": "module other\n",
		"here/main.go": mainFile, "here/go.mod": "module schism/scenarios/programs/maelstrom.test\n"})
	if got, err := Source(self); got != "here" || err != nil {
		t.Errorf("got %q and %v", got, err)
	}
}
