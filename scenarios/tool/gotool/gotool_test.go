package gotool

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

func write(t *testing.T, name, text string) {
	t.Helper()
	if err := errors.Join(os.MkdirAll(filepath.Dir(name), 0o777), os.WriteFile(name, []byte(text), 0o666)); err != nil {
		t.Fatal(err)
	}
}

func TestFlagsThatSelectCode(t *testing.T) {
	for _, tt := range []struct{ goFlags, tags, definitions string }{
		{"-mod=mod -ldflags=-s\n", "", ""},
		{"-tags=a,b -ldflags=-X=main.a=1", "a b", "-X=main.a=1"},
		{"-tags=old '--tags=a b'", "a b", ""},
		{"-tags=old -tags=", "", ""},
		{`'-ldflags=-extldflags "-X y" -X main.a=1'`, "", "-X main.a=1"},
		{`"-ldflags=-s -X main.a=1 -w -X 'main.b=2 3'"`, "", "-X main.a=1 -X 'main.b=2 3'"},
	} {
		t.Run(tt.goFlags, func(t *testing.T) {
			f := ParseFlags(tt.goFlags)
			if strings.Join(f.Tags(), " ") != tt.tags || f.Definitions() != tt.definitions {
				t.Errorf("got the tags %q and the definitions %q", f.Tags(), f.Definitions())
			}
		})
	}
}

func TestOnlyAWorkspaceInTheWayIsIgnored(t *testing.T) {
	t.Setenv("GOWORK", "")
	for _, tt := range []struct{ name, workspace, vendored, want string }{
		{"none", "", "", ""},
		{"omits the module", "use .", "", "GOWORK=off"},
		{"lists the module", "use ./sim", "", ""},
		{"hides its vendor folder", "use ./sim", "# schism", "GOWORK=off"},
		{"has its own vendor folder", "use ./sim", "## workspace", ""},
		{"adds a module", "use .\nuse ./sim", "# schism", ""},
		{"replaces a module", "use ./sim\nreplace schism => ./fork", "# schism", ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			write(t, "go.mod", "module store")
			write(t, "sim/go.mod", "module sim")
			write(t, "sim/client/main.go", "package main")
			if tt.workspace != "" {
				write(t, "go.work", tt.workspace)
			}
			if tt.vendored != "" {
				write(t, "sim/vendor/modules.txt", tt.vendored)
			}
			if got := strings.Join(WorkspaceEnv(t.Context(), "sim/client"), " "); got != tt.want {
				t.Errorf("got %q, want %q", got, tt.want)
			}
		})
	}
}

func TestChangedFilesLeavesTheIndexAlone(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, name := range []string{"edited.go", "removed.go", "touched.go", "notes"} {
		write(t, name, name)
	}
	for _, command := range []string{"init", "add -A",
		"-c user.name=a -c user.email=a@example.org -c commit.gpgsign=false commit -m all"} {
		if _, err := Git(t.Context(), ".", strings.Fields(command)...); err != nil {
			t.Fatal(err)
		}
	}
	for _, name := range []string{"edited.go", "sub/a new.go", "notes"} {
		write(t, name, "other")
	}
	before, err := os.ReadFile(".git/index")
	err = errors.Join(err, os.Remove("removed.go"), os.Chtimes("touched.go", time.Time{}, time.Unix(1e9, 0)))
	if err != nil {
		t.Fatal(err)
	}

	files, err := ChangedFiles(t.Context(), ".", "HEAD", "*.go")
	if got := strings.Join(files, ","); err != nil || got != "edited.go,removed.go,sub/a new.go" {
		t.Errorf("got %s, %v", got, err)
	}
	if after, _ := os.ReadFile(".git/index"); !bytes.Equal(before, after) {
		t.Error("the index has changed")
	}
}
