//go:build expensive

package doctest

import (
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// TestShellCommandsOfPages writes the files that each page shows, runs its commands, and compares their output.
func TestShellCommandsOfPages(t *testing.T) { testShellCommands(t, false) }

// download matches the commands with which Go downloads schism as a module, and must then compile all of it again.
var download = regexp.MustCompile(`(-replace schism=|--from https://)` + gitHost + `\S*`)

// nightlyPages lists the tutorials that only the nightly tier follows. your-server.md takes the same way with a single
// server, and the tests of package programs plant bugs in the Raft of your-cluster.md.
var nightlyPages = []string{"your-cluster"}

// testShellCommands follows the pages. With downloads, it follows only those that download schism. Without, init takes
// this module instead, and other blocks with a download are left out.
func testShellCommands(t *testing.T, downloads bool) {
	t.Chdir(manualDir)
	bin := t.TempDir()
	build := exec.Command("go", "build", "-ldflags=-w", "-o", bin, "../cmd/schism")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	t.Setenv("PATH", bin+string(filepath.ListSeparator)+os.Getenv("PATH"))
	hostEnv := hostModule(t)
	checkPages(t, func(t *testing.T) performer {
		top, err := filepath.EvalSymlinks(t.TempDir())
		if err != nil {
			t.Fatal(err)
		}
		s := &shell{t: t, top: top, dir: top, hostEnv: hostEnv, downloads: downloads}
		hasDownload := func(page string) bool {
			return filepath.Base(page) == path.Base(t.Name())+".md" && download.MatchString(read(t, page))
		}
		if downloads && !slices.ContainsFunc(pages(t), hasDownload) {
			t.Skip("the page downloads no module")
		}
		if slices.Contains(nightlyPages, path.Base(t.Name())) && os.Getenv("UPDATE_DOCS") == "" {
			t.Skip("the nightly tier follows this page")
		}
		if path.Base(t.Name()) == tour {
			return &tourShell{shell: s}
		}
		return s
	})
}

// shell follows the instructions of one page, in order.
type shell struct {
	t *testing.T
	// top is the empty folder in which the page begins. dir is the current one.
	top, dir string
	// env is the environment of commands, beside that of the test.
	env []string
	// hostEnv is the result of hostModule.
	hostEnv []string
	// downloads is the argument of testShellCommands.
	downloads bool
	// printed is the output of the last commands.
	printed string
	// firstFailure is the output of the first commands that have failed. isChanged is set once the page has changed a
	// file.
	firstFailure string
	isChanged    bool
}

func (s *shell) perform(word, args, shown string, fails bool) string {
	s.t.Helper()
	borrowed := borrowing.FindStringSubmatch(args)
	if borrowed != nil {
		args = borrowed[1]
		s.borrow(borrowed[3], strings.Fields(borrowed[2]))
	}
	switch word {
	case "file":
		s.write(args, shown)
	case "change":
		if !s.isChanged {
			s.checkFirstFailure()
		}
		s.isChanged = true
		s.change(args, shown)
	case "sh":
		s.run(shown, fails)
		if fails && s.firstFailure == "" {
			s.firstFailure = s.printed
		}
		if fails && borrowed != nil {
			s.replay()
		}
	case "prints":
		return s.part(args)
	}
	return shown
}

// borrowing matches the arguments of an origin that begins a module with files of another page.
var borrowing = regexp.MustCompile(`^(\S*) ?with (.+) of (\S+)$`)

// borrow changes to a new module with the given files of a page.
func (s *shell) borrow(page string, files []string) {
	s.t.Helper()
	name := strings.TrimSuffix(filepath.Base(page), ".md")
	s.dir = filepath.Join(s.top, name)
	for _, m := range block.FindAllStringSubmatch(read(s.t, page), -1) {
		if m[1] == "file" && slices.Contains(files, m[3]) {
			s.write(m[3], m[5])
		}
	}
	s.run("go mod init "+name, false)
}

var (
	// finding matches the first statement of a bug: a violation, or the message of an ordinary test.
	finding = regexp.MustCompile(`VIOLATION \S+|_test\.go:\d+: \S.*`)
	// huntFinding matches a finding of the subcommand hunt, with the ID of its violation.
	huntFinding = regexp.MustCompile(`(?m)^VIOLATION: \S+ seed \d+: (\S+)`)
	// replayLine matches the command that repeats a failure.
	replayLine = regexp.MustCompile(`(?m)^ +replay +(.*)$`)
)

// replay runs the command that the last failure has printed, which must find the same bug.
func (s *shell) replay() {
	s.t.Helper()
	withoutGaps := strings.ReplaceAll(s.printed, ": not tested:", ":") // a hunt logs them before its finding
	bug, command := finding.FindString(withoutGaps), replayLine.FindStringSubmatch(s.printed)
	if m := huntFinding.FindStringSubmatch(s.printed); m != nil {
		bug = "VIOLATION " + m[1]
	}
	if bug == "" || command == nil {
		s.t.Fatalf("the commands have failed without a bug that can be replayed:\n%s", s.printed)
	}
	if s.run(command[1], true); !strings.Contains(s.printed, bug) {
		s.t.Errorf("%s does not show %s:\n%s", command[1], bug, s.printed)
	}
}

// part returns the last output, or its lines from the one that begins with first to the end of that paragraph.
func (s *shell) part(first string) string {
	s.t.Helper()
	if first == "" {
		return s.printed
	}
	at := regexp.MustCompile(`(?m)^ *` + regexp.QuoteMeta(first)).FindStringIndex(s.printed)
	if at == nil {
		s.t.Fatalf("no line begins with %q:\n%s", first, s.printed)
	}
	rest, _, _ := strings.Cut(s.printed[at[0]:], "\n\n")
	return strings.TrimSuffix(rest, "\n") + "\n"
}

// write writes a file of the reader. Its name is relative to the current folder.
func (s *shell) write(name, text string) {
	s.t.Helper()
	name = filepath.Join(s.dir, name)
	if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
		s.t.Fatal(err)
	}
	if err := os.WriteFile(name, []byte(text), 0o644); err != nil {
		s.t.Fatal(err)
	}
}

