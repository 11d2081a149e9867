package command

import (
	"bytes"
	"encoding/json"
	"strings"
	"testing"

	"schism/checker/model"
	"schism/scenarios"
	"schism/scenarios/services"
	"schism/sim"
)

// forgetful is a single server that keeps its values in memory.
type forgetful map[string]string

func (f forgetful) Step(_ sim.Time, ev sim.Event, out *sim.Effects) {
	r, ok := ev.Msg.(*scenarios.Request[model.Request])
	switch {
	case !ok || ev.Kind != sim.Receive:
	case r.Op.Do == "write":
		f[r.Op.Key] = r.Op.Value
		out.Send(r.Client, r.Answer(model.Reply{}))
	default:
		out.Send(r.Client, r.Answer(model.Reply{Value: f[r.Op.Key]}))
	}
}

func surveyForgetful(args ...string) (code int, output string) {
	table := scenarios.Usual("cache", scenarios.System{Sizes: []int{1}, Service: services.Workload{}.Service(),
		Server: func(sim.NodeID, []sim.NodeID) sim.Machine { return forgetful{} }})
	var out bytes.Buffer
	code = Run(table, append([]string{"survey"}, args...), &out, &out)
	return code, out.String()
}

func TestSurveyIsNoPassAndItsCommandsShowRuns(t *testing.T) {
	code, text := surveyForgetful("--runs", "2")
	_, after, found := strings.Cut(text, " survey cache --show ")
	if code != int(exitUnknown) || !found || !strings.Contains(text, "OF ANY AGE") {
		t.Fatalf("exit code %d:\n%s", code, text)
	}
	reference, _, _ := strings.Cut(after, "\n")
	if code, text := surveyForgetful("cache", "--show", reference); code != int(exitViolation) ||
		!strings.Contains(text, "this loss reaches back") {
		t.Errorf("exit code %d:\n%s", code, text)
	}

	_, text = surveyForgetful("--runs", "2", "--json")
	var result struct {
		Rows []struct {
			Class  string
			AnyAge bool `json:"any_age"`
		}
		Promises []string
	}
	if err := json.Unmarshal([]byte(text), &result); err != nil || len(result.Rows) != 6 ||
		result.Rows[3].Class != "crashes" || !result.Rows[3].AnyAge || len(result.Promises) != 1 {
		t.Errorf("%v:\n%s", err, text)
	}
}

func TestSurveyRefusesBadInput(t *testing.T) {
	for args, want := range map[string]string{
		"--runs 0":          "--runs must be positive",
		"--runs 99999":      "want from 1 to",
		"--time -1s":        "must not be negative",
		"--show x":          "want the form",
		"--show x --json":   "no form in JSON",
		"cachet":            "cachet",
		"cache/calm second": "at most 1",
	} {
		code, text := surveyForgetful(strings.Fields(args)...)
		if code != int(exitUsage) || !strings.Contains(text, want) {
			t.Errorf("%s: exit code %d: %s", args, code, text)
		}
	}
	var out bytes.Buffer
	if code := Run(scenarios.All, []string{"survey", "raft/kv"}, &out, &out); code != int(exitUsage) ||
		!strings.Contains(out.String(), "has no levels") {
		t.Errorf("exit code %d: %s", code, &out)
	}
}
