package command

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"schism/checker"
	"schism/checker/files"
)

// linearizableLogs has the numbers of the logs of etcd that are linearizable, as porcupine's tests have them.
var linearizableLogs = []int{2, 5, 7, 18, 25, 31, 38, 45, 48, 49, 51, 53, 56, 67, 75, 76, 80, 87, 92, 98, 100, 101, 102}

// expectVerdicts compares the verdicts of check with those that are wanted.
func expectVerdicts(t *testing.T, args []string, want map[string]checker.Verdict) {
	t.Helper()
	var stdout, stderr bytes.Buffer
	if code := schism.run(append([]string{"check", "--json"}, args...), &stdout, &stderr); code != int(exitViolation) {
		t.Errorf("exit code %d\n%s", code, &stderr)
	}
	decoder := json.NewDecoder(&stdout)
	judged := 0
	for ; decoder.More(); judged++ {
		var f files.Result
		if err := decoder.Decode(&f); err != nil {
			t.Fatal(err)
		}
		if f.Verdict != want[f.File].String() {
			t.Errorf("%s is %s, want %s: %s", filepath.Base(f.File), f.Verdict, want[f.File], f.Reason)
		}
	}
	if judged != len(args)-2 {
		t.Errorf("%d files were judged, want %d", judged, len(args)-2)
	}
}

