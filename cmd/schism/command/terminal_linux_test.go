package command

import (
	"fmt"
	"io"
	"os"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"unicode/utf8"
	"unsafe"
)

// onTerminal runs a subcommand with a pseudo-terminal of 80 columns as stdout, and returns what that shows.
func onTerminal(t *testing.T, args string) string {
	t.Helper()
	master, err := os.OpenFile("/dev/ptmx", os.O_RDWR|syscall.O_NOCTTY, 0)
	if err != nil {
		t.Skip(err)
	}
	defer master.Close()
	var unlocked, number uint32
	rowsAndColumns := [4]uint16{24, 80}
	ioctl := func(request uintptr, arg unsafe.Pointer) {
		if _, _, errno := syscall.Syscall(syscall.SYS_IOCTL, master.Fd(), request, uintptr(arg)); errno != 0 {
			t.Fatal(errno)
		}
	}
	ioctl(syscall.TIOCSPTLCK, unsafe.Pointer(&unlocked))
	ioctl(syscall.TIOCSWINSZ, unsafe.Pointer(&rowsAndColumns))
	ioctl(syscall.TIOCGPTN, unsafe.Pointer(&number))
	stdout, err := os.OpenFile(fmt.Sprint("/dev/pts/", number), os.O_WRONLY|syscall.O_NOCTTY, 0)
	if err != nil {
		t.Fatal(err)
	}
	go func() {
		defer stdout.Close()
		inProcess().execute(t.Context(), strings.Fields(args), stdout, io.Discard)
	}()
	shown, _ := io.ReadAll(master) // ends with EIO once stdout is closed
	return strings.ReplaceAll(string(shown), "\r\n", "\n")
}

// inProcess returns the command, which does its work in this process.
func inProcess() *program {
	return &program{table: schism.table, name: builtInName, start: builtInName}
}

func TestSubcommandsFitTheTerminal(t *testing.T) {
	t.Chdir(t.TempDir())
	t.Setenv("NO_COLOR", "1")
	all := []string{
		"run compare/update-delete", "run raft/kv/split-brain --history history.jsonl", "check history.jsonl",
		"hunt raft/kv/swarm --seeds 1-2 --coverage --margins", "ci raft/kv/calm --corpus= --seeds-per-scenario 1",
		"shrink raft/kv/canary --runs 5", "explain raft/kv/canary --runs 1 --prefixes 2", "explain dual-commit",
		"save raft/kv/canary -o canary.txtar", "replay canary.txtar", "diverge raft/kv/calm",
		"incidents", "incidents github-2018", "list", "help",
	}
	for _, c := range inProcess().newRoot().Commands() {
		all = append(all, "help "+c.Name())
	}
	pasted := regexp.MustCompile(`^(  |.*   |replay  |to change it |as a diagram )schism \w|^test +func `)
	for _, args := range all {
		shown := onTerminal(t, args)
		if shown == "" || strings.Contains(shown, "\x1b") {
			t.Errorf("%s shows %q", args, shown)
		}
		for line := range strings.SplitSeq(shown, "\n") {
			if utf8.RuneCountInString(line) > 80 && !pasted.MatchString(line) {
				t.Errorf("%s is too wide: %s", args, line)
			}
		}
	}
}

func TestTerminalsGetDataAndCommandsUnchanged(t *testing.T) {
	t.Setenv("NO_COLOR", "")
	t.Setenv("TERM", "xterm")
	if shown := onTerminal(t, "hunt raft/kv/canary --seeds 1"); !strings.Contains(shown, "\x1b[1;31mVIOLATION") {
		t.Errorf("no colour in %q", shown)
	}
	for _, args := range []string{"run raft/kv/canary --json", "save raft/kv/canary -o -"} {
		var piped strings.Builder
		inProcess().execute(t.Context(), strings.Fields(args), &piped, io.Discard)
		if shown := onTerminal(t, args); shown != piped.String() {
			t.Errorf("%s shows\n%s\nwant\n%s", args, shown, &piped)
		}
	}
	command := "schism run " + strings.Repeat("long/", 12) + " --seed 1"
	shown := screen{width: 60, commands: []string{"schism"}}.render("    " + command + "\nif it is, run " + command)
	if want := []string{"    " + command, "if it is, run", "    " + command}; !slices.Equal(want,
		strings.Split(shown, "\n")) {
		t.Errorf("the commands are broken:\n%s", shown)
	}
}
