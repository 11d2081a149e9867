//go:build unix

package container

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
)

// writeTree writes executable files into a new folder, and returns that folder.
func writeTree(t *testing.T, files map[string]string) string {
	t.Helper()
	top := resolve(t.TempDir())
	for name, text := range files {
		file := filepath.Join(top, name)
		if err := os.MkdirAll(filepath.Dir(file), 0o777); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, []byte(text), 0o777); err != nil {
			t.Fatal(err)
		}
	}
	return top
}

func TestFirstRunningEngineIsTaken(t *testing.T) {
	const (
		docker = `echo '{"OSType": "linux", "Architecture": "x86_64", %s}'`
		podman = `echo '{"host": {"os": "linux", "arch": "arm64", "security": {"rootless": true}}}'`
		down   = "echo no server >&2; exit 1"
	)
	t.Setenv("WSL_DISTRO_NAME", "")
	for _, c := range []struct{ docker, podman, named, want string }{
		{fmt.Sprintf(docker, `"OperatingSystem": "Debian"`), podman, "", "{docker amd64 false}"},
		{fmt.Sprintf(docker, `"OperatingSystem": "Debian"`), podman, "podman", "{podman arm64 true}"},
		{fmt.Sprintf(docker, `"OperatingSystem": "Docker Desktop"`), down, "", "{docker amd64 true}"},
		{fmt.Sprintf(docker, `"SecurityOptions": ["name=rootless"]`), down, "", "{docker amd64 true}"},
		{podman, down, "", "{docker arm64 true}"},
		{down, podman, "", "{podman arm64 true}"},
		{`echo '{"ServerErrors": ["asleep"]}'`, down, "", "Podman (docker info: asleep; podman info: no server"},
		{`echo '{"OSType": "windows", "Architecture": "x86_64"}'`, down, "", "containers for windows/amd64"},
		{podman, podman, "absent", "executable file not found"},
	} {
		const head = "#!/bin/sh\n"
		t.Setenv("PATH", writeTree(t, map[string]string{"docker": head + c.docker, "podman": head + c.podman}))
		t.Setenv(engineVariable, c.named)
		if got := fmt.Sprint(findEngine(t.Context())); !strings.Contains(got, c.want) {
			t.Errorf("%q: got %s", c, got)
		}
	}
}

func TestFoldersOfAProjectAreShared(t *testing.T) {
	top := writeTree(t, map[string]string{
		"app/go.work":           "use (\n.\n../used\n)\nreplace a => \"../app 2\"",
		"app/go.mod":            "module app\nreplace b => ./link\nreplace c => ../gone\nreplace d => e.org/d v1.0.0",
		"app/simulation/go.mod": "module simulation\nreplace schism => ../../clone",
		"used/go.mod":           "module used\nreplace f => ../fork",
		"windows/go.work":       "use C:/src",

		"app 2/x": "", "clone/x": "", "extra/x": "", "fork/x": "", "linked/x": "", "mod/x": "",
		"other/x": "", "t/x": "",
	})
	t.Chdir(top + "/app")
	if err := os.Symlink("../linked", "link"); err != nil {
		t.Fatal(err)
	}
	t.Setenv(mountVariable, "../extra")
	t.Setenv("GIT_CEILING_DIRECTORIES", top)
	p := plan{dir: top + "/app", temp: top + "/t", goEnv: map[string]string{"GOMODCACHE": top + "/mod"},
		args: []string{"go", "test", "-C", "simulation", "-run", "/small", "-o=../other/new", "../fork/x"}}
	var err error
	p.folders, err = p.findFolders(t.Context(), projectDir(p.dir, p.args))
	const want = "app,app 2,clone,extra,fork,linked,mod,t,used"
	if got := strings.ReplaceAll(strings.Join(p.folders, ","), top+"/", ""); got != want {
		t.Errorf("got %s, %v, want %s", got, err, want)
	}
	if got := p.unseenPaths(); !slices.Equal(got, []string{top + "/other/new"}) {
		t.Errorf("the paths that are not shared are %q, want other/new", got)
	}

	for _, c := range []struct{ goos, mount, want string }{
		{"windows", "", "Linux cannot follow the path C:/src"},
		{"darwin", "absent", `"absent" is not a folder`},
		{"darwin", "/", "cannot share /;"},
	} {
		t.Setenv(mountVariable, c.mount)
		p.goos = c.goos
		if _, err := p.findFolders(t.Context(), top+"/windows"); !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("got %v, want %s", err, c.want)
		}
	}
}

func TestPathsThatAreNotSharedAreNamed(t *testing.T) {
	top := writeTree(t, map[string]string{"app/x": ""})
	p := plan{dir: top + "/app", folders: []string{top + "/app"}, files: []string{top + "/summary"},
		args: []string{"--faults", "@../a", "--faults=@" + top + "/b", "--junit=../new/c",
			"@x", "@/dev/stdin", "-run=/small/fast"},
		environ: []string{"SCHISM_CASE=../d", "OTHER=../e", "GITHUB_WORKSPACE=" + top,
			"GITHUB_STEP_SUMMARY=../summary"}}

	want := []string{top + "/a", top + "/b", top + "/new/c", top + "/d"}
	if got := p.unseenPaths(); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestSummaryIsMountedIfItLiesOutside(t *testing.T) {
	top := writeTree(t, map[string]string{"app/x": "", "old": "text"})
	p := plan{dir: top + "/app", folders: []string{top + "/app"}}
	for _, name := range []string{"", "inside", "/dev/stdout", "../old", top + "/new/summary"} {
		if err := p.shareSummary(name); err != nil {
			t.Errorf("%q: %v", name, err)
		}
	}
	if p.shareSummary(top) == nil {
		t.Error("a folder is accepted as the summary")
	}

	if want := []string{top + "/old", top + "/new/summary"}; !slices.Equal(p.files, want) {
		t.Errorf("got %q, want %q", p.files, want)
	}
}

func TestOnlyAContainerThatMayRemainIsAnError(t *testing.T) {
	for _, c := range []struct{ name, engine, want string }{
		{"gone", "echo No such container >&2; exit 1", "<nil>"},
		{"being removed", "test $1 = stop", "<nil>"},
		{"removed by force", "test $1 = rm", "<nil>"},
		{"unreachable", "echo no server >&2; exit 1", "docker rm: exit status 1: no server"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Setenv("PATH", writeTree(t, map[string]string{"docker": "#!/bin/sh\n" + c.engine}))
			if got := fmt.Sprint(instance{Engine: "docker", Name: "x"}.remove()); got != c.want {
				t.Errorf("got %s, want %s", got, c.want)
			}
		})
	}
}

