package command

import (
	"archive/zip"
	"bytes"
	"errors"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"

	"schism/scenarios/tool/gotool"
)

// publish adds a version of the module example.com/NAME to a proxy in a folder. The module has one empty package.
func publish(t *testing.T, proxy, name, version, requirements string) {
	t.Helper()
	module := "example.com/" + name
	goMod := "module " + module + "\ngo 1.27\n" + requirements
	var archive bytes.Buffer
	z := zip.NewWriter(&archive)
	for file, text := range map[string]string{"go.mod": goMod, "p.go": "package " + name} {
		w, _ := z.Create(module + "@" + version + "/" + file)
		w.Write([]byte(text))
	}
	z.Close()

	stem := path.Join(module, "@v", version)
	if err := txtar.Write(&txtar.Archive{Files: []txtar.File{
		{Name: stem + ".mod", Data: []byte(goMod)},
		{Name: stem + ".info", Data: []byte(`{"Version":"` + version + `"}`)},
		{Name: stem + ".zip", Data: archive.Bytes()},
	}}, proxy); err != nil {
		t.Fatal(err)
	}
}

// sharingModules has a small schism, and a server with a newer text and an older sys.
const sharingModules = `
-- schism/go.mod --
module schism
go 1.27
require example.com/sys v1.1.0
require example.com/text v1.0.0
require example.com/tools v1.0.0
-- schism/cmd/schism/main.go --
package main
import (_ "example.com/sys"; _ "example.com/text"; _ "example.com/tools")
-- kv/go.mod --
module example.com/kv/v2
go 1.27
require example.com/sys v1.0.0
require example.com/text v1.1.0
require example.com/uuid v1.0.0
-- kv/api/api.go --
package api
import (_ "example.com/sys"; _ "example.com/text"; _ "example.com/uuid")
`

func TestClientImportsTheLibraryOfTheServerAtOnce(t *testing.T) {
	proxy := t.TempDir()
	for _, version := range []string{"v1.0.0", "v1.1.0"} {
		publish(t, proxy, "text", version, "require example.com/tools "+version)
		for _, name := range []string{"sys", "tools", "uuid"} {
			publish(t, proxy, name, version, "")
		}
	}
	t.Setenv("GOPROXY", "file://"+filepath.ToSlash(proxy))
	t.Setenv("GOMODCACHE", t.TempDir())
	t.Setenv("GOFLAGS", "-modcacherw")
	t.Setenv("GONOPROXY", "none")
	t.Setenv("GOSUMDB", "off")
	t.Setenv("GOWORK", "")

	const shared = "sys@v1.1.0 text@v1.1.0 tools@v1.0.0 uuid@v1.0.0"
	for _, tt := range []struct {
		name string
		// files and commands change the server.
		files    string
		commands []string
		// want lists the folders of the dependencies of the client and the command, or is "" if nothing is shared.
		want string
	}{
		{"plain", "", nil, shared},
		{"vendored", "", []string{"mod vendor"}, shared},
		{"workspace", `
-- lib/go.mod --
module example.com/lib
go 1.27
-- lib/lib.go --
package lib
-- api/lib.go --
package api
import _ "example.com/lib"
`, []string{"work init . lib", "work edit -replace example.com/uuid=example.com/uuid@v1.1.0"},
			"sys@v1.1.0 text@v1.1.0 tools@v1.0.0 uuid@v1.1.0"},
		{"broken packages", `
-- draft/draft.go --
package draft
import (
-- billing/billing.go --
package billing
import _ "example.com/private"
`, []string{"mod edit -require example.com/private@v1.0.0"}, shared},
		{"a go.work that the go command refuses", "-- go.work --\nuse missing\nuse .\n", nil, ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			top := t.TempDir()
			root := filepath.Join(top, "kv")
			dir := filepath.Join(root, "simulation")
			write := func(folder, files string) {
				if err := txtar.Write(txtar.Parse([]byte(files)), folder); err != nil {
					t.Fatal(err)
				}
			}
			run := func(folder string, args ...string) string {
				out, err := goOutput(t.Context(), folder, nil, args...)
				if err != nil {
					t.Fatal(err)
				}
				return out
			}
			write(top, sharingModules)
			run(root, "mod", "tidy")
			write(root, tt.files+"\n-- simulation/doc.go --\npackage simulation\n")
			for _, command := range tt.commands {
				run(root, strings.Fields(command)...)
			}
			before, _ := os.ReadFile(filepath.Join(root, "go.mod"))
			file, err := gotool.ReadModule(root)
			if err != nil {
				t.Fatal(err)
			}

			err = moduleSource{dir: filepath.Join(top, "schism")}.require(t.Context(), dir, serverModule{file, root})
			if after, _ := os.ReadFile(filepath.Join(root, "go.mod")); !bytes.Equal(after, before) {
				t.Errorf("the server's go.mod has become\n%s", after)
			}
			if _, ok := errors.AsType[unsharedError](err); ok && tt.want == "" {
				run(dir, "mod", "tidy", "-diff")
				return
			} else if err != nil {
				t.Fatal(err)
			}

			write(dir, "-- client/main.go --\npackage main\nimport _ \"example.com/kv/v2/api\"\n")
			folders := strings.Split(run(dir, "list", "-deps", "-f", "{{.Dir}}", "./client", "tool"), "\n")
			var got []string
			for _, folder := range folders {
				if name := filepath.Base(folder); strings.Contains(name, "@") {
					got = append(got, name)
				}
			}
			slices.Sort(got)
			if strings.Join(got, " ") != tt.want {
				t.Errorf("got %s, want %s", got, tt.want)
			}
		})
	}
}
