//go:build linux && expensive

package command

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

const (
	initModule = "installed init . --servers 1 --module simulation"
	commitAll  = "git init -qb main && git add . && " +
		"git -c user.name=a -c user.email=a@example.org -c commit.gpgsign=false commit -qm all"
)

// newServerModule returns a new module with a server, which compiles only with the tag prod.
func newServerModule(t *testing.T) string {
	t.Helper()
	t.Setenv("GOWORK", "")
	dir := t.TempDir()
	expect(t, dir, "go mod init shelf", 0)
	writeIn(t, dir, "main.go", "package main\n\nimport \"os\"\n\nfunc main() { os.Exit(code) }\n")
	writeIn(t, dir, "prod.go", "//go:build prod\n\npackage main\n\nconst code = 0\n")
	return dir
}

// Git takes a local repository for each host. It has the packages of schism, but they are empty.
func TestInitDownloadsFromEachKindOfHost(t *testing.T) {
	hosted := t.TempDir()
	expect(t, hosted, `mkdir -p team/schism && cd team/schism && go mod init schism &&
		for p in sim cmd/schism/command scenarios scenarios/programs scenarios/services; do
			mkdir -p $p && echo "package ${p##*/}" >$p/p.go
		done && echo 'package main' >cmd/schism/main.go && `+commitAll, 0)
	t.Setenv("GOMODCACHE", t.TempDir())
	t.Cleanup(func() { expect(t, hosted, `chmod -R u+w "$GOMODCACHE"`, 0) })
	t.Setenv("GOPROXY", "file://"+t.TempDir())
	t.Setenv("GONOPROXY", "")
	t.Setenv("GOSUMDB", "off")
	t.Setenv("GIT_ALLOW_PROTOCOL", "file:https")
	t.Setenv("GIT_CONFIG_COUNT", "1")
	t.Setenv("GIT_CONFIG_KEY_0", "url.file://"+hosted+"/.insteadOf")

	for _, host := range []string{"github.com", "bitbucket.org", "git.example.com"} {
		t.Run(host, func(t *testing.T) {
			t.Setenv("GIT_CONFIG_VALUE_0", "https://"+host+"/")
			dir := newServerModule(t)
			expect(t, dir, initModule+" --from https://"+host+"/team/schism.git", 0)
			expect(t, dir, "go list -C simulation tool", 0, "^schism/cmd/schism$")

			// The starter test does not compile with this release.
			const note = `the test in \./simulation uses commit [0-9a-f]{12}\.$`
			expect(t, dir, "installed ci .", 2, "undefined: ", note)
			expect(t, dir, "installed run server/calm --later", 2, "unknown flag", note)
		})
	}
}

func TestNewModuleIsTidyAndCanBeVendored(t *testing.T) {
	dir := newServerModule(t)
	writeIn(t, dir, ".gitignore", "vendor/\nbuild/\ncoverage.*\nschism\n*.txt\n")
	expect(t, dir, initModule, 0)

	// No file imports the server's module yet. Apart from that requirement, the module is tidy.
	expect(t, dir, "cp -R simulation copy && go mod edit -C copy -droprequire shelf && "+
		"go mod tidy -C copy -diff && rm -r copy", 0)
	expect(t, dir, "go mod vendor -C simulation && "+commitAll, 0)

	// At this depth, the path in go.mod no longer leads to schism.
	clone := filepath.Join(t.TempDir(), "a", "b", "c")
	expect(t, dir, "git clone -q . "+shellWord(clone), 0)
	const list = "GOPROXY=off go list -C simulation -mod=vendor -test -deps "
	expect(t, clone, list+". tool", 0)

	// schism builds these programs itself, so the test does not import them.
	programs := expect(t, "../../..",
		`go list -f '{{if eq .Name "main"}}{{.ImportPath}}{{end}}' ./scenarios/programs/internal/...`, 0, "tlsclient")
	expect(t, clone, list+strings.Join(strings.Fields(programs), " "), 0)
	expect(t, clone, "GOOS=js GOARCH=wasm "+list+enginePackage, 0)
}

func TestNewModuleWorksThroughALinkAndInALaterWorkspace(t *testing.T) {
	dir := newServerModule(t)
	top := t.TempDir()
	expect(t, top, "mkdir -p a/b/c && ln -s "+shellWord(dir)+" a/b/c/link && cd a/b/c/link && "+initModule, 0)

	// The server needs both the workspace and the tag, and exits in the trial run with a code that shows them.
	expect(t, dir, "mkdir lib && go mod init -C lib lib && go work init . lib", 0)
	writeIn(t, dir, "lib/lib.go", "package lib\n\nvar Text string\n")
	writeIn(t, dir, "prod.go", "//go:build prod\n\npackage main\n\nimport \"lib\"\n\nvar code = 40 + len(lib.Text)\n")
	t.Setenv("GOFLAGS", strings.TrimSpace(os.Getenv("GOFLAGS")+" -tags=prod '-ldflags=-s -X lib.Text=ab'"))
	expect(t, top, "cd a/b/c/link && installed hunt . --seeds 1", 1, `(status|code) 42\b`)
}
