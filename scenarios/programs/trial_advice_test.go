package programs

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"schism/checker/model"
	"schism/scenarios/harness"
	"schism/scenarios/programs/internal/node"
	"schism/scenarios/programs/internal/shapes"
	"schism/scenarios/services"
	"schism/sim"
)

// recordedTrial returns the trial of one server that acknowledges three updates. It answers the read after each with
// reply, which gets the values so far.
func recordedTrial(t *testing.T, modelName, path string, reply func(values []string) string) *trial {
	update := map[string]string{"set": "add", "kv": "write"}[modelName]
	checked, err := HTTP{Port: 80, Workload: services.Workload{Model: modelName},
		Requests: map[string]string{update: "PUT /{key}/{value}", "read": "GET /{key}" + path}}.check()
	if err != nil {
		t.Fatal(err)
	}
	strict := &settings{host: map[string][]string{repliesSetting: {"strict"}}}
	tr := &trial{blueprint: &blueprint{clients: checked, settings: strict}, Survey: node.NewSurvey(),
		report: &harness.Report{Result: new(sim.Result)}, servers: []sim.NodeID{sim.Server(1)}}
	var values []string
	for i := range 3 {
		values = append(values, fmt.Sprint("1.", i+1, marker))
		tr.record(model.Request{Do: update, Key: "x", Value: values[i]}, "")
		tr.record(model.Request{Do: "read", Key: "x"}, reply(values))
	}
	return tr
}

// record adds an operation that the server has answered with the status 200 and a body.
func (t *trial) record(op model.Request, body string) {
	a := t.clients.(*httpClients).Decode(op, response(200, body), true)
	t.Attempts = append(t.Attempts, node.Attempt{At: sim.Time(len(t.Attempts)), Op: op, Server: sim.Server(1),
		Outcome: a.Outcome, Output: a.Output, Reply: a.Reply, Problem: a.Problem})
	t.report.History = append(t.report.History, sim.Op{Input: op, Outcome: a.Outcome})
}

// each returns a reply that has the item for each value between a head and a tail. The items are joined by sep.
func each(head, item, sep, tail string) func([]string) string {
	return func(values []string) string {
		var items []string
		for _, value := range values {
			items = append(items, strings.ReplaceAll(item, "V", value))
		}
		return strings.ReplaceAll(head, "V", values[len(values)-1]) + strings.Join(items, sep) + tail
	}
}

func TestWrongPathIsRefusedWithTheReply(t *testing.T) {
	for _, tt := range []struct {
		model, wrong, want string
		reply              func([]string) string
	}{
		{"set", "", "*.text", each("", `{"text":"V"}`, "\n", "")},
		{"set", " -> /^.{9}([\\w.]+)/", "*.text", each("", `{"text":"V"}`, "\n", "")},
		{"set", "", "notes", each(`{"latest":"V","notes":[`, `"V"`, ",", "]}")},
		{"set", "", "*.alerts.*.id", each("[", `{"alerts":[{"id":"V"}]}`, ",", "]")},
		{"set", " -> 0.alerts.*.id", "*.alerts.*.id", each("[", `{"alerts":[{"id":"V"}]}`, ",", "]")},
		{"set", "", "rows.*.1", each(`{"rows":[`, `[17,"V"]`, ",", "]}")},
		{"set", "", `/li>([\w.~]+)/`, each("<ul>", "<li>V</li>", "", "</ul>")},
		{"set", " -> /: (\\S+)/", `/notes: ([\w.~, ]+)/`, each("notes: ", "V", " ", "")},
		{"set", "", `/(\d+\.\d[\w.~]*)/`, each("{", `"V":true`, ",", "}")},
		{"kv", "", "now", each(`{"now":"V","older":[`, `"V"`, ",", "]}")},
	} {
		problems := fmt.Sprint(recordedTrial(t, tt.model, tt.wrong, tt.reply).clientProblems())

		// In JSON, the trial finds the path by itself. It shows any other request as it is.
		shown := tt.wrong
		if !strings.HasPrefix(tt.want, "/") {
			shown = pathArrow + strings.Replace(tt.want, "notes", "notes.*", 1)
		}
		if !strings.Contains(problems, "read x at n1 -> 200 ") ||
			!strings.Contains(problems, goString("GET /{key}"+shown)) {
			t.Errorf("want the reply and the request in: %s", problems)
		}
		if problems := recordedTrial(t, tt.model, pathArrow+tt.want, tt.reply).clientProblems(); len(problems) > 0 {
			t.Errorf("with the path %s: %s", tt.want, problems)
		}
	}
}

func TestSuggestedPatternMatchesNoReplyWithAValue(t *testing.T) {
	found := func(values []string) string { return `{"key":"x","hit":{"value":"` + values[len(values)-1] + `"}}` }
	tr := recordedTrial(t, "kv", " -> hit.value", found)
	tr.record(model.Request{Do: "read", Key: unwritten}, `{"key":"unwritten","miss":true}`)
	const want = "Absent: `^200 \\{\"key\":\"[^\\s\",]+\",\"miss\":true\\}$`"
	if problems := fmt.Sprint(tr.clientProblems()); !strings.Contains(problems, want) {
		t.Errorf("want %s in: %s", want, problems)
	}

	plain := func(values []string) string { return values[len(values)-1] }
	tr = recordedTrial(t, "kv", "", plain)
	tr.record(model.Request{Do: "read", Key: unwritten}, "0")
	if problems := fmt.Sprint(tr.clientProblems()); strings.Contains(problems, "Absent:") ||
		!strings.Contains(problems, "looks alike") {
		t.Error(problems)
	}
}

