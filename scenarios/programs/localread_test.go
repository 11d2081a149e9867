package programs

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"schism/checker/model"
	"schism/scenarios/harness"
	"schism/scenarios/programs/internal/node"
	"schism/sim"
)

// opOf returns a successful operation of a client.
func opOf(t *testing.T, client int, text string, reply model.Reply) sim.Op {
	request, err := model.ParseRequest(text)
	if err != nil {
		t.Fatal(err)
	}
	return sim.Op{Client: sim.Client(client), Input: request, Output: reply, Outcome: sim.OK}
}

func TestLocalReadsAskForEveryUsedKey(t *testing.T) {
	var history []sim.Op
	for _, text := range []string{"write x 1", "read x", "txn read y append z 2", "transfer a b 3"} {
		history = append(history, opOf(t, 1, text, model.Reply{}))
	}
	want := []node.Command{"GET a", "GET b", "GET x", "GET y", "GET z"}
	if diff := cmp.Diff(want, (&localRead{sent: "GET {key}"}).requests(history)); diff != "" {
		t.Error(diff)
	}
}

func TestOnlyOperationsThatHaveAddedDataAreRepeated(t *testing.T) {
	var history []sim.Op
	for _, text := range []string{"write x 1", "delete x", "read x", "cas x 1 2", "add x 3", "remove x 3", "enqueue 4",
		"dequeue", "txn read y", "txn append y 5", "append z 6"} {
		history = append(history, opOf(t, 1, text, model.Reply{}))
	}
	open := opOf(t, 3, "write x 7", model.Reply{})
	open.Outcome = sim.Unknown
	history = append(history, opOf(t, 2, "transfer a b 8", model.Reply{}), open,
		opOf(t, 3, "cas x 8 9", model.Reply{No: true}))

	run := &trial{of: &harness.Case{Workload: make(harness.Workload, 3)},
		report: &harness.Report{Result: &sim.Result{History: history}}}
	want := harness.Workload{
		{"0s write x 1", "0s cas x 1 2", "0s add x 3", "0s enqueue 4", "0s txn append y 5", "1m0s append z 6"},
		{"1m0s transfer a b 8"},
		nil,
	}
	if diff := cmp.Diff(want, run.additions()); diff != "" {
		t.Error(diff)
	}
}

func TestAnEmptyBodyIsAState(t *testing.T) {
	dump := &localRead{sent: "GET /dump", isHTTP: true}
	for reply, want := range map[string]bool{"200": true, "204": true, "200 [1]": true, "404": false, "500": false} {
		if _, isState := dump.state(reply, sim.OK); isState != want {
			t.Errorf("%q is a state: %v", reply, isState)
		}
	}
}
