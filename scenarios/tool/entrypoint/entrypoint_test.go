package entrypoint

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestSearch(t *testing.T) {
	const test = "package x\n\nfunc TestSchism(t *testing.T) {}\n"
	top := t.TempDir()
	t.Setenv("HOME", filepath.Join(top, "home"))
	t.Setenv("USERPROFILE", filepath.Join(top, "home"))
	for name, text := range map[string]string{
		"repo/.git/HEAD":                       "",
		"repo/a/go.mod":                        "module a",
		"repo/a/cmd/main.go":                   "",
		"repo/a/sim/go.mod":                    "module a/sim",
		"repo/a/sim/schism_test.go":            test,
		"repo/a/sim/testdata/cases/one.txtar":  "",
		"repo/a b/any_test.go":                 test,
		"repo/a b/inner/x_test.go":             test,
		"repo/clone/go.mod":                    "module schism\n",
		"repo/clone/cmd/x_test.go":             test,
		"repo/none/x_test.go":                  "// func TestSchism(\nfunc TestSchismatic(t *testing.T) {}",
		"repo/none/x.go":                       test,
		"repo/none/_x_test.go":                 test,
		"repo/none/testdata/x_test.go":         test,
		"repo/none/vendor/x_test.go":           test,
		"repo/none/mod/lib@v1.0.0/x_test.go":   test,
		"repo/none/nested/.git":                "",
		"home/.git/HEAD":                       "",
		"home/module/go.mod":                   "module m",
		"home/module/cmd/main.go":              "",
		"home/module/simulation/entry_test.go": test,
	} {
		file := filepath.Join(top, name)
		if err := os.MkdirAll(filepath.Dir(file), 0o777); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	const all = "repo/a/sim, repo/a b, repo/a b/inner"
	for _, c := range []struct{ from, below, near string }{
		{"repo", all, all},
		{"repo/a", "repo/a/sim", "repo/a/sim"},
		{"repo/a/cmd", "", "repo/a/sim"},
		{"repo/a/sim/testdata/cases/one.txtar", "", "repo/a/sim"},
		{"repo/a b", "repo/a b", "repo/a b"},
		{"repo/none", "", all},
		{"repo/none/nested", "", ""},
		{"home", "home/module/simulation", ""},
		{"home/module/cmd", "", "home/module/simulation"},
	} {
		short := func(dirs []string) string {
			return filepath.ToSlash(strings.ReplaceAll(strings.Join(dirs, ", "), top+string(filepath.Separator), ""))
		}
		if got := short(Below(filepath.Join(top, c.from))); got != c.below {
			t.Errorf("Below(%s) = %q, want %q", c.from, got, c.below)
		}
		if got := short(Near(filepath.Join(top, c.from))); got != c.near {
			t.Errorf("Near(%s) = %q, want %q", c.from, got, c.near)
		}
	}
}
