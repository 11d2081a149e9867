//go:build unix && expensive

package command

import (
	"os"
	"path/filepath"
	"testing"
)

// echoCommand stands for a changed source of the command, which would take long to compile.
const echoCommand = `package main

import "os"

func main() {
	println("changed:", os.Args[0], os.Args[1])
	os.Exit(3)
}
`

func TestInstalledCommandTestsTheSourceOfAClone(t *testing.T) {
	bin := t.TempDir()
	t.Setenv("BIN", bin)
	t.Setenv("PATH", bin+string(filepath.ListSeparator)+os.Getenv("PATH"))
	t.Setenv("SCHISM_CACHE", t.TempDir())
	t.Setenv(rebuildVariable, "")
	expect(t, "../../..", `go build -buildvcs=false -ldflags=-w -o "$BIN" ./cmd/schism`, 0)
	expect(t, "../../..", "schism run raft/kv/calm", 0, `\Araft/kv/calm`)

	clone := t.TempDir()
	expect(t, clone, "go mod init schism && mkdir -p cmd/schism", 0)
	writeIn(t, clone, builtInProgram, echoCommand)
	for _, verb := range []string{"ci", "hunt", "run", "replay"} {
		expect(t, clone, "cd cmd && schism "+verb+" raft/kv/calm", 3, "using a new build", "^changed: schism "+verb)
	}
	expect(t, clone, `PATH="$BIN" schism hunt raft/kv/calm --seeds 1`, 0, `\Aschism: Go is not in the PATH.*\n[^s]`)
	expect(t, clone, "SCHISM_REBUILD=0 schism run raft/kv/calm", 0, `\Araft/kv/calm`)

	// The path is that of a command which go run has just built.
	expect(t, clone, `d="$BIN/go-build1/b001/exe"; mkdir -p "$d"; ln "$BIN/schism" "$d"; "$d/schism" run raft/kv/calm`,
		0, `\Araft/kv/calm`)

	// A module whose workspace uses the clone tests its source too, unless it has scenarios of its own.
	module := t.TempDir()
	t.Setenv("CLONE", clone)
	t.Setenv("GOWORK", "")
	expect(t, module, "go mod init demo && go work init . && schism run raft/kv/calm", 0, `(?m)^raft/kv/calm`)
	expect(t, module, `go work use "$CLONE" && schism replay x.txtar`, 3, "^changed: schism replay")
	expect(t, module, "GOWORK=off schism run raft/kv/calm", 0, `\Araft/kv/calm`)
	writeIn(t, module, "own_test.go", "package demo\n\nfunc TestSchism(t *testing.T) {}\n")
	expect(t, module, "schism run raft/kv/calm", 0, `\Araft/kv/calm`)

	writeIn(t, clone, builtInProgram, echoCommand+"wrong")
	expect(t, clone, "schism ci raft/kv/calm", 2, `main\.go:9`, "SCHISM_REBUILD=0")
}
