//go:build expensive && linux

package programs_test

import (
	"bufio"
	"fmt"
	"maps"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"schism/scenarios"
	"schism/scenarios/programs"
	"schism/sim"
)

// probe returns the probe with the given arguments.
func probe(args string) programs.Program {
	return programs.Program{Package: "./testdata/probe", Args: strings.Fields(args)}
}

// pair returns two servers that answer no client, so there are no replies to learn.
func pair(p programs.Program) programs.Cluster {
	return programs.Cluster{Server: p, Clients: kv("").Clients, Sizes: []int{2},
		Settings: map[string][]string{"yield": {"3"}, "lag": {"1ms"}, "split": {"4"}, "disk.lost-append": {"short"},
			"client.replies": {"strict"}}}
}

// play runs a cluster for 140 s, with faults that are separated by semicolons.
func play(t *testing.T, c programs.Cluster, faults string) *scenarios.Report {
	t.Helper()
	y := c.System(t)
	y.SafetyOnly = true
	y.TimeScale = 1
	return scenarios.Hosting(scenarios.Scenario{
		Name: "probe", Servers: 2, Clients: 1, Whole: true, HealAt: 140 * time.Second,
		Plan:    scenarios.Scripted(strings.ReplaceAll(faults, ";", "\n")),
		Network: sim.Link{Min: time.Millisecond, Max: 5 * time.Millisecond},
	}, y).Run(1, scenarios.Options{Attachments: true})
}

func TestProbesRepeatUnderTheCollector(t *testing.T) {
	for _, args := range []string{"goroutines", "maps", "timers", "collector", "polling", "bulk", "statistics",
		"poll-lock", "mapped-memory",
		"tls {tls-ca} {tls-cert} {tls-key}"} {
		t.Run(strings.Fields(args)[0], func(t *testing.T) {
			skipByDay(t, "poll-lock")
			run := func() string {
				r := play(t, pair(probe(args)), "")
				return fmt.Sprint(r.Attachments["n1.log"], r.Digest)
			}
			calm := run()
			contains(t, calm, "done")
			t.Setenv("GOGC", "10")
			t.Setenv("GOMAXPROCS", "4")
			if stressed := run(); stressed != calm {
				t.Errorf("got\n%s\nthen\n%s", calm, stressed)
			}
		})
	}
}

// The kernel hashes pointers for a stall, and drops their objects at the recovery.
func TestMapsRepeatAfterStalls(t *testing.T) {
	const stall = "stall goroutine n1 at nowhere.go:1 for 1s"
	log := func(gogc string) string {
		t.Setenv("GOGC", gogc)
		r := play(t, pair(probe("late-keys")), "1s "+stall+";2s "+stall+";3s recover")
		return fmt.Sprint(r.Attachments["n1.log"])
	}
	without := log("off")
	contains(t, without, `order -?\d+`)
	if with := log("10"); with != without {
		t.Errorf("without the collector:\n%s\nwith it:\n%s", without, with)
	}
}

func TestRequestedSettings(t *testing.T) {
	log := func(settings map[string][]string) string {
		c := pair(probe("overtaking"))
		maps.Copy(c.Settings, settings)
		return fmt.Sprint(play(t, c, "").Attachments["n1.log"])
	}
	contains(t, log(nil), `2027-01-15 08:00:00`, `overtaken: false false`)
	settings := map[string][]string{"go.points": {"fine"}, "clock.date": {"2030-06-30"}, "clock.time": {"23:59:50"}}
	contains(t, log(settings), `2030-06-30 23:59:50`, `overtaken: true true`)
}

