package files

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"

	"schism/checker"
	"schism/checker/internal/stores"
	"schism/checker/model"
	"schism/checker/record"
	"schism/sim"
	"schism/sim/printable"
)

// runLine matches an operation as checker.WriteAnnotated writes it.
var runLine = regexp.MustCompile(`\{"client":"c\d+","call":\d+,.*"outcome":"(unknown"\}|\w+","seconds":)`)

// modelLine matches the first line of a history that names its model, level and initial state.
var modelLine = regexp.MustCompile(`^\W*\{"at":0,"kind":"model","note":"(\S+) ([^\s"]+) ?([^"]*)"\}`)

// detectModel sets the model of a history that schism wrote: the one that it names, or else the first one that has all
// its operations and replies. It returns a reader of the whole history.
func (j *job) detectModel(r io.Reader) (io.Reader, error) {
	text, err := io.ReadAll(r)
	if err != nil {
		return nil, atLine(j.source, err)
	}
	if m := modelLine.FindSubmatch(text); m != nil {
		j.Model, j.Level, j.Initial = string(m[1]), cmp.Or(j.Level, string(m[2])), cmp.Or(j.Initial, string(m[3]))
		return bytes.NewReader(text), nil
	}
	if runLine.Match(text) {
		for _, name := range append(stores.Names(), model.Names()...) {
			if fits(name, text) {
				j.Model = name
				return bytes.NewReader(text), nil
			}
		}
	}
	return nil, fmt.Errorf("%s: want --model, one of %s", j.source, strings.Join(modelNames(), ", "))
}

// fits reports whether the history of a run can be read with a model. Reads of lists are not those of registers.
func fits(name string, history []byte) bool {
	if store, ok := stores.Find(name); ok {
		_, err := store.Read(bytes.NewReader(history))
		return err == nil && !bytes.Contains(history, []byte(`"output":"&{`)) // the replies of stores have texts
	}
	m, _ := model.Find(name)
	h, err := record.ReadModel(bytes.NewReader(history), m)
	return err == nil && !slices.ContainsFunc(h.Ops, func(op sim.Op) bool {
		out, _ := op.Output.(*model.Reply)
		if out == nil || op.Input.(*model.Request).Do != "read" || out.Value == "" && len(out.Values) == 0 {
			return false
		}
		isList := len(out.Values) > 0 || strings.HasPrefix(out.Value, "[")
		return isList != slices.Contains([]string{"set", "log", "bank"}, name)
	})
}

// judgeStore judges the history of a store of schism.
func judgeStore(j *job, r io.Reader) (*Result, error) {
	store, _ := stores.Find(j.Model)
	text, err := io.ReadAll(r)
	if err != nil {
		return nil, atLine(j.source, err)
	}
	h, err := store.Read(bytes.NewReader(text))
	if err != nil {
		return nil, fmt.Errorf("%w%s", atLine(j.source, err), adviceOnOutsideHistory(j.Model, text))
	}

	f := j.resultOf(h)
	f.Ignored = nil // --fields cannot describe them
	d, err := object{decide: byStore}.decideInOrder(j, h)
	if err != nil {
		return nil, err
	}
	f.setVerdict(d.Verdict, d.Reason)
	f.withhold(j.vacuity(h))
	f.addCore(h, &d.Report, describeRun)
	f.addStaleness([][]checker.VersionedOp{checker.VersionedOps(h.Ops)}, false)
	if j.Picture {
		f.picture = f.drawHistory(h, describeRun)
	}
	return f, nil
}

// byStore is the decider for the stores of schism. It returns the first of the worst reports.
func byStore(j *job, h *record.History) (decision, error) {
	store, _ := stores.Find(j.Model)
	worst := checker.Report{Verdict: checker.Valid, Reason: fmt.Sprintf("%s %s right",
		printable.Count(len(h.Ops), "operation"), printable.Plural(len(h.Ops), "is", "are"))}
	for _, report := range store.Judge(h.Ops, checker.Budget(j.Steps)) {
		if worst.Verdict.And(report.Verdict) != worst.Verdict {
			worst = report
			worst.Reason = report.Check + ": " + report.Reason
		}
	}
	if worst.Verdict == checker.Valid && h.Callers != nil { // the judges of stores see only the times
		worst = checker.NotTold("", needsFinerClock)
	}
	return decision{Report: worst}, nil
}

// adviceOnOutsideHistory returns a clause with the model for a history that a store cannot read. It returns "" if the
// history has the store's layout, and so only a mistake.
func adviceOnOutsideHistory(store string, history []byte) string {
	if len(history) == 0 || bytes.Contains(history, []byte(`"input":"`)) {
		return ""
	}

	flags := "--model kv"
	if store == "zab/zk" { // ZooKeeper's reads may be stale
		flags += " --level osc"
	}
	return fmt.Sprintf("; %s is for the histories of schism's own runs, so for another history use %s", store, flags)
}

// describeRun returns an operation of a run of schism with its reply.
func describeRun(op *sim.Op) string {
	if op.Outcome != sim.OK {
		return fmt.Sprintf("%v -> ?", op.Input)
	}
	return fmt.Sprintf("%v -> %v", op.Input, op.Output)
}
