//go:build unix && expensive

package forward

import (
	"debug/buildinfo"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// makeClone is a script that commits a tiny module with the names of schism, in the folder clone.
const makeClone = `mkdir -p clone/cmd/schism && cd clone && go mod init schism
echo 'package main; func main() { print("old") }' >cmd/schism/main.go
git init -q && git add . && git -c user.name=a -c user.email=a@example.org -c commit.gpgsign=false commit -qm all
`

func runScript(t *testing.T, dir, script string) {
	t.Helper()
	cmd := exec.Command("sh", "-ec", script)
	cmd.Dir = dir
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", script, err, out)
	}
}

func TestCommandIsBuiltOnlyUntilItsSourceChanges(t *testing.T) {
	t.Setenv("SCHISM_CACHE", t.TempDir())
	t.Setenv("GOWORK", "")
	const install = `GOBIN="$PWD/.." go install `
	for _, tt := range []struct{ name, script string }{
		{"no stamp", install + "-buildvcs=false ./cmd/schism"},
		{"a stamp and a new case", install + "-buildvcs=true ./cmd/schism; touch a.txtar"},
		{"uncommitted source", "echo >>cmd/schism/main.go;" + install + "-buildvcs=true ./cmd/schism"},
		{"flags", "go build -o .. -buildvcs=false -pgo auto -tags page -ldflags=-w ./cmd/schism"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			top := t.TempDir()
			runScript(t, top, makeClone+tt.script)
			c := CloneFor(t.Context(), filepath.Join(top, "clone/cmd"))
			c.Executable = filepath.Join(top, "schism")
			var err error
			if c.Info, err = buildinfo.ReadFile(c.Executable); err != nil || c.Dir == "" {
				t.Fatalf("got the clone %q, %v", c.Dir, err)
			}
			if !c.IsBuilt(t.Context()) {
				t.Error("the unchanged source would be built again")
			}
			t.Run("the answer is kept", func(t *testing.T) {
				t.Setenv("PATH", "")
				if !c.IsBuilt(t.Context()) {
					t.Error("the second call needs Git or Go")
				}
			})

			runScript(t, c.Dir, `echo 'package main; func main() { print("new") }' >cmd/schism/main.go`)
			if c.IsBuilt(t.Context()) {
				t.Error("the change is not noticed")
			}
			runScript(t, top, "touch schism")
			if c.IsBuilt(t.Context()) {
				t.Error("a newer copy of the old command hides the change")
			}
			var out strings.Builder
			code, err := c.Run(t.Context(), nil, &out, &out)
			if code != 0 || err != nil || !strings.HasSuffix(out.String(), "new") {
				t.Errorf("got %d, %v and the output %q", code, err, &out)
			}
		})
	}
}