func TestProgramsObserve(t *testing.T) {
	const outage = "2s crash n1 losing 100%;"
	for _, tt := range []struct{ name, args, faults, log string }{
		{"open port", "dial n2:8080 localhost:8080", "", `(?s)n2:8080 <nil>.*localhost:8080 <nil>`},
		{"closed port", "dial n2:1", "", `connection refused`},
		{"crashed peer", "dial n2:8080", "1ms crash n2", `connection refused`},
		{"peer without power", "dial n2:8080", "1ms crash n2 losing 100%", `127\.5.*connection timed out`},
		{"peer that returns", "dial n2:8080", "1ms crash n2 losing 100%;4s restart n2", `\n4\.5.*<nil>`},
		{"healed partition", "dial n2:8080", "1ms isolate n2;4s heal", `\n4\.0.*<nil>`},
		{"unknown name", "dial n9:1", "", `no such host`},
		{"EOF after a crash", "read", "2s crash n2", `\n2\.0.* 0 <nil>`},
		{"reset by a fault", "read", "2s reset channels n1 -> n2", `connection reset by peer`},
		{"reset by keep-alive", "read", "2s crash n2 losing 100%;3s restart n2", `\n15\.5.*connection reset by peer`},
		{"reset by linger", "abort", "", `connection reset by peer`},
		{"back-pressure", "deadline", "", `262144 write .* i/o timeout`},
		{"half-close", "bulk", "", `3145728 <nil>`},
		{"UDP", "udp", "", `ping from 127.0.1.2:7000`},
		{"Unix socket", "unix", "", `hello`},
		{"TLS", "tls {tls-ca} {tls-cert} {tls-key}", "", `HTTP/2.0 CN=n1`},

		{"package os", "library", "", `___\.0\.0\.1 <nil> \[\] /etc`},
		{"no address is mapped twice", "remap", "", `20 addresses`},
		{"mapped file", "mapped-file", "", `storewrite storewrite Ptorewrite true true "sto\\x00" x permission denied`},
		{"mapped memory", "mapped-memory", "", `1 0 0 1 1 0 true file exists\n.* address 200000000000`},
		{"clock", "clock", "", `true true true true`},
		{"intrinsics", "intrinsics", "", ` 1 0 true`},
		{"GOMAXPROCS", "processors", "", ` 2 1 2`},
		{"descriptors of the runtime", "descriptors", "", `<nil> <nil> <nil>`},
		{"socket statistics", "socket-statistics", "", `\{0 0\} 10`},
		{"long computation", "compute", "", `\n0\.1\d+s +done`},
		{"process crash", "disk", "2s crash n1;3s restart n1", `unsynced="data"`},
		{"power loss", "disk", outage + "3s restart n1", `unsynced="" <nil>\n.* synced="data"`},
		{"write error", "disk", "1ms disk n1 write-error 100%", `open synced: input/output error`},
		{"sync error", "disk", "1ms disk n1 sync-error 100%", `sync synced: input/output error`},
		{"full disk", "disk", "1ms disk n1 capacity 1", `write synced: no space left on device`},
		{"lost file", "disk", outage + "3s lose n1 file syn*;4s restart n1", `\n4.* open synced: no such file`},
		{"wipe", "disk", outage + "3s wipe n1;4s restart n1", `\n4.* open synced: no such file`},
		{"cut file", "disk", outage + "3s lose n1 file synced bytes 1;4s restart n1", ` synced="dat" `},
		{"bad sector", "disk", outage + "3s break n1 sectors 1;4s restart n1", `read synced: input/output error`},
		{"backup", "disk", "2s crash n1;3s restart n1;5s crash n1;6s restore n1 disk as of 2s;7s restart n1",
			`\n7.* synced="data" `},

		{"SIGTERM", "graceful 1s", "2s provoke n1 sigterm", `got terminated\n3.*exit status 0\n3\.5.*starts`},
		{"SIGTERM without handler", "none", "2s provoke n1 sigterm", `signal: terminated\n2\.5.*starts`},
	} {
		t.Run(tt.name, func(t *testing.T) {
			r := play(t, pair(probe(tt.args)), tt.faults)
			contains(t, r.Attachments["n1.log"], tt.log)
			if r.Violation != nil {
				t.Error(r.Violation)
			}
		})
	}
}

