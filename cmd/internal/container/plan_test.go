package container

import (
	"encoding/csv"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestArgumentsOnEachSystem(t *testing.T) {
	// Every call has these flags, and the table lists the other arguments.
	common := []string{"--rm", "--init", "--interactive", "--security-opt=label=disable", "--env=HOME=/go",
		"--env=GOTMPDIR=/tmp", "--env=SCHISM_INTERNAL_START=./schism", "--env=GIT_CONFIG_COUNT=1",
		"--env=GIT_CONFIG_KEY_0=safe.directory", "--env=GIT_CONFIG_VALUE_0=*", "--name=schism-1"}
	unix := func(goos string, e engine, terminal bool) plan {
		return plan{goos: goos, uid: 501, gid: 20, engine: e, terminal: terminal, dir: "/ann/my app/x",
			folders: []string{"/ann/my app"}, temp: "/ann/t", binary: "/ann/schism",
			goEnv: map[string]string{"GOMODCACHE": "/ann/mod"}, args: []string{"go", "test", `.\a`}}
	}
	unixEnd := []string{"--mount=type=bind,source=/ann/schism,target=/usr/local/bin/schism",
		"--mount=type=bind,source=/ann/my app,target=/ann/my app", "--workdir=/ann/my app/x", "--env=TMPDIR=/ann/t",
		"--env=GOMODCACHE=/ann/mod", "image", "schism", "linux", "go", "test", `.\a`}
	const volume = "--mount=type=volume,source=schism-cache,target=/go"
	for _, c := range []struct {
		name string
		plan plan
		want []string
	}{
		{"Linux", unix("linux", engine{arch: "amd64"}, false), append([]string{"run", "--platform=linux/amd64",
			"--user=501:20", "--mount=type=volume,source=schism-cache-501,target=/go"}, unixEnd...)},
		{"rootless Linux", unix("linux", engine{arch: "amd64", rootless: true}, false),
			append([]string{"run", "--platform=linux/amd64", volume}, unixEnd...)},
		{"macOS on a terminal", unix("darwin", engine{arch: "arm64"}, true),
			append([]string{"run", "--platform=linux/arm64", "--tty", volume}, unixEnd...)},
		{"Windows", plan{goos: "windows", uid: -1, gid: -1, engine: engine{arch: "amd64"}, dir: `D:\my app\x`,
			folders: []string{`D:\my app`}, temp: `C:\t`, binary: `C:\schism`, environ: []string{"SCHISM_SEED=2"},
			goEnv: map[string]string{"GOMODCACHE": `C:\mod`}, args: []string{"go", "test", `.\a`}},
			[]string{"run", "--platform=linux/amd64", volume,
				`--mount=type=bind,source=C:\schism,target=/usr/local/bin/schism`,
				`--mount=type=bind,source=D:\my app,target=/d/my app`, "--workdir=/d/my app/x", "--env=TMPDIR=/c/t",
				"--env=GOMODCACHE=/c/mod", "--env=SCHISM_SEED", "image", "schism", "linux", "go", "test", "./a"}},
	} {
		c.plan.image = "image"
		c.plan.name = "schism-1"
		c.plan.start = "./schism"
		got := c.plan.arguments()
		for _, flag := range common {
			i := slices.Index(got, flag)
			if i < 0 || i > slices.Index(got, "image") {
				t.Fatalf("%s: %q lacks %s before the image", c.name, got, flag)
			}
			got = slices.Delete(got, i, i+1)
		}
		if diff := cmp.Diff(c.want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", c.name, diff)
		}
	}
}

func TestOnlyWindowsPathsAreTranslated(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, dir := range []string{"found", "@scope"} {
		if err := os.Mkdir(dir, 0o777); err != nil {
			t.Fatal(err)
		}
	}
	p := plan{goos: "windows"}
	for word, want := range map[string]string{
		`C:\a=b\c`: "/c/a=b/c", "-o=d:/x": "-o=/d/x", `..\...`: "../...", `found\new.txtar`: "found/new.txtar",
		`-run=Test\d`: `-run=Test\d`, `\d+`: `\d+`, "a:80": "a:80", "": "",
		`@C:\my faults`: "@/c/my faults", `--faults=@d:\f`: "--faults=@/d/f", `@found\f`: "@found/f",
		`--faults=@..\f`: "--faults=@../f", `@scope\f`: "@scope/f", `@@scope\f`: "@@scope/f", `@\d`: `@\d`, "@": "@",
	} {
		if got := p.translate(word); got != want {
			t.Errorf("%s becomes %s, want %s", word, got, want)
		}
	}
}

func TestOnlyListedVariablesArePassed(t *testing.T) {
	p := plan{goos: "windows", goEnv: map[string]string{"GOPROXY": "https://ann:secret@proxy", "GOWORK": `C:\go.work`},
		environ: []string{"TOKEN=secret", "GOOS=windows", "GOGC=50", `SCHISM_CASE=C:\a`, "SCHISM_CONTAINER=podman"}}
	want := []string{"GOPROXY=https://ann:secret@proxy", "GOGC=50", "SCHISM_CASE=/c/a"}
	if got := p.passedVariables(); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	if args := strings.Join(p.arguments(), " "); strings.Contains(args, "secret") {
		t.Errorf("the arguments show a password: %s", args)
	}
}

func TestMountsSurviveAnyName(t *testing.T) {
	for _, dir := range []string{"/a b", "/a,readonly", `/a"b`, "/a:b", "/a\nb"} {
		value := strings.TrimPrefix(mount("bind", dir, dir), "--mount=")
		got, err := csv.NewReader(strings.NewReader(value)).Read()
		if err != nil || !slices.Equal(got, []string{"type=bind", "source=" + dir, "target=" + dir}) {
			t.Errorf("%s is read as %q, %v", value, got, err)
		}
	}
}

func TestImageHasTheReleaseOfTheHost(t *testing.T) {
	t.Setenv(imageVariable, "")
	for release, tag := range map[string]string{
		"go1.26.3": "1.26.3", "go1.27rc1": "1.27rc1", "go1.26.3 X:nodwarf5": "1.26.3", "go1.26.3-X:nodwarf5": "1.26.3",
		"go1.28-devel_0123abc": "",
	} {
		got, err := imageFor(release)
		if strings.TrimPrefix(got, "docker.io/library/golang:") != tag || (err != nil) != (tag == "") {
			t.Errorf("%s: got %q, %v, want the tag %q", release, got, err, tag)
		}
	}
	t.Setenv(imageVariable, "mine")
	if got, _ := imageFor("go1.26.3"); got != "mine" {
		t.Errorf("got %q, want the named image", got)
	}
}
