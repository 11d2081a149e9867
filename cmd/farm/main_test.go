//go:build unix

package farm

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"math/rand/v2"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"

	"schism/cmd/farm/internal/ledger"
	"schism/cmd/farm/internal/queue"
	"schism/scenarios"
	"schism/scenarios/tool"
)

// tableVariable makes the test binary act as the command, with the table of that name.
const tableVariable = "FARM_TEST_TABLE"

// patience bounds waits that only a defect can exhaust.
const patience = 10 * time.Minute

func TestMain(m *testing.M) {
	table := os.Getenv(tableVariable)
	if table == "" {
		os.Exit(runWithOwnTokens(m))
	}
	if os.Args[1] != childCommand {
		go func() { // ends the process if the test dies without its cleanup
			_, _ = os.Stdin.Read(make([]byte, 1))
			os.Exit(2)
		}()
	}
	if os.Args[1] == "nats-server" {
		s := must(server.NewServer(must(server.ProcessConfigFile(os.Args[2]))))
		s.ConfigureLogger()
		s.Start()
		select {}
	}
	Main(tables[table]()...)
}

// runWithOwnTokens runs the tests with a folder for their tokens, which keeps those out of the user's home.
func runWithOwnTokens(m *testing.M) int {
	dir := must(os.MkdirTemp("", "farm-tokens-"))
	defer os.RemoveAll(dir)
	must(0, os.Setenv("XDG_STATE_HOME", dir))
	return m.Run()
}

func must[T any](v T, err error) T {
	if err != nil {
		log.Panic(err)
	}
	return v
}

// site is a directory in which a test runs processes with one table.
type site struct {
	testing.TB
	dir, table string
}

func newSite(t testing.TB, table string) site { return site{t, t.TempDir(), table} }

func (s site) path(name string) string { return filepath.Join(s.dir, name) }

func (s site) write(name, text string) {
	if err := os.WriteFile(s.path(name), []byte(text), 0o700); err != nil {
		s.Fatal(err)
	}
}

// process is a running command. Its output may be read once done is closed.
type process struct {
	site
	cmd            *exec.Cmd
	args           string
	stdout, stderr bytes.Buffer
	done           chan struct{}
}

// start starts the command, which is killed at the end of the test.
func (s site) start(args ...string) *process {
	p := &process{site: s, args: strings.Join(args, " "), done: make(chan struct{})}
	p.cmd = exec.Command(must(os.Executable()), strings.Fields(p.args)...)
	p.cmd.Dir, p.cmd.Stdout, p.cmd.Stderr = s.dir, &p.stdout, &p.stderr
	p.cmd.Env = append(os.Environ(), tableVariable+"="+s.table, "FARM_TEST_SOURCE="+must(os.Getwd()),
		"TMPDIR="+s.dir)
	must(p.cmd.StdinPipe())
	if err := p.cmd.Start(); err != nil {
		s.Fatal(err)
	}
	go func() {
		_ = p.cmd.Wait()
		close(p.done)
	}()
	s.Cleanup(func() {
		if p.kill(); s.Failed() {
			s.Logf("%s: %v\n%s", p.args, p.cmd.ProcessState, &p.stderr)
		}
	})
	return p
}

// kill sends SIGKILL, and waits for the process to end.
func (p *process) kill() {
	_ = p.cmd.Process.Kill()
	<-p.done
}

// exits waits for the process, and checks its exit code and parts of its output.
func (p *process) exits(code int, parts ...string) *process {
	p.Helper()
	defer time.AfterFunc(patience, p.kill).Stop()
	<-p.done
	output := p.stdout.String() + p.stderr.String()
	if got := p.cmd.ProcessState.ExitCode(); got != code {
		p.Fatalf("%s: exit code %d, want %d\n%.2000s", p.args, got, code, output)
	}
	for _, part := range parts {
		if !strings.Contains(output, part) {
			p.Errorf("%s: want %q in\n%.2000s", p.args, part, output)
		}
	}
	return p
}

// huntResult holds the fields of hunt --json that do not depend on real time.
type huntResult struct {
	Runs, Violations, Known, Unknown int
	Mutants                          int `json:"mutants_found"`
	Events                           uint64
	Verdict                          string
	Interrupted                      bool
	Operations                       scenarios.Operations
	Findings                         []tool.Finding
	Best                             []tool.FindingGroup
}

// farmResult is the output of serve --json.
type farmResult struct {
	Hunt  huntResult
	Cases []storedCase
}

func parse[T any](p *process) (v T) {
	p.Helper()
	if err := json.Unmarshal(p.stdout.Bytes(), &v); err != nil {
		p.Fatal(err)
	}
	return v
}

// equalsHunt checks that serve --json ends with the result of the same hunt in one process, and with a case that
// replays for each violation of each scenario.
func (p *process) equalsHunt(hunt string) farmResult {
	p.Helper()
	got := parse[farmResult](p.exits(1))
	want := parse[huntResult](p.start("hunt --keep-going --json", hunt).exits(1))
	if diff := cmp.Diff(want, got.Hunt); diff != "" {
		p.Errorf("(-hunt +serve):\n%s", diff)
	}
	wanted, cases := make(map[string]int), make(map[string]int)
	for _, f := range want.Findings {
		if !f.Known && !f.Expected && !f.Unknown() {
			wanted[f.Scenario+" "+f.ID] = 1
		}
	}
	for _, c := range got.Cases {
		cases[c.Finding.Scenario+" "+c.Finding.ID]++
		p.start("replay", filepath.Join(c.Dir, "case.txtar")).exits(1, c.Finding.ID)
	}
	if diff := cmp.Diff(wanted, cases); diff != "" {
		p.Errorf("cases (-want +got):\n%s", diff)
	}
	return got
}

var (
	firstPort  = 10000 + rand.IntN(20000)
	portsTaken atomic.Int32
)

// freeAddress returns an unused address on loopback. Its port is below the ephemeral ones, so that no connection takes
// it while its server is down.
func freeAddress() string {
	for {
		address := fmt.Sprint("127.0.0.1:", firstPort+int(portsTaken.Add(1)))
		if l, err := net.Listen("tcp", address); err == nil {
			l.Close()
			return address
		}
	}
}

// connect connects the test itself to the hunt.
func (s site) connect(url string) *queue.Conn {
	conn := must(queue.Connect(s.Context(), queue.Config{URL: url, Name: "hunt", Patience: patience,
		Options: []nats.Option{withOwnToken(url)}, Log: log.New(io.Discard, "", 0)}))
	s.Cleanup(conn.Close)
	return conn
}

// await returns the first ledger that meets the condition. The process must not end before.
func (p *process) await(conn *queue.Conn, condition func(*ledger.Ledger) bool) *ledger.Ledger {
	p.Helper()
	defer time.AfterFunc(patience, p.kill).Stop()
	for {
		if l := must(conn.Load(p.Context())); l != nil && condition(l) {
			return l
		}
		select {
		case <-p.done:
			p.Fatalf("%s has ended", p.args)
		case <-time.After(30 * time.Millisecond):
		}
	}
}

func hasRuns(l *ledger.Ledger) bool  { done, _ := l.Progress(); return done > 0 }
func hasTasks(l *ledger.Ledger) bool { return len(l.Open) > 0 }