// The sync of the first process fails. The second starts with the same page cache, and the third without.
func TestDataOfAFailedSyncLastsUntilThePowerFails(t *testing.T) {
	const faults = "1ms disk n1 sync-error 100%;1500ms recover;2s crash n1;3s restart n1;3500ms crash n1 losing 100%;" +
		"4s restart n1"
	for value, log := range map[string]string{
		"cached":  `(?s)\n3\.0\S+ +synced="data".*\n4\.0\S+ +(synced=""|unsynced="" open)`,
		"dropped": `\n3\.0\S+ +synced=""`,
	} {
		c := pair(probe("disk"))
		c.Settings["disk.failed-sync"] = []string{value}
		contains(t, play(t, c, faults).Attachments["n1.log"], log)
	}
}

func TestConfigurationReachesEachProgram(t *testing.T) {
	p := probe("configuration {peers:{ip}:1} {mode}")
	p.Env = []string{"ID={number}"}
	p.Files = map[string]string{"conf/a.json": `{"name":"{name}"}`}
	c := pair(p)
	c.Nodes = map[string]programs.Program{"n2": kv("").Server}
	c.Settings["mode"] = []string{"fast"}
	r := play(t, c, "")
	contains(t, r.Attachments["n1.log"], "by println",
		regexp.QuoteMeta(`["probe" "configuration" "127.0.1.2:1" "fast"] `+
			`["ID=1" "HOME=/" "HOSTNAME=n1" "USER=root" "TZ=UTC"] {"name":"n1"}`))
	contains(t, r.Attachments["n2.log"], "found map")
	contains(t, r.Scenario.System.Build, `^go1\S+ linux/\w+ probe@\w{12} kv@\w{12}$`)
}

func TestHTTPClientFollowsRedirects(t *testing.T) {
	c := pair(probe("redirect"))
	c.Clients = programs.HTTP{Port: 80, Get: "GET /{key}", Put: `POST / {"{key}": "{value}"}`,
		Value: func(body []byte) (string, error) { return strings.ToUpper(string(body)), nil }}
	r := play(t, c, "")
	contains(t, r.Attachments["n1.log"], `POST application/json {"x": "1\.\d+"}`)
	for _, op := range r.History {
		contains(t, fmt.Sprint(op.Input, op.Output), `^(put .* ok|get . FIRST SECOND)$`)
	}
}

func TestFailuresAreViolations(t *testing.T) {
	for _, tt := range []struct{ args, id, detail string }{
		{"panic", "panic:main.index", `index out of range.*\n +at main.index \(\S+/failing.go:\d+\)`},
		{"nil", "panic:main.dereference", `nil pointer`},
		{"exit", "exit:main.giveUp",
			`(?s)exit status 1 after the log line: no configuration.*log: no configuration.*at log.Fatal`},
		{"unlock", "fatal:main.unlock", `unlock of unlocked mutex`},
		{"recursion", "fatal:main.recurse", `stack overflow`},
		{"spin", "hang:cpu", `(?s)Limits.Step.*at main.spin`},
		{"busy", "hang:busy", `at main.busy`},
		{"stuck", "hang:busy", `at main.stuck`},
		{"memory", "limit:memory", `Limits.Memory`},
		{"flood", "limit:log", `(?s)Limits.Log.*at fmt.Println`},
		{"inotify", "unsupported:inotify_init1", `AllowUnsupported`},
		{"exec", "unsupported:execve", `at exec.\(\*Cmd\).Run`},
		{"mmap", "unsupported:mmap", `PROT_EXEC`},
		{"beyond-the-end", "fatal:main.overrun", `SIGBUS`},
		{"handler-bug", "panic:main.dereference", `nil pointer.*AllowHandlerPanics`},
		{"assembly", "unsupported:assembly", `RawSyscallNoError`},
	} {
		t.Run(tt.args, func(t *testing.T) {
			p := probe(tt.args)
			p.Limits = programs.Limits{Memory: 64 << 20, Log: 1 << 20, Step: time.Minute}
			if tt.id == "hang:cpu" { // on a slow machine, the others would reach this limit before their own
				p.Limits.Step = time.Second
			}
			c := pair(p)
			c.Nodes = map[string]programs.Program{"n2": probe("none")}
			r := play(t, c, "")
			contains(t, r.Violation, tt.detail)
			if r.ID() != tt.id {
				t.Errorf("got %s, want %s", r.ID(), tt.id)
			}
			if tt.id == "limit:log" { // the limit is reached inside fmt.Println
				contains(t, r.Violation.Place, `^failing\.go:\d+$`)
			}
		})
	}
}