// TestCheckJudgesTransactions judges a history in which two transactions miss each other's writes.
func TestCheckJudgesTransactions(t *testing.T) {
	file := filepath.Join(t.TempDir(), "skew.edn")
	history := `{:process 0, :type :invoke, :value [[:r x nil] [:append y 1]]}
{:process 1, :type :invoke, :value [[:r y nil] [:append x 2]]}
{:process 0, :type :ok, :value [[:r x []] [:append y 1]]}
{:process 1, :type :ok, :value [[:r y []] [:append x 2]]}`
	if err := os.WriteFile(file, []byte(history), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, test := range []struct {
		args []string
		code int
		want string
	}{
		{[]string{"--model", "list-append"}, 1, "invalid: not strict-serializable: G2"},
		{[]string{"--model", "list-append", "--level", "snapshot-isolation"}, 0, "2 transactions on 2 keys"},
		{[]string{"--model", "rw-register"}, 2, "want [:w KEY VALUE] or [:r KEY nil] in a transaction"},
		{[]string{"--model", "list-append", "--level", "none"}, 2, "unknown level \"none\" for the model list-append"},
		{[]string{"--model", "register", "--level", "serializable"}, 2, "want one of linearizable, osc, sequential"},
	} {
		var stdout, stderr bytes.Buffer
		code := schism.run(append([]string{"check", file}, test.args...), &stdout, &stderr)
		if code != test.code || !strings.Contains(stdout.String()+stderr.String(), test.want) {
			t.Errorf("%v: exit code %d, want %d\n%s%s", test.args, code, test.code, &stdout, &stderr)
		}
	}
}

// TestCheckKnowsWeakerLevels judges a read that is stale, and one that also goes back.
func TestCheckKnowsWeakerLevels(t *testing.T) {
	stale := `{"client":"a","call":1,"return":2,"input":"write 1"}
{"client":"a","call":3,"return":4,"input":"write 2"}
{"client":"b","call":5,"return":6,"input":"read","output":"1"}
`
	back := stale + `{"client":"b","call":7,"return":8,"input":"read"}`
	for _, test := range []struct {
		history, level string
		code           int
	}{
		{stale, "linearizable", 1}, {stale, "osc", 0}, {stale, "sequential", 0},
		{back, "osc", 1}, {back, "sequential", 1},
	} {
		file := filepath.Join(t.TempDir(), "history.jsonl")
		if err := os.WriteFile(file, []byte(test.history), 0o600); err != nil {
			t.Fatal(err)
		}
		var stdout, stderr bytes.Buffer
		page := filepath.Join(t.TempDir(), "history.html")
		args := []string{"check", file, "--model", "register", "--level", test.level, "--html", page}
		if code := schism.run(args, &stdout, &stderr); code != test.code {
			t.Errorf("%s: exit code %d, want %d\n%s%s", test.level, code, test.code, &stdout, &stderr)
		}
		if !strings.Contains(stdout.String(), " stale; writes missed") {
			t.Errorf("%s: the verdict has no staleness:\n%s", test.level, &stdout)
		}
		text, err := os.ReadFile(page)
		if err != nil || !bytes.Contains(text, []byte("write 2 -&gt; ok</text>")) {
			t.Errorf("%s: the page does not show the history: %v\n%s", test.level, err, text)
		}
	}
}

// TestCheckJudgesRuns judges the histories that run writes, and one of them with a wrong reply.
func TestCheckJudgesRuns(t *testing.T) {
	for scenario, wrong := range map[string][2]string{
		"raft/kv/split-2-3": {`"Value":"2.12"`, `"Value":"9.9"`}, "zab/zk/split-2-3": {`"Data":"2.8"`, `"Data":"9.9"`},
	} {
		file := filepath.Join(t.TempDir(), "history.jsonl")
		var stdout, stderr bytes.Buffer
		if code := schism.run([]string{"run", scenario, "--history", file}, &stdout, &stderr); code != 0 {
			t.Fatalf("exit code %d: %s", code, &stderr)
		}
		check := []string{"check", file}
		code := schism.run(check, &stdout, &stderr)
		if code != 0 || !strings.Contains(stdout.String(), "model "+filepath.Dir(scenario)) {
			t.Errorf("%s: exit code %d\n%s%s", scenario, code, &stdout, &stderr)
		}
		history, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		if !bytes.Contains(history, []byte(wrong[0])) {
			t.Fatalf("%s has no reply with %s", scenario, wrong[0])
		}
		if err := os.WriteFile(file, bytes.ReplaceAll(history, []byte(wrong[0]), []byte(wrong[1])), 0o600); err != nil {
			t.Fatal(err)
		}
		stdout.Reset()
		if code := schism.run(check, &stdout, &stderr); code != 1 || !strings.Contains(stdout.String(), "leads") {
			t.Errorf("%s with a wrong reply: exit code %d\n%s%s", scenario, code, &stdout, &stderr)
		}
	}
}

// TestCheckReadsReportsOfEtcd judges the report of a robustness test: a write, and a watch that shows it, or another
// one.
func TestCheckReadsReportsOfEtcd(t *testing.T) {
	dir := t.TempDir()
	write := func(name, text string) {
		t.Helper()
		file := filepath.Join(dir, name)
		err := os.MkdirAll(filepath.Dir(file), 0o700)
		if err = errors.Join(err, os.WriteFile(file, []byte(text), 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	write("client-2/operations.json", `{"ClientId":1,"Input":{"Type":"txn","LeaseGrant":null,"LeaseRevoke":null,
"Range":null,"Txn":{"Conditions":null,"OperationsOnSuccess":[{"Type":"put-operation","Range":{"Start":"","End":"",
"Limit":0},"Put":{"Key":"x","Value":{"Value":"1","Hash":0},"LeaseID":0},"Delete":{"Key":""}}],
"OperationsOnFailure":null},"Defragment":null},"Call":3255424892,"Output":{"Txn":{"Failure":false,
"Results":[{"KVs":null,"Count":0,"Deleted":0}]},"Range":null,"LeaseGrant":null,"LeaseRevoke":null,"Defragment":null,
"Revision":2,"PartialResponse":false,"Error":""},"Return":3256167548}`)
	for value, want := range map[string]int{"1": 0, "2": 1} {
		write("client-1/watch.json", `{"Request":{"Key":"","Revision":1,"WithPrefix":true,"WithProgressNotify":true,
"WithPrevKV":false},"Responses":[{"Events":[{"Type":"put-operation","Key":"x","Value":{"Value":"`+value+`","Hash":0},
"Revision":2,"IsCreate":true,"PrevValue":null}],"IsProgressNotify":false,"Revision":2,"Time":58403609}]}`)
		var stdout, stderr bytes.Buffer
		if code := schism.run([]string{"check", dir, "--model", "etcd"}, &stdout, &stderr); code != want {
			t.Errorf("a watch with %s: exit code %d, want %d\n%s%s", value, code, want, &stdout, &stderr)
		}
	}
}

func TestCheckFitsItsMemoryToTheMachine(t *testing.T) {
	for _, test := range []struct{ file, text, want string }{
		{"sys/fs/cgroup/memory.max", "max\n", "3072MiB"},
		{"sys/fs/cgroup/memory.max", "1073741824\n", "768MiB"},
		{"proc/meminfo", "MemTotal:  2097152 kB\n", "1536MiB"},
		{"proc/self/limits", "Max data size  unlimited\nMax address space  4294967296  unlimited\n", "1433MiB"},
	} {
		if got := checkMemory(fstest.MapFS{test.file: {Data: []byte(test.text)}}); got != test.want {
			t.Errorf("%q gives %s, want %s", test.text, got, test.want)
		}
	}
	for space, want := range map[string]string{"1536000000": "16MiB", "2560000000": "350MiB"} {
		root := fstest.MapFS{"proc/self/limits": {Data: []byte("Max address space  " + space + "  unlimited\n")},
			"proc/self/status": {Data: []byte("VmPeak:\t 1500000 kB\nVmSize:\t 1473632 kB\n")}}
		if got := checkMemory(root); got != want {
			t.Errorf("%s bytes of addresses, of which most are reserved, give %s, want %s", space, got, want)
		}
	}
}