func TestReaperEndsAClientThatHasNoContainerYet(t *testing.T) {
	client := exec.CommandContext(t.Context(), "sleep", "60")
	if err := client.Start(); err != nil {
		t.Fatal(err)
	}

	reap(strings.NewReader(fmt.Sprintf(`{"Engine": "true", "Client": %d}`, client.Process.Pid)))
	if client.Wait() == nil {
		t.Error("the client has run to its end")
	}
}

func TestOnlyAnEmptyCacheIsAnnounced(t *testing.T) {
	top := writeTree(t, map[string]string{"go": "#!/bin/sh\nmkdir -p \"$GOCACHE\""})
	t.Setenv(startVariable, "schism")
	t.Setenv("GOCACHE", top+"/cache")
	t.Setenv("PATH", top+":"+os.Getenv("PATH"))

	for i, program := range []string{"true", "go", "go"} {
		var out strings.Builder
		_, err := Command{Args: []string{program}, Stderr: &out}.Run(t.Context())
		isFirstBuild := i == 1
		if err != nil || strings.Contains(out.String(), "still empty") != isFirstBuild {
			t.Errorf("call %d, of %s: got %q, %v", i, program, &out, err)
		}
	}
}

func TestLinuxBuildComesFromTheNearestPlace(t *testing.T) {
	top := writeTree(t, map[string]string{
		"alone/schism":                          "itself",
		"archive/" + BinaryName(runtime.GOARCH): "downloaded",
		// The fourth argument is the output.
		"bin/go": "#!/bin/sh\necho built $5 for $GOOS/$GOARCH in ${PWD##*/} >\"$4\"",
	})
	t.Setenv("PATH", top+"/bin")
	for _, c := range []struct{ goos, folder, source, want string }{
		{"linux", "alone", top, "itself"},
		{"windows", "archive", top, "downloaded"},
		{"darwin", "alone", top + "/bin", "built ./cmd/schism for linux/" + runtime.GOARCH + " in bin"},
		{"darwin", "alone", "", "install schism from a clone"},
	} {
		p := &plan{goos: c.goos, engine: engine{arch: runtime.GOARCH}, binary: top + "/schism"}
		command := Command{Source: c.source, Stderr: io.Discard}
		err := command.supplyBinary(t.Context(), p, filepath.Join(top, c.folder, "schism"))
		content, _ := os.ReadFile(p.binary)
		if !strings.Contains(fmt.Sprint(string(content), err), c.want) {
			t.Errorf("%q: got %q, %v", c, content, err)
		}
		if _, err := exec.LookPath(p.binary); err != nil {
			t.Errorf("%q: %v", c, err)
		}
	}
}

func TestDockerDesktopKeepsOwnersUnderWSL(t *testing.T) {
	const info = `{"OSType": "linux", "Architecture": "aarch64", "OperatingSystem": "Docker Desktop"}`
	program := writeTree(t, map[string]string{"docker": "#!/bin/sh\necho '" + info + "'"}) + "/docker"
	t.Setenv("WSL_DISTRO_NAME", "Debian")
	got, err := askEngine(t.Context(), program)
	if want := (engine{program: program, arch: "arm64"}); got != want {
		t.Errorf("got %v, %v, want %v", got, err, want)
	}
}

func TestDistantRepositoryAndWorkspaceAreShared(t *testing.T) {
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip(err)
	}
	top := writeTree(t, map[string]string{
		"tree/.git": "gitdir: ../commits", "tree/app/x": "", "workspace/go.work": "",
		"commits/HEAD": "ref: refs/heads/main", "commits/objects/x": "", "commits/refs/x": "",
	})
	t.Setenv(mountVariable, "")
	dir := top + "/tree/app"
	p := plan{dir: dir, temp: dir, goEnv: map[string]string{"GOMODCACHE": dir, "GOWORK": top + "/workspace/go.work"}}
	got, err := p.findFolders(t.Context(), dir)
	if want := []string{top + "/commits", top + "/tree", top + "/workspace"}; !slices.Equal(got, want) {
		t.Errorf("got %q, %v, want %q", got, err, want)
	}
}

func TestCommandRunsDirectlyInTheContainer(t *testing.T) {
	t.Setenv(engineVariable, "absent")
	t.Setenv(startVariable, "schism")
	if Needed() {
		t.Error("the container needs another container")
	}
	for script, want := range map[string]int{"true": 0, "exit $CODE": 7, "kill -KILL $$": 137} {
		got, err := Command{Args: []string{"CODE=7", "sh", "-c", script}}.Run(t.Context())
		if got != want || err != nil {
			t.Errorf("%s: got %d, %v, want %d", script, got, err, want)
		}
	}
}