func TestHeadlineNamesTheCallerOfALogger(t *testing.T) {
	r := play(t, pair(probe("hook")), "")
	contains(t, r.Headline(nil), `main.giveUpThroughHook.* at failing.go:\d+`)
	if r.ID() != "exit:main.exitHook" {
		t.Errorf("the ID has changed to %s", r.ID())
	}
}

// A loop that polls must see a change within 10 ms, and take far fewer steps than one for each millisecond.
func TestPollingIsCheapAndNamed(t *testing.T) {
	all := []string{"uniform", "newest", "pct"}
	for kind, policies := range map[string][]string{"atomic": all, "lock": all, "value": {"uniform"}, "yield": {"pct"},
		"channel": {"newest"}, "file": {"uniform"}, "clock": {"pct"}, "nap": {"newest"}, "context": {"pct"}} {
		for _, policy := range policies {
			t.Run(kind+"/"+policy, func(t *testing.T) {
				c := pair(probe("poll-" + kind))
				c.Nodes = map[string]programs.Program{"n2": probe("none")}
				c.Settings["go.scheduler"] = []string{policy}
				c.Settings["lag"] = []string{"0s"}
				r := play(t, c, "")
				contains(t, r.Attachments["n1.log"], `\n3\.00\d+s +done`)
				if kind == "nap" { // it pauses, but for less than Linux can
					contains(t, r.Events < 5000, "true")
					return
				}
				contains(t, r.Notices, `polls without a pause at scheduling.go`)
				if r.Events > 2500 {
					t.Errorf("%d events", r.Events)
				}
			})
		}
	}
}

func TestHandlersMayAbort(t *testing.T) {
	for args, notices := range map[string]int{"handler-abort": 0, "handler-error": 1, "handler-bug": 1} {
		p := probe(args)
		p.AllowHandlerPanics = args == "handler-bug"
		if r := play(t, pair(p), ""); r.Violation != nil || len(r.Notices) != notices {
			t.Errorf("%s: violation %v, notices %q", args, r.Violation, r.Notices)
		}
	}
}

func TestFailuresCanBeAllowed(t *testing.T) {
	for args, log := range map[string]string{"inotify": "function not implemented", "exit": `status 1\n0\.5.*starts`} {
		p := probe(args)
		p.AllowUnsupported = true
		p.MayExit = true
		r := play(t, pair(p), "1200ms crash all")
		contains(t, r.Attachments["n1.log"], log)
		if r.Violation != nil {
			t.Error(r.Violation)
		}
	}
}

func TestServerMayExitOnlyAfterItsLine(t *testing.T) {
	for line, allowed := range map[string]bool{"no configuration": true, "removed": false} {
		p := probe("exit")
		p.Log.Exits = line
		if r := play(t, pair(p), "1200ms crash all"); (r.Violation == nil) != allowed {
			t.Errorf("with Log.Exits %q: %v", line, r.Violation)
		}
	}
}

func TestServerMayPanicAfterADiskFault(t *testing.T) {
	faults := "1ms disk n1 sync-error 100%;1500ms recover"
	p := probe("late-exit")
	log := play(t, pair(p), faults).Attachments["n1.log"].String()
	if strings.Count(log, "--- starts") != 2 || strings.Count(log, "--- ends") != 1 {
		t.Error(log)
	}
}

func TestWrongPortIsExplained(t *testing.T) {
	c := kv("")
	c.Clients = programs.HTTP{Port: 9000, Get: "GET /{key}", Put: "PUT /{key} {value}"}
	r, story, err := scenarios.DrawCase(usual(t, c, "calm"), 1, sim.NewSeeded(1)).Explain()
	if err != nil {
		t.Fatal(err)
	}
	contains(t, r.ID()+story.String(), "^liveness-answer", "connection to n1:9000 refused")
}

func TestStacksShowADeadlock(t *testing.T) {
	contains(t, play(t, pair(probe("deadlock")), "").Attachments["n1.stacks"], `(?s)sync.Mutex.Lock.*main.deadlock`)
}

