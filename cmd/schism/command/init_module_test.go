package command

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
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
		"shapes":            "shapes/simulation v0.0.0",
		"example.com/kv/v3": "example.com/kv/v3/simulation v3.0.0",
		"gopkg.in/kv.v2":    "simulation v2.0.0",
	} {
		text := "module " + path + "\n" + replacements
		if err := os.WriteFile(filepath.Join(root, "go.mod"), []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
		m, err := readModule(t.Context(), root)
		if err != nil {
			t.Fatal(err)
		}
		if got := m.nestedPath() + " " + m.firstVersion(); got != want {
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
