//go:build unix

package child

import (
	"os"
	"os/exec"
	"os/signal"
	"syscall"
	"testing"
)

// TestHangupEndsTheCommandExceptUnderNohup runs each script below a copy of this test, which is the script's $PPID.
func TestHangupEndsTheCommandExceptUnderNohup(t *testing.T) {
	const variable = "CHILD_TEST_SCRIPT"
	if script := os.Getenv(variable); script != "" {
		code, err := Run(exec.Command("sh", "-c", script))
		if err != nil {
			t.Fatal(err)
		}
		os.Exit(code)
	}

	// The copies would otherwise inherit an ignored SIGHUP, if this test itself runs under nohup.
	hangups := make(chan os.Signal, 1)
	signal.Notify(hangups, syscall.SIGHUP)
	defer signal.Stop(hangups)

	selection := "-test.run=^" + t.Name() + "$"
	for _, c := range []struct {
		starter, script string
		want            int
	}{
		{"env", "kill -HUP $PPID; exec sleep 60", 128 + int(syscall.SIGHUP)},
		{"nohup", "kill -HUP $PPID $$; exit 7", 7},
	} {
		t.Run(c.starter, func(t *testing.T) {
			cmd := exec.Command(c.starter, os.Args[0], selection)
			cmd.Env = append(os.Environ(), variable+"="+c.script)
			out, err := cmd.CombinedOutput()
			if cmd.ProcessState.ExitCode() != c.want {
				t.Errorf("got %v, want the exit code %d\n%s", err, c.want, out)
			}
		})
	}
}
