package wholefile

import (
	"errors"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"
)

// holds fails unless the file has the text.
func holds(t *testing.T, name, want string) {
	t.Helper()
	if got, err := os.ReadFile(name); err != nil || string(got) != want {
		t.Errorf("%s has %q, %v, want %q", name, got, err, want)
	}
}

// names returns what is in a directory.
func names(t *testing.T, dir string) string {
	t.Helper()
	entries, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	var all []string
	for _, e := range entries {
		all = append(all, e.Name())
	}
	return strings.Join(all, " ")
}

func TestReplaceKeepsModesAndLinks(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("modes and links are others there")
	}
	dir := t.TempDir()
	file, link := filepath.Join(dir, "file"), filepath.Join(dir, "link")
	if err := os.WriteFile(file, []byte("old"), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := os.Symlink("file", link); err != nil {
		t.Fatal(err)
	}
	if err := Replace(link, []byte("new")); err != nil {
		t.Fatal(err)
	}
	holds(t, file, "new")
	if to, err := os.Readlink(link); to != "file" || err != nil {
		t.Errorf("the link leads to %q, %v", to, err)
	}
	if info, err := os.Stat(file); err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("the mode is %v, %v", info.Mode(), err)
	}
	if got := names(t, dir); got != "file link" {
		t.Errorf("the directory has %s", got)
	}
}

func TestReplaceRefuses(t *testing.T) {
	dir := t.TempDir()
	file := filepath.Join(dir, "file")
	if err := os.WriteFile(file, []byte("old"), 0o444); err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]string{
		file:                             "is read-only",
		dir:                              "is a directory",
		filepath.Join(dir, "none/file"):  "cannot be written: ",
		filepath.Join(file, "something"): "",
	} {
		for what, err := range map[string]error{"Replace": Replace(name, []byte("new")), "Check": Check(name)} {
			if err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("%s(%s): %v, want %q", what, name, err, want)
			}
		}
	}
	holds(t, file, "old")
	if got := names(t, dir); got != "file" {
		t.Errorf("the directory has %s", got)
	}
}

// TestReplaceWritesToDevices: /dev/null stays what it is.
func TestReplaceWritesToDevices(t *testing.T) {
	before, err := os.Stat(os.DevNull)
	if err != nil || runtime.GOOS == "windows" {
		t.Skip("there is no such file here")
	}
	if err := Replace(os.DevNull, []byte("text")); err != nil {
		t.Fatal(err)
	}
	if after, err := os.Stat(os.DevNull); err != nil || after.Mode() != before.Mode() {
		t.Errorf("it is %v now, %v", after.Mode(), err)
	}
}

// TestReplaceWritesBehindStdout: a file into which a shell has put the output of a command stays that file.
func TestReplaceWritesBehindStdout(t *testing.T) {
	const stdout = "/dev/stdout"
	if os.Getenv(helper) == stdout {
		os.Stdout.WriteString("one\n")
		if err := Replace(stdout, []byte("two\n")); err != nil {
			t.Fatal(err)
		}
		os.Exit(0)
	}
	if _, err := os.Stat(stdout); err != nil {
		t.Skip("there is no such file here")
	}
	name := filepath.Join(t.TempDir(), "file")
	out, err := os.Create(name)
	if err != nil {
		t.Fatal(err)
	}
	defer out.Close()
	c := exec.Command(os.Args[0], "-test.run=^TestReplaceWritesBehindStdout$")
	c.Env, c.Stdout = append(os.Environ(), helper+"="+stdout), out
	if err := c.Run(); err != nil {
		t.Fatal(err)
	}
	holds(t, name, "one\ntwo\n")
}

func TestCheckChangesNothing(t *testing.T) {
	dir := t.TempDir()
	file := filepath.Join(dir, "file")
	if err := Check(file); err != nil {
		t.Error(err)
	}
	if got := names(t, dir); got != "" {
		t.Errorf("the directory has %s", got)
	}
}

