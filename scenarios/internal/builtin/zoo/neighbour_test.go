package zoo

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/internal/failure/explain"
)

func TestNearestNeighbourOfTheCanary(t *testing.T) {
	c, err := harness.CaseOf(scenarios.Must("raft/kv/canary"), 1)
	if err != nil {
		t.Fatal(err)
	}
	n, err := explain.NearestPassing(context.Background(), c, explain.ExplainOptions{})
	if err != nil {
		t.Fatal(err)
	}
	if n.Nearest == nil || n.Nearest.What != "2.741690722s split leader+2 | rest: split leader | rest" || !n.Done {
		t.Errorf("want that it passes if the leader is alone:\n%s", n)
	}
	for _, change := range n.Tried[:4] {
		if change.ID != c.Expect {
			t.Errorf("the result with %s is %s", change.What, change.ID)
		}
	}
	if text := n.String(); !strings.Contains(text, "4 of 7 changes, the run violates "+c.Expect+":\n") {
		t.Errorf("got\n%s", text)
	}
}

func TestNeighboursAreOfTheWorkloadIfNoneOfTheScheduleIsClean(t *testing.T) {
	m := &raftMutants[8] // a txn without changes gets a revision
	c := shrunken(t, m.mutated(), m.seed, 300)
	n, err := explain.NearestPassing(context.Background(), c, explain.ExplainOptions{})
	if err != nil {
		t.Fatal(err)
	}
	if len(c.Schedule) > 0 || n.Nearest == nil || !strings.HasSuffix(n.Nearest.What, ": left out") {
		t.Errorf("%s\n%s", c.Schedule, n)
	}
}

func TestNeighboursDoNotDependOnWorkers(t *testing.T) {
	c := shrunken(t, scenarios.Must("raft/kv/canary"), 1, 300)
	var texts []string
	for workers := 1; workers <= 3; workers++ {
		n, err := explain.NearestPassing(context.Background(), c, explain.ExplainOptions{Workers: workers})
		if err != nil {
			t.Fatal(err)
		}
		f, err := explain.NoReturn(context.Background(), c,
			explain.ExplainOptions{Workers: workers, Prefixes: 4, Continuations: 10})
		if err != nil {
			t.Fatal(err)
		}
		texts = append(texts, n.String()+f.String())
	}
	for _, text := range texts[1:] {
		if diff := cmp.Diff(texts[0], text); diff != "" {
			t.Error(diff)
		}
	}
}

func TestSearchesThatExplainCanBeInterrupted(t *testing.T) {
	c, err := harness.CaseOf(scenarios.Must("raft/kv/canary"), 1)
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	runs := 0
	o := explain.ExplainOptions{Workers: 1, Progress: func(_, _ int) {
		if runs++; runs%3 == 0 {
			cancel()
		}
	}}
	n, err := explain.NearestPassing(ctx, c, o)
	if err != nil || n.Done || len(n.Tried) != 3 {
		t.Errorf("%v\n%s", err, n)
	}
	f, err := explain.NoReturn(ctx, c, o)
	if err != nil || f.Done || f.Point != nil || !strings.Contains(f.String(), "stopped before the end\n") {
		t.Errorf("%v\n%s", err, f)
	}
}

func TestCleanCasesHaveNoNeighbours(t *testing.T) {
	c, err := harness.CaseOf(scenarios.Must("raft/kv/calm"), 1)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := explain.NearestPassing(context.Background(), c, explain.ExplainOptions{}); !errors.Is(err,
		harness.ErrClean) {
		t.Errorf("the error is %v", err)
	}
	if _, err := explain.NoReturn(context.Background(), c, explain.ExplainOptions{}); !errors.Is(err,
		harness.ErrClean) {
		t.Errorf("the error is %v", err)
	}
}
