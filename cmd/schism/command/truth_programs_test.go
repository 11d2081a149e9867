//go:build expensive && linux

package command_test

import (
	"cmp"
	"fmt"
	"testing"

	"schism/cmd/schism/command/testdata/truth"
	"schism/scenarios"
	"schism/scenarios/programs"
)

func TestVerdictsOnProgramsAreTrue(t *testing.T) {
	seen := checkVerdicts(t, 25, func(c chance) (*subject, scenarios.System, string) {
		s := drawSubject(c, true)
		return s, clusterOf(s).System(c), "exit:main.(*server).use"
	})
	seen.require(t, "kept: valid", "allowed mistake: valid")
}

// operations holds the update and the read of each model.
var operations = map[string][2]string{"kv": {"write", "read"}, "log": {"append", "read"}, "set": {"add", "read"},
	"counter": {"add", "read"}, "queue": {"enqueue", "dequeue"}}

// clusterOf returns the store as a cluster of whole programs.
func clusterOf(s *subject) programs.Cluster {
	update, read := operations[s.Model][0], operations[s.Model][1]
	clients := programs.HTTP{Port: 8080, Workload: s.Workload, Requests: map[string]string{
		update: "POST /" + update + "/{key}?v={value}", read: "POST /" + read + "/{key}"}}
	if s.ErrorStatus == 0 {
		clients.Refused = []int{503}
	}
	if s.HasAnswered {
		clients.Replies.Successes = "200 | 200 " + truth.Noted
	}
	c := programs.Cluster{
		Edition: s.Edition,
		Server: programs.Program{Package: "./testdata/truth/server", Args: []string{"-name={name}", "-model=" + s.Model,
			"-mistake=" + string(s.Mistake), "-after=" + string(s.After), fmt.Sprint("-redis=", s.UsesRedis),
			fmt.Sprint("-error-status=", cmp.Or(s.ErrorStatus, 503)), fmt.Sprint("-rewords=", s.Rewords)}},
		Clients: clients,
		Sizes:   s.Sizes,
	}
	if s.Workload.Operations != nil {
		clients.Requests["delete"] = "POST /delete/{key}"
	}
	c.Operator = map[string]programs.OperatorRequest{}
	if s.Provokes {
		c.Operator["snapshot"] = programs.OperatorRequest{Send: "POST /snapshot"}
	}
	if s.ChangesMembers {
		c.Operator["remove"] = programs.OperatorRequest{Send: "DELETE /members?name={name}", Removes: true}
		c.Operator["add"] = programs.OperatorRequest{Send: "PUT /members?name={name}", Adds: true}
	}
	switch {
	case s.UsesRedis:
		c.Dependencies = []programs.Dependency{programs.RedisDependency()}
		c.Dependencies[0].Within = s.Startup
	case s.Startup > 0:
		c.Formation = &programs.Formation{Within: s.Startup, ReadyLog: "serves"}
	}
	return c
}