func TestCreateReplacesNothing(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "a", "b")
	for _, step := range []struct{ data, want string }{
		{"one", "case.txt"}, {"two", "case-2.txt"}, {"one", "case.txt"}, {"three", "case-3.txt"}, {"two", "case-2.txt"},
	} {
		got, err := Create(dir, "case", ".txt", []byte(step.data))
		if err != nil || got != filepath.Join(dir, step.want) {
			t.Errorf("%q goes to %s, %v, want %s", step.data, got, err, step.want)
		}
		holds(t, got, step.data)
	}
	if got := names(t, dir); got != "case-2.txt case-3.txt case.txt" {
		t.Errorf("the directory has %s", got)
	}
}

func TestProcessThatNobodyAwaitsIsGone(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("only Linux shows such processes in /proc")
	}
	c := exec.Command(os.Args[0], "-test.run=^$")
	if err := c.Start(); err != nil {
		t.Skipf("no process can be started here: %v", err)
	}
	defer c.Wait()
	for deadline := time.Now().Add(time.Minute); alive(c.Process.Pid); time.Sleep(time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatal("the process counts as alive a minute after its start")
		}
	}
}

// TestLeftoversOfKilledWritesGo: those of processes that run, and files of other people, stay.
func TestLeftoversOfKilledWritesGo(t *testing.T) {
	ended := exec.Command(os.Args[0], "-test.run=^$")
	if err := ended.Run(); err != nil {
		t.Skipf("no process can be started here: %v", err)
	}
	dir := t.TempDir()
	gone := []writer{{ended.Process.Pid, "00000000"}, {self.pid, "other"}}
	var stay []string
	for _, w := range append(gone, self, writer{os.Getppid(), "00000000"}) {
		name := ".case" + tempMark + w.String() + "-900" + tempSuffix
		if !w.gone() {
			stay = append(stay, name)
		}
		if err := os.WriteFile(filepath.Join(dir, name), nil, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	for _, name := range []string{".case.schism-1.tmp", ".case.tmp", "case.schism-1-2-3.tmp"} {
		stay = append(stay, name)
		if err := os.WriteFile(filepath.Join(dir, name), nil, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if err := Replace(filepath.Join(dir, "new"), nil); err != nil {
		t.Fatal(err)
	}
	for _, w := range gone {
		name := filepath.Join(dir, ".case"+tempMark+w.String()+"-900"+tempSuffix)
		if _, err := os.Stat(name); !errors.Is(err, fs.ErrNotExist) {
			t.Errorf("%s is still there: %v", name, err)
		}
	}
	if len(stay) != 5 {
		t.Errorf("%d files stay, want 5", len(stay))
	}
	for _, name := range stay {
		if _, err := os.Stat(filepath.Join(dir, name)); err != nil {
			t.Error(err)
		}
	}
}

// helper is the variable by which a test makes a copy of its process write, again and again.
const helper = "WHOLEFILE_WRITES"

// TestReplaceIsWholeWhenKilled kills a process that writes a large file, at many moments.
func TestReplaceIsWholeWhenKilled(t *testing.T) {
	texts := []string{strings.Repeat("old\n", 1<<18), strings.Repeat("new\n", 1<<18)}
	if name := os.Getenv(helper); name != "" && name != "/dev/stdout" {
		for i := 0; ; i++ {
			if err := Replace(name, []byte(texts[i%2])); err != nil {
				t.Fatal(err)
			}
		}
	}
	name := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(name, []byte(texts[0]), 0o644); err != nil {
		t.Fatal(err)
	}
	for i := range 20 {
		c := exec.Command(os.Args[0], "-test.run=^TestReplaceIsWholeWhenKilled$")
		c.Env = append(os.Environ(), helper+"="+name)
		if err := c.Start(); err != nil {
			t.Skipf("no process can be started here: %v", err)
		}
		time.Sleep(time.Duration(20+3*i) * time.Millisecond)
		if err := c.Process.Kill(); err != nil {
			t.Fatal(err)
		}
		c.Wait()
		if got, err := os.ReadFile(name); err != nil || string(got) != texts[0] && string(got) != texts[1] {
			t.Fatalf("kill %d leaves %d bytes, %v", i, len(got), err)
		}
	}
	if err := Replace(name, nil); err != nil {
		t.Fatal(err)
	}
	if got := names(t, filepath.Dir(name)); got != "file" {
		t.Errorf("the directory has %s", got)
	}
}
