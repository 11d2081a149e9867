package files

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"strings"
	"testing"
)

// optionsOf returns the options for flags of the command.
func optionsOf(t testing.TB, flags string) (o Options) {
	set := flag.NewFlagSet("check", flag.ContinueOnError)
	set.StringVar(&o.Model, "model", "", "")
	set.StringVar(&o.Level, "level", "", "")
	set.StringVar(&o.Initial, "init", "", "")
	set.StringVar(&o.Fields, "fields", "", "")
	set.IntVar(&o.Steps, "steps", 0, "")
	if err := set.Parse(strings.Fields(flags)); err != nil {
		t.Fatal(err)
	}
	return o
}

// outputOf returns the verdict, or "error", and the text for people.
func outputOf(f *Result, err error) (verdict, text string) {
	if err != nil {
		return "error", err.Error()
	}
	return f.Verdict, f.String()
}

func TestFilesHaveTheirExitCodes(t *testing.T) {
	table, err := os.ReadFile("testdata/histories/expected.tsv")
	if err != nil {
		t.Fatal(err)
	}
	verdicts := map[string]string{"0": "valid", "1": "invalid", "2": "error", "3": "unknown"}
	for _, line := range strings.Split(strings.TrimSpace(string(table)), "\n")[1:] {
		cells := strings.Split(line, "\t")
		got, text := outputOf(Judge(os.DirFS("testdata/histories"), cells[0], optionsOf(t, cells[1])))
		if got != verdicts[cells[2]] {
			t.Errorf("%s is %s, want %s: %s\n%s", cells[0], got, verdicts[cells[2]], cells[3], text)
		}
	}
}

// form is a small history with its options, its verdict and a part of its output.
type form struct {
	Options
	history, verdict, output string
}

func forms(t testing.TB) (all []form) {
	for _, name := range []string{"conditions", "forms", "layouts", "public", "workloads"} {
		archive, err := os.ReadFile("testdata/" + name + ".txtar")
		if err != nil {
			t.Fatal(err)
		}
		for _, file := range strings.Split(string(archive), "\n-- ")[1:] {
			name, history, _ := strings.Cut(file, " --\n")
			parts := strings.Split(name, " | ")
			all = append(all, form{optionsOf(t, parts[0]), history, parts[1], parts[2]})
		}
	}
	return all
}

func TestFormsAreReadOrRefused(t *testing.T) {
	for _, f := range forms(t) {
		got, text := outputOf(JudgeReader(strings.NewReader(f.history), "h", f.Options))
		if got != f.verdict || !strings.Contains(text, f.output) {
			t.Errorf("%s\nis %s, want %s with %q: %s", f.history, got, f.verdict, f.output, text)
		}
	}
}

// hardQueue returns a history in which only a long search finds that the last element overtakes the others.
func hardQueue() string {
	var b strings.Builder
	for i := range 40 {
		fmt.Fprintf(&b, `{"client":%d,"call":1,"return":2,"input":"enqueue %d"}`+"\n", i, i/2)
	}
	return b.String() + `{"client":0,"call":3,"return":4,"input":"enqueue x"}
{"client":0,"call":5,"return":6,"input":"dequeue","output":"x"}`
}

func TestStopEndsASearch(t *testing.T) {
	for _, level := range []string{"linearizable", "osc"} {
		polls := 0
		phases := map[string]bool{}
		o := Options{Model: "queue", Level: level, Progress: func(phase string, _ int,
			_ string) {
			phases[phase] = true
		}}
		o.Stop = func() error {
			polls++
			if polls > 12_000 {
				return errors.New("enough")
			}
			return nil
		}
		f, err := JudgeReader(strings.NewReader(hardQueue()), "h", o)
		if err != nil || f.Verdict != "unknown" || f.Reason != "stopped: enough" || f.Steps > 50_000 ||
			len(phases) != 3 {
			t.Errorf("%s: got %#v, %v after the phases %v", level, f, err, phases)
		}
	}
}

func TestAdviceNamesFlags(t *testing.T) {
	_, text := outputOf(JudgeReader(strings.NewReader(hardQueue()), "h", Options{Model: "queue", Steps: 100}))
	if !strings.Contains(text, "raise --steps, or test with fewer clients at once, or with unique values\n") {
		t.Error(text)
	}
}

