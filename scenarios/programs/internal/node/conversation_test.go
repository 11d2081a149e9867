package node

import (
	"net/url"
	"strings"
	"testing"

	"schism/scenarios/programs/internal/control"
	"schism/sim"
)

func TestRefusedRedirectNamesItsObstacle(t *testing.T) {
	for _, test := range []struct {
		location  string
		redirects int
		want      string
	}{
		{"http://n2/x", 1, "no server has this address"},
		{"https://n1/x", 1, "it changes the scheme"},
		{"http://n1/x", control.MaxRedirects + 1, "the servers have redirected 5 times before"},
	} {
		c := conversation{url: &url.URL{Scheme: "http"}, redirects: test.redirects}
		r := c.locate([]sim.NodeID{sim.Server(1)}, test.location)
		if r == nil || !strings.HasSuffix(r.problem, test.want) {
			t.Errorf("%s: got %+v, want %s", test.location, r, test.want)
		}
	}
}

// redirector is a protocol whose replies are the targets of redirects, after which the operation may be done.
type redirector struct{ Protocol }

func (redirector) Decode(_ any, received []byte, _ bool) *Answer {
	return &Answer{Redirect: string(received), MayBeDone: true, Outcome: sim.Unknown, Reply: "302"}
}

func TestUpdateThatMayBeDoneGoesOnlyToAnotherServer(t *testing.T) {
	servers := []sim.NodeID{sim.Server(1), sim.Server(2)}
	for location, want := range map[string]bool{
		"/result": false, "http://" + IP(servers[0]) + "/x": false, "http://elsewhere/x": false, "http://n2/x": true,
	} {
		c := conversation{protocol: redirector{}, url: &url.URL{Scheme: "http", Host: "n1"}, server: servers[0]}
		r, redirected := c.receive(servers, []byte(location), true)
		if redirected != want || !redirected && r.outcome != sim.Unknown {
			t.Errorf("%s: redirected is %t, with the result %+v", location, redirected, r)
		}
	}
}

func TestPinnedAttemptStaysAtItsServer(t *testing.T) {
	servers := []sim.NodeID{sim.Server(1), sim.Server(2)}
	for location, want := range map[string]bool{"http://n1:81/x": true, "http://n2/x": false} {
		c := conversation{protocol: redirector{}, url: &url.URL{Scheme: "http", Host: "n1"}, server: servers[0],
			isPinned: true}
		r, redirected := c.receive(servers, []byte(location), true)
		if redirected != want || !redirected && r.outcome != sim.Unknown {
			t.Errorf("%s: redirected is %t, with the result %+v", location, redirected, r)
		}
	}
}

func TestOnlyAnAbsoluteRedirectMovesTheCaller(t *testing.T) {
	servers := []sim.NodeID{sim.Server(1), sim.Server(2)}
	for location, want := range map[string]bool{"//n2/x": false, "http://n2/x": true} {
		c := conversation{protocol: redirector{}, url: &url.URL{Scheme: "http", Host: "n1"}, server: servers[0]}
		if _, redirected := c.receive(servers, []byte(location), true); !redirected || c.caller.HasMoved != want {
			t.Errorf("%s: redirected is %t, and HasMoved %t", location, redirected, c.caller.HasMoved)
		}
	}
}

// fixedPort is a protocol whose requests all name the port 8080.
type fixedPort struct{ Protocol }

func (fixedPort) URL(_ any, _ Caller, server sim.NodeID) string {
	return "http://" + server.String() + ":8080/x"
}

func TestListedPortsSelectTheServer(t *testing.T) {
	servers := []sim.NodeID{sim.Server(1), sim.Server(2)}
	c := conversation{protocol: fixedPort{}, ports: LoopbackPorts{{8080, 8081, 8082}}}
	if r := c.beginAttempt(servers, &attempt{server: servers[1]}); r != nil || c.url.Host != "n2:8081" {
		t.Errorf("the request for n2 goes to %s, with the result %+v", c.url, r)
	}
	for host, want := range map[string]sim.NodeID{
		"localhost:8080": servers[0], "127.0.0.1:8081": servers[1], "[::1]:8081": servers[1], ":8081": servers[1],
		"localhost:8082": 0, "localhost:9000": 0, "elsewhere:8080": 0,
	} {
		next := c
		next.server = 0
		if r := next.locate(servers, "http://"+host+"/x"); next.server != want || (r == nil) != (want != 0) {
			t.Errorf("%s leads to %v, with the result %+v", host, next.server, r)
		}
	}
}
