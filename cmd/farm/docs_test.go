//go:build expensive && linux

package farm

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"
)

var (
	// pageBlock matches commands, or a file with its name.
	pageBlock = regexp.MustCompile("(?s)<!-- farm(?:: (\\S+))? -->\n```\\w+\n(.*?)```\n")
	// yamlScript matches a literal block of YAML, up to the next key or list item.
	yamlScript = regexp.MustCompile(`(?m) \|\n((?: {10,}.*\n)+)`)
)

func readDoc(name string) string { return string(must(os.ReadFile("../../docs/" + name))) }

// shell returns a command that runs a script, with the directory of the site in its PATH.
func (s site) shell(script string) *exec.Cmd {
	cmd := exec.Command("sh", "-c", script)
	cmd.Dir, cmd.Env = s.dir, append(os.Environ(), "GOWORK=", "PATH="+s.dir+":"+os.Getenv("PATH"))
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	return cmd
}

// run returns the output of a script, which must succeed.
func (s site) run(script string) string {
	s.Helper()
	out, err := s.shell(script).CombinedOutput()
	if err != nil {
		s.Fatalf("%s\n%v\n%s", script, err, out)
	}
	return string(out)
}

// TestPageOnManyMachines runs the commands for shards and farms, with addresses on loopback, and then the job files.
func TestPageOnManyMachines(t *testing.T) {
	t.Parallel()
	s := newSite(t, "planted")
	s.writeCertificate()
	s.run("cp cert.pem ca.pem")
	s.run(`go build -C '` + must(filepath.Abs("../..")) + `' -o "$PWD/schism" ./cmd/schism`)
	pages := string(must(os.ReadFile("README.md")))
	if !strings.Contains(pages, "schism merge") {
		t.Fatal("the page has no section on shards")
	}
	page := strings.NewReplacer("../schism", "'"+must(filepath.Abs("../.."))+"'", "127.0.0.1:4222", freeAddress(),
		"hunt.example.com:4222", freeAddress(), "nats.example.com", s.serverWithAccounts(),
	).Replace(pages)
	blocks := pageBlock.FindAllStringSubmatch(page, -1)
	if 2*len(blocks) != strings.Count(page, "```") {
		t.Error("the page has a block that this test does not run")
	}
	for _, b := range blocks {
		if b[1] == "" {
			s.runBlock(b[2])
			continue
		}
		must(0, os.MkdirAll(filepath.Dir(s.path(b[1])), 0o777))
		s.write(b[1], b[2])
	}
	s.runReadyFiles()
}

// runBlock runs commands. It repeats status until that shows a worker and a report, and ends the background jobs.
func (s site) runBlock(commands string) {
	working := regexp.MustCompile(`(?s)\nworker .*\nreport on `)
	for line := range strings.Lines(commands) {
		if strings.HasPrefix(line, "./schism-farm") && !strings.Contains(line, "127.0.0.1:") {
			s.Fatalf("the test has no address for %s", line)
		}
		switch job, background := strings.CutSuffix(line, " &\n"); {
		case background:
			cmd := s.shell("GOMAXPROCS=1 exec " + job)
			must(0, cmd.Start())
			defer func() {
				_ = cmd.Process.Signal(syscall.SIGTERM)
				if err := cmd.Wait(); cmd.ProcessState.ExitCode() != 130 {
					s.Errorf("%s: %v", job, err)
				}
			}()
		case strings.Contains(line, " status "):
			var out []byte
			for start := time.Now(); !working.Match(out); out, _ = s.shell(line).CombinedOutput() {
				if time.Sleep(time.Second); time.Since(start) > patience {
					s.Fatalf("%s%s", line, out)
				}
			}
		default:
			s.run(line)
		}
	}
}

// fakeSbatch runs a job at once, and an array with the variables that the manual of sbatch lists.
const fakeSbatch = `#!/bin/sh
script=$(cat)
case "$*" in
*--array=1-4*)
	export SLURM_ARRAY_JOB_ID=36 SLURM_ARRAY_TASK_MIN=1 SLURM_ARRAY_TASK_MAX=4 SLURM_ARRAY_TASK_STEP=1
	export SLURM_ARRAY_TASK_COUNT=4 SLURM_CPUS_PER_TASK=1
	for i in 1 2 3 4; do SLURM_ARRAY_TASK_ID=$i sh -c "$script"; done
	echo '36;cluster' ;;
*'--dependency=afterany:36 '*) sh -c "$script" ;;
esac
`

// runReadyFiles runs the scripts in docs/shards as their systems would, with 10 seeds of one scenario.
func (s site) runReadyFiles() {
	fewer := strings.NewReplacer("hunt all", "hunt raft/kv/calm", "1-10000", "1-10", "}0000", "}0", "}9999", "}9")
	read := func(name string) string { return fewer.Replace(readDoc("shards/" + name)) }
	script := func(name string, i int) string { return yamlScript.FindAllStringSubmatch(read(name), -1)[i][1] }
	count := regexp.MustCompile(`SCHISM_SHARDS, value: "(\d+)"`).FindStringSubmatch(read("kubernetes-hunt.yaml"))[1]
	var kubernetes, github string
	for i := range 4 {
		kubernetes += fmt.Sprintf("export SCHISM_SHARDS=%s JOB_COMPLETION_INDEX=%d\n%s", count, i,
			script("kubernetes-hunt.yaml", 0))
		github += strings.NewReplacer("${{ matrix.shard }}", fmt.Sprint(i+1), "${{ strategy.job-total }}", "4",
			"${{ github.run_number }}", "7").Replace(script("github.yml", 0))
	}
	s.write("sbatch", fakeSbatch)
	for _, all := range []string{
		kubernetes + script("kubernetes-merge.yaml", 0), github + script("github.yml", 1), read("slurm.sh"),
	} {
		if out := s.run("rm shard-*\n" + all); !strings.Contains(out, "\nno violation in 10 runs: valid\n") {
			s.Errorf("%s\nprints\n%s", all, out)
		}
	}
}