func TestTrialFindsValuesThatComeBackAsNumbers(t *testing.T) {
	for format, want := range map[string]bool{"%v": true, "%.2f": true, "%e": true, "%.13f": false} {
		problem := recordedTrial(t, "kv", "", func(values []string) string {
			var number float64
			fmt.Sscan(values[len(values)-1], &number)
			return fmt.Sprintf(format, number)
		}).numberProblem()
		if strings.Contains(problem, "ValueSize") != want {
			t.Errorf("%s: %q", format, problem)
		}
	}
}

func TestSuggestedPatternMatchesNoOtherError(t *testing.T) {
	for _, tt := range []struct {
		meaning           *regexp.Regexp
		seen, same, other string
	}{
		{shapes.NamesAbsence, "-ERR open data/756e77: no such file", "-ERR open data/78: no such file",
			"-ERR open data/78: input/output error"},
		{shapes.NamesAbsence, "500 error: unwritten is not set", "500 error: k17 is not set",
			"500 error: x is damaged"},
		{shapes.NamesAbsence, `200 {"code":404,"took":3}`, `200 {"code":404,"took":12}`, `200 {"code":500,"took":3}`},
		{shapes.NamesAbsence, "500", "500", "500 input/output error"},
		{shapes.NamesAbsence, "500 no such key: unwritten", "500 no such key: x", "500 no space left"},
		{namesRefusal, "500 put x: not the leader", "500 put k4: not the leader", "500 put x: sync failed"},
		{namesRefusal, "500 not the leader, try n1", "500 not the leader, try", "500 not synced"},
	} {
		pattern, _ := distinctPattern(tt.seen, tt.meaning, nil)
		re := regexp.MustCompile(strings.Trim(pattern, "`"))
		if !re.MatchString(tt.seen) || !re.MatchString(tt.same) || re.MatchString(tt.other) {
			t.Errorf("%s must match %q and %q, but not %q", pattern, tt.seen, tt.same, tt.other)
		}
	}
}

func TestClientsDrawNoDequeuesUnderPromiseOfTotalQueue(t *testing.T) {
	w := services.Workload{Model: "queue", Promises: []services.Promise{
		{UpTo: services.Pauses}, {UpTo: services.Crashes, Level: "total-queue"}}}
	checked, err := Redis{Port: 6379, Workload: w}.check()
	if err != nil {
		t.Fatal(err)
	}
	if got := checked.(*redisClients).workload.Operations; !slices.Equal(got, []string{"enqueue"}) {
		t.Errorf("the clients draw %v", got)
	}
}

func TestRefusalWithStatusOfSuccessMayAlsoComeFromLaterLeader(t *testing.T) {
	tr := recordedTrial(t, "kv", "", func(values []string) string { return values[len(values)-1] })
	tr.record(model.Request{Do: "write", Key: "x", Value: "2.1" + marker}, "not leader")
	tr.record(model.Request{Do: "write", Key: "x", Value: "2.2" + marker}, "not leader")
	tr.Attempts[len(tr.Attempts)-1].Server = sim.Server(2)
	if problem := tr.hiddenRefusalProblem(tr.acknowledged()); !strings.Contains(problem, "Refused: `^200 not leader`") {
		t.Error(problem)
	}
}

func TestPromisesDoNotChangeTheOperationsOfASurvey(t *testing.T) {
	run := new(harness.Run)
	harness.PromisesOf(run).IsSurvey = true
	drawn := func(w services.Workload) string {
		checked, err := Redis{Port: 6379, Workload: w}.check()
		if err != nil {
			t.Fatal(err)
		}
		b := &blueprint{clients: checked, sizes: []int{3}}
		b.spreadKeys()
		w = b.templates().workloadOf(run)
		return fmt.Sprint(w.Keys, w.Operations)
	}
	for name, level := range map[string]string{"kv": "local-reads", "queue": "total-queue"} {
		w := services.Workload{Model: name}
		want := drawn(w)
		w.Promises = []services.Promise{{UpTo: services.Network, Level: level}}
		if got := drawn(w); got != want {
			t.Errorf("%s: got %s, want %s", name, got, want)
		}
	}
}

func TestOnlyLocalhostIsASignOfTheLoopback(t *testing.T) {
	for address, want := range map[string]bool{
		"127.0.0.1:7002": true, "[::1]:7002": true, "127.0.1.2:7002": false, "n2:7002": false,
	} {
		if port, ok := localhostPort(address); ok != want || ok && port != 7002 {
			t.Errorf("%s: got %d, %v", address, port, ok)
		}
	}
}

func TestAReplyThatMeansBothNoValueAndAnErrorIsQuoted(t *testing.T) {
	const reply = "404 404 page not found"
	tr := recordedTrial(t, "kv", "", func(values []string) string { return values[len(values)-1] })
	tr.Attempts = append(tr.Attempts, node.Attempt{Op: model.Request{Do: "read", Key: "x"}, Server: sim.Server(1),
		Outcome: sim.OK, Reply: reply, Seq: 7})
	wrong := []sim.Op{{ReturnSeq: 7}}
	if got := tr.twoMeanings(wrong); got != "" {
		t.Errorf("for a reply with one meaning, got %q", got)
	}

	tr.Attempts = append(tr.Attempts, node.Attempt{Op: model.Request{Do: "write", Key: "x", Value: "1.9"},
		Outcome: sim.Unknown, Reply: reply})
	if got := tr.twoMeanings(wrong); !strings.Contains(got, "read x at n1 -> "+reply) {
		t.Errorf("got %q", got)
	}
	if got := tr.twoMeanings(nil); got != "" {
		t.Errorf("for a read that is right, got %q", got)
	}
}
