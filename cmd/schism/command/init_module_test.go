package command

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"schism/scenarios/tool/gotool"
)

func TestNestedModuleFindsTheServerAndItsReplacements(t *testing.T) {
	root := t.TempDir()
	dir := filepath.Join(root, "simulation")
	for _, name := range []string{"simulation", "api"} {
		if err := os.Mkdir(filepath.Join(root, name), 0o777); err != nil {
			t.Fatal(err)
		}
	}
	const replacements = "replace example.com/api => ./api\nreplace example.com/log v1.0.0 => example.com/fork v1.2.0\n"
	for path, want := range map[string]string{
		"shapes":            "shapes/simulation",
		"example.com/kv/v3": "example.com/kv/v3/simulation",
		"gopkg.in/kv.v2":    "simulation",
	} {
		text := "module " + path + "\n" + replacements
		if err := os.WriteFile(filepath.Join(root, "go.mod"), []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
		file, err := gotool.ReadModule(root)
		if err != nil {
			t.Fatal(err)
		}
		m := serverModule{file, root}
		if got := m.nestedPath(); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
		want = "-replace " + path + "=.. -replace example.com/api=../api " +
			"-replace example.com/log@v1.0.0=example.com/fork@v1.2.0"
		if got := strings.Join(m.replacements(dir), " "); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestFileURLNamesAClone(t *testing.T) {
	root, err := filepath.Abs("../../..")
	if err != nil {
		t.Fatal(err)
	}
	address := "file://" + filepath.ToSlash(root)
	for _, from := range []string{address, address + "/.git"} {
		if got, err := schismSource(from); err != nil || got.dir != root {
			t.Errorf("%s: got %+v, %v, want the folder %s", from, got, err, root)
		}
	}
	if _, err := schismSource("file://" + t.TempDir()); err == nil {
		t.Error("an empty folder was taken for a clone")
	}
}

func TestStarterTestHasTheVariablesThatReportsAssign(t *testing.T) {
	for _, name := range []string{"system", "table"} {
		if !strings.Contains(starterTest, "\t"+name+" := ") {
			t.Errorf("the code after \"past it\" needs the variable %s", name)
		}
	}
}

func TestGitAddressBecomesAModulePath(t *testing.T) {
	for _, tt := range []struct{ from, want string }{
		{"https://github.com/team/schism.git", "github.com/team/schism@main"},
		{"git@github.com:team/schism.git@v1.2.0", "github.com/team/schism@v1.2.0"},
		{"GitHub.com/Team/schism/", "github.com/Team/schism@main"},
		{"https://me@bitbucket.org/team/schism.git", "bitbucket.org/team/schism@main"},
		{"https://git.example.com/a/b/schism", "git.example.com/a/b/schism.git@main"},
		{"git@git.example.com:22/schism", "git.example.com/22/schism.git@main"},
		{"ssh://git@git.example.com:2222/team/schism.git", "has a port"},
		{"git.example.com:8443/team/schism.git", "has a port"},
	} {
		t.Run(tt.from, func(t *testing.T) {
			s, err := schismSource(tt.from)
			if s.path+"@"+s.version != tt.want && (err == nil || !strings.Contains(err.Error(), tt.want)) {
				t.Errorf("got %+v, %v, want %s", s, err, tt.want)
			}
		})
	}
}

func TestGitAddressIsPrivateWhateverTheUserHasSet(t *testing.T) {
	t.Setenv("GOENV", "off")
	t.Setenv("GOPRIVATE", "private.example")
	t.Setenv("GONOPROXY", "direct.example")
	t.Setenv("GONOSUMDB", "")

	env, err := asPrivate(t.Context(), t.TempDir(), "git.example/schism.git")
	want := "GOPRIVATE=private.example,git.example/schism.git GONOPROXY=direct.example,git.example/schism.git " +
		"GONOSUMDB=private.example,git.example/schism.git"
	if got := strings.Join(env, " "); err != nil || got != want {
		t.Errorf("got %s, %v, want %s", got, err, want)
	}
}