// change replaces the lines of a diff that begin with a blank or "-" by those that begin with a blank or "+".
func (s *shell) change(name, diff string) {
	s.t.Helper()
	var before, after strings.Builder
	for line := range strings.Lines(diff) {
		if line[0] != '+' {
			before.WriteString(line[1:])
		}
		if line[0] != '-' {
			after.WriteString(line[1:])
		}
	}
	text := read(s.t, filepath.Join(s.dir, name))
	if n := strings.Count(text, before.String()); n != 1 {
		s.t.Fatalf("%s has %d places for the change, want 1:\n%s", name, n, diff)
	}
	s.write(name, strings.Replace(text, before.String(), after.String(), 1))
}

// progress matches the lines that commands print only on a slow machine, or with an empty module cache.
var progress = regexp.MustCompile(
	`(?m)^(\S+: .*: \d+ (of \d+ )?runs?, [\d.]+ runs/s|go: downloading |` +
		`schism: (building|this build|(cost|found|corpus|repeat|describe|look for another cause|save):) ).*\n`)

// run runs commands in the current folder, which they can change.
func (s *shell) run(script string, fails bool) {
	s.t.Helper()
	if found := download.FindString(script); found != "" && !s.downloads {
		if !strings.HasPrefix(found, "--from") {
			return
		}
		script = strings.Replace(script, found, "--from ../schism", 1)
	}
	if strings.Contains(script, gitHost) {
		s.useHost(script)
	}
	// Go would compile all of a clone again, since its folder differs. So the clone must only have the packages of the
	// command, and builds use this module. The pages that download schism do compile the committed files.
	root := "'" + moduleRoot(s.t) + "'"
	script = strings.NewReplacer("../schism", root,
		"go install ./cmd/schism", "go list -deps ./cmd/schism >/dev/null; go install -C "+root+" ./cmd/schism",
	).Replace(script)
	// A limit of real time would give other runs on a busy machine.
	script = strings.ReplaceAll(script, "schism ci .\n", "schism ci . --seeds-per-scenario 2\n")
	s.runAsWritten(script, fails)

	// The reader types all blocks into one shell, where an exported variable stays.
	for _, m := range export.FindAllStringSubmatch(script, -1) {
		s.env = append(slices.Clip(s.env), m[1])
	}
}

// export matches a line that exports one of schism's variables with a plain value.
var export = regexp.MustCompile(`(?m)^export (SCHISM_\w+=\w+)(\s|$)`)

// runAsWritten is run without its substitutions.
func (s *shell) runAsWritten(script string, fails bool) {
	s.t.Helper()
	where := filepath.Join(s.t.TempDir(), "where")
	cmd := exec.Command("sh", "-ec", "trap 'pwd >"+where+"' EXIT\n"+script)
	cmd.Dir = s.dir
	cmd.Env = slices.DeleteFunc(os.Environ(), func(v string) bool { return strings.HasPrefix(v, "SCHISM_") })
	cmd.Env = append(cmd.Env, "GOWORK=", "GOFLAGS=", "TMPDIR="+filepath.Dir(where))
	// On GitHub, ci would take other seeds, and write into the summary of the job.
	cmd.Env = append(cmd.Env, "GITHUB_SHA=", "GITHUB_ACTIONS=", "GITHUB_STEP_SUMMARY=")
	cmd.Env = append(cmd.Env, s.env...)
	out, err := cmd.CombinedOutput()
	if (err != nil) != fails {
		s.t.Fatalf("%s%v\n%s", script, err, out)
	}
	s.dir = strings.TrimSuffix(read(s.t, where), "\n")
	s.printed = strings.NewReplacer(s.dir+"/", "$PWD/", filepath.Dir(where)+"/", "$TMPDIR/", "\t", "    ").
		Replace(progress.ReplaceAllString(string(out), ""))
}

// moduleRoot returns the absolute path of this module.
func moduleRoot(t *testing.T) string {
	root, err := filepath.Abs("..")
	if err != nil {
		t.Fatal(err)
	}
	return root
}

// withGoFlags returns the variable GOFLAGS with the given flags after those of this computer, which may make builds
// faster.
func withGoFlags(t *testing.T, flags string) string {
	own, err := exec.Command("go", "env", "GOFLAGS").Output()
	if err != nil {
		t.Fatal(err)
	}
	return "GOFLAGS=" + strings.TrimSpace(string(own)) + " " + flags
}
