package steps_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"schism/scenarios"
	"schism/scenarios/steps"
	"schism/zab/zkapi"
)

func ExampleCall() {
	asTest(func(t testing.TB) {
		c := steps.Start(t, scenarios.Must("zab/zk/calm"))
		c.Must(c.Put("x", "old"))

		read, err := steps.Call[*zkapi.Output](c, "get /x")
		c.Must(err)
		fmt.Println(read.Data, "has the version", read.Stat.Version)

		swap := fmt.Sprintf("set /x new version %d", read.Stat.Version)
		c.Must(c.Put("x", "other"))
		reply, err := steps.Call[*zkapi.Output](c, swap)
		fmt.Println(reply.Code == zkapi.BadVersion, err)
	})
	// Output:
	// old has the version 0
	// true set /x new version 0: BadVersion
}

func ExampleCluster_StartFaults() {
	asTest(func(t testing.TB) {
		c := steps.Start(t, scenarios.Must("raft/kv/crash-storm"))
		c.Must(c.Put("x", "safe"))

		wasDown := false
		for end := c.StartFaults(); c.Now() < end; c.Sleep(100 * time.Millisecond) {
			for _, server := range c.Servers() {
				wasDown = wasDown || !c.State(server).Up
			}
		}
		c.Want("x", "safe")
		fmt.Println("a server was down:", wasDown)
	})
	// Output: a server was down: true
}

// asTest stands in for go test, which gives an example no t. It prints the log of a test that fails.
func asTest(test func(testing.TB)) {
	r := &recorder{TB: exampleTest{}}
	test(r)
	for _, cleanup := range slices.Backward(r.cleanups) {
		cleanup()
	}
	if r.hasFailed {
		fmt.Print(r.log)
	}
}

// exampleTest has the methods that a recorder takes from a real test.
type exampleTest struct{ testing.TB }

func (exampleTest) Helper()      {}
func (exampleTest) Name() string { return "Example" }