func TestLongPreamblesAndValues(t *testing.T) {
	log := "INFO [main] jepsen.core: Running test:\n{:name 1\n" + strings.Repeat(" {:type :invoke, :f :read}\n", 3000) +
		"0\t:invoke\t:read\tnil\n0\t:ok\t:read\t" + strings.Repeat("7", 100_000)
	if got, text := outputOf(JudgeReader(strings.NewReader(log), "h", Options{Model: "register"})); got != "invalid" ||
		len(text) > 1000 {
		t.Errorf("got %s in %d bytes: %.300s", got, len(text), text)
	}
}

// FuzzJudge checks that every file gives an error or a verdict, with each model and level.
func FuzzJudge(f *testing.F) {
	var all []Options
	for _, m := range Models() {
		for _, level := range append(m.Levels, "") {
			all = append(all, Options{Model: m.Name, Level: level, Steps: 1000, Picture: true})
		}
	}
	for _, o := range forms(f) {
		for i := range all {
			if all[i].Model == o.Model && all[i].Level == o.Level {
				f.Add(o.history, uint8(i), o.Initial)
			}
		}
	}
	f.Fuzz(func(t *testing.T, file string, choice uint8, initial string) {
		o := all[int(choice)%len(all)]
		o.Initial = initial
		result, err := JudgeReader(strings.NewReader(file), "h", o)
		if err != nil {
			return
		}
		text := result.String()
		if result.Reason == "" || strings.HasPrefix(result.Reason, "the checks disagree") ||
			result.Verdict == "valid" && result.Counts.OK == 0 {
			t.Error(text)
		}
	})
}

func ExampleJudge() {
	result, err := Judge(os.DirFS("testdata/histories"), "f-counter.edn", Options{Model: "counter"})
	if err != nil {
		panic(err)
	}
	fmt.Print(result)
	// Output:
	// f-counter.edn: invalid: line 55: read -> 40 by 0 cannot be linearized: the counter was at least 41
	//   > line 55  0  read -> 40
	//   model counter: 2 ok, 0 failed, 26 unknown, 0 taken as faults, 0 skipped
}

func TestVerdictNamesIgnoredFields(t *testing.T) {
	const (
		write = `{"client":"a","call":1,"return":2,"input":"write x 1","gave_up":true}` + "\n"
		read  = `{"client":"b","call":3,"return":4,"input":"read x","output":%s}`
		inner = `{"client":"a","id":1,"call":1,"return":2,"input":{"op":"write","key":"x","value":1,"lazy":true},` +
			`"output":{"queued":"yes"}}` + "\n"
		events = `{:process 0, :type :invoke, :f :txn, :value [[:r :x nil]], :index 0}
{:process 0, :type :ok, :f :txn, :value [[:r :x [1]]], :node "n1", :index 1}`
	)
	tests := []struct{ name, flags, history, verdict, ignored string }{
		{"beside the input", "-model kv", write + fmt.Sprintf(read, "null"), "invalid", "gave_up"},
		{"in structs", "-model kv", inner + fmt.Sprintf(read, "null"), "invalid", "input.lazy, output.queued"},
		{"in events", "-model list-append", events, "invalid", "node"},
		{"valid", "-model kv", write + fmt.Sprintf(read, "1"), "valid", "gave_up"},
		{"ignored on purpose", "-model kv -fields ignore=gave_up", write + fmt.Sprintf(read, "null"), "invalid", ""},
		{"described", "-model kv -fields outcome=gave_up,outcome.true=unknown",
			write + fmt.Sprintf(read, "null") + "\n" + `{"client":"b","call":5,"return":6,"input":"write x 2"}`,
			"valid", ""},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			got, text := outputOf(JudgeReader(strings.NewReader(test.history), "h", optionsOf(t, test.flags)))
			_, rest, _ := strings.Cut(text, "ignored fields: ")
			if ignored, _, _ := strings.Cut(rest, ";"); got != test.verdict || ignored != test.ignored {
				t.Errorf("got %s, want %s with the ignored fields %q: %s", got, test.verdict, test.ignored, text)
			}
		})
	}
}
