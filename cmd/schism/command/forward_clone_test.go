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

// Scripts that make the module in the current folder use a clone.
const (
	byWorkspace = `go work init . "$CLONE"`
	byReplace   = `go mod edit -require schism@v0.0.0 -replace schism="$CLONE"`
	byVendor    = byReplace + " && go mod vendor"
	byVersion   = "go mod edit -require schism@v0.0.0 -replace schism=example.org/schism@v1.0.0"
	// The test does not compile, so a forwarded call ends at once.
	withOwnTest = byWorkspace + ` && printf 'wrong\nfunc TestSchism(' >own_test.go`
)

var usesOfAClone = []struct {
	name, setUp, call string
	code              int
	want              string
}{
	{"no use", "go work init .", "schism run raft/kv/calm", 0, `\Araft/kv/calm`},
	{"workspace", byWorkspace, "schism replay raft.txtar", 3, "^changed"},
	{"workspace off", byWorkspace, "GOWORK=off schism run raft/kv/calm", 0, `\Araft/kv/calm`},
	{"GOWORK", byWorkspace + " && mv go.work my.work", `GOWORK="$PWD/my.work" schism list`, 3, "^changed"},
	{"replace", byReplace, "schism replay raft.txtar", 3, "^changed"},
	{"case from outside", byReplace, `cd .. && schism replay "$OLDPWD/raft.txtar"`, 3, "^changed"},
	{"corpus from outside", byReplace, `cd .. && schism ci raft/kv/calm --time 1s --corpus "$OLDPWD"`, 3, "^changed"},
	{"built-in case beside a test", withOwnTest, "schism replay raft.txtar", 3, "^changed"},
	{"new scenario beside a test", withOwnTest, "schism run raft/kv/new", 3, "^changed"},
	{"own case", withOwnTest, "schism replay own.txtar", 2, "building the test"},
	{"own scenario", withOwnTest, "schism run raft/calm", 2, "building the test"},
	{"own folder", withOwnTest, "schism ci .", 2, "building the test"},
	{"vendored command", "go mod edit -tool schism/cmd/schism && " + byVendor +
		" && sed -i.old s/changed/vendored/ vendor/schism/cmd/schism/main.go", "schism list", 3, "^vendored"},
	{"vendored library and a case", byVendor, "schism replay raft.txtar", 2, "SCHISM_REBUILD=0"},
	{"vendored library and a seed", byVendor, "schism run raft/kv/calm", 0, "ignores any changes in .*vendor"},
	{"vendored source of the command", byVendor + ` && cd vendor/schism/sim && rm *.go && cp "$ORIGIN"/sim/*.go .`,
		"schism run raft/kv/calm", 0, `\Araft/kv/calm`},
	{"missing version", byVersion, "schism replay raft.txtar", 2, "SCHISM_REBUILD=0"},
}

func TestInstalledCommandTestsTheSourceOfAClone(t *testing.T) {
	bin := t.TempDir()
	t.Setenv("BIN", bin)
	t.Setenv("PATH", bin+string(filepath.ListSeparator)+os.Getenv("PATH"))
	t.Setenv("SCHISM_CACHE", t.TempDir())
	t.Setenv(rebuildVariable, "")
	expect(t, "../../..", `go build -buildvcs=false -ldflags=-w -o "$BIN" ./cmd/schism`, 0)
	expect(t, "../../..", "schism run raft/kv/calm", 0, `\Araft/kv/calm`)

	clone := t.TempDir()
	expect(t, clone, "go mod init schism && mkdir -p cmd/schism sim && echo package sim >sim/sim.go", 0)
	writeIn(t, clone, builtInProgram, echoCommand)
	for _, verb := range []string{"ci", "hunt", "run", "replay"} {
		expect(t, clone, "cd cmd && schism "+verb+" raft/kv/calm", 3, "using a new build", "^changed: schism "+verb)
	}
	expect(t, clone, `PATH="$BIN" schism hunt raft/kv/calm --seeds 1`, 0,
		`\Aschism: .*the go command is not in the PATH\n[^s]`)
	expect(t, clone, "SCHISM_REBUILD=0 schism run raft/kv/calm", 0, `\Araft/kv/calm`)

	// The path is that of a command which go run has just built.
	expect(t, clone, `d="$BIN/go-build1/b001/exe"; mkdir -p "$d"; ln "$BIN/schism" "$d"; "$d/schism" run raft/kv/calm`,
		0, `\Araft/kv/calm`)

	t.Setenv("CLONE", clone)
	t.Setenv("ORIGIN", resolved("../../.."))
	t.Setenv("GOWORK", "")
	t.Setenv("GOPROXY", "off")
	for _, use := range usesOfAClone {
		t.Run(use.name, func(t *testing.T) {
			module := t.TempDir()
			writeIn(t, module, "demo.go", `package demo; import _ "schism/sim"`)
			for file, scenario := range map[string]string{"raft.txtar": "raft/kv/calm", "own.txtar": "raft/calm"} {
				writeIn(t, module, file,
					"-- case --\nschema 2\nscenario "+scenario+"\nseed 1\n-- workload --\n-- schedule --\n")
			}
			expect(t, module, "go mod init demo && "+use.setUp, 0)
			expect(t, module, use.call, use.code, use.want)
		})
	}

	writeIn(t, clone, builtInProgram, echoCommand+"wrong")
	expect(t, clone, "schism ci raft/kv/calm", 2, `main\.go:9`, "SCHISM_REBUILD=0")
}
