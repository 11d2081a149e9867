package node

import (
	"net/url"
	"strings"
	"testing"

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
		{"http://n1/x", MaxRedirects + 1, "the servers have redirected 5 times before"},
	} {
		c := conversation{url: &url.URL{Scheme: "http"}, redirects: test.redirects}
		r := c.locate([]sim.NodeID{sim.Server(1)}, test.location)
		if r == nil || !strings.HasSuffix(r.problem, test.want) {
			t.Errorf("%s: got %+v, want %s", test.location, r, test.want)
		}
	}
}