func TestRealFilesAndSocketsAreOutOfReach(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	contains(t, play(t, pair(probe("dial "+l.Addr().String())), "").Attachments["n1.log"], "connection refused")

	dir := t.TempDir()
	p := probe("create " + dir + "/file")
	p.Files = map[string]string{dir + "/": ""}
	contains(t, play(t, pair(p), "").Attachments["n1.log"], "<nil>")
	if files, _ := os.ReadDir(dir); len(files) > 0 {
		t.Errorf("the program has created %v", files)
	}
}

// The program spins, so it does not notice that its pipes are closed.
func TestNoChildOutlivesAKilledTest(t *testing.T) {
	if os.Getenv("SCHISM_TEST_VICTIM") != "" {
		p := probe("spin")
		p.Limits.Step = time.Hour
		play(t, pair(p), "")
	}
	victim := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
	victim.Env = append(os.Environ(), "SCHISM_TEST_VICTIM=1", "SCHISM_LOG=1")
	log, _ := victim.StderrPipe()
	if err := victim.Start(); err != nil {
		t.Fatal(err)
	}
	for lines := bufio.NewScanner(log); !strings.Contains(lines.Text(), "starts"); {
		if !lines.Scan() {
			t.Fatal("the victim has started no program")
		}
	}
	// In /proc/PID/stat: the name, the state, the parent, nine more fields, and at least ten ticks of CPU time.
	spinning := regexp.MustCompile(fmt.Sprintf(`\(probe-.*\) \w %d (\S+ ){9}\d\d`, victim.Process.Pid))
	child := ""
	for ; child == ""; time.Sleep(20 * time.Millisecond) {
		files, _ := filepath.Glob("/proc/[0-9]*/stat")
		for _, file := range files {
			if stat, _ := os.ReadFile(file); spinning.Match(stat) {
				child = file
			}
		}
	}
	_ = victim.Process.Kill()
	_ = victim.Wait()
	for range 6000 {
		if stat, err := os.ReadFile(child); err != nil || strings.Contains(string(stat), ") Z ") {
			return
		}
		time.Sleep(10 * time.Millisecond)
	}
	t.Errorf("%s is still there", child)
}

func TestOneProcessReplaysAlone(t *testing.T) {
	r := usual(t, raft(""), "isolate-leader").Run(1, scenarios.Options{Attachments: true})
	header, log, _ := strings.Cut(r.Attachments["n2.log"].String(), "\n")
	command := regexp.MustCompile(`alone: (.*) (\S+\.steps) `).FindStringSubmatch(header)
	steps := r.Attachments[command[2]].String()
	file := filepath.Join(t.TempDir(), "steps")
	writeFile(t, file, steps)
	got, err := exec.Command(command[1], file).Output()
	want := regexp.MustCompile(`(?m)^\S+ +`).ReplaceAllString(log, "")
	if err != nil || string(got) != want || want == "" {
		t.Errorf("%v; got\n%s\nwant\n%s", err, got, want)
	}
	for content, want := range map[string]string{
		strings.Replace(steps, "n1,n3", "n3,n3", 1): "differs from the recording", "text": "not a complete recording",
	} {
		writeFile(t, file, content)
		got, _ = exec.Command(command[1], file).CombinedOutput()
		contains(t, string(got), want)
	}
}

func TestBuildErrorsNameTheCause(t *testing.T) {
	for source, want := range map[string]string{
		"package main\nimport \"C\"\nfunc main() {}":             "cgo cannot be simulated, and is used by mine",
		"package main\nimport \"os\"\nfunc main() { os.Quit() }": "main.go:3.*undefined: os.Quit",
		"package main\nfunc main() {}":                           "does not depend on the package os",
		"package library":                                        "want a main package",
	} {
		dir := t.TempDir()
		writeFile(t, dir+"/go.mod", "module mine\ngo 1.27\n")
		writeFile(t, dir+"/main.go", source)
		_, err := pair(programs.Program{Package: ".", Dir: dir}).Build()
		contains(t, err, want)
	}
}
