//go:build unix

package build

import "testing"

func TestGDBScriptNamesNestedModulesFirst(t *testing.T) {
	b := &Binary{goroot: "/go", Folders: map[string]string{"app": "/my app", "app/lib@v1.0.0": "/lib"}}
	const want = `set substitute-path "app/lib@v1.0.0" "/lib"
set substitute-path "app" "/my app"
directory "/go/src"
`
	if got := string(b.GDBScript()); got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
}
