//go:build expensive && nightly && unix

package farm

import (
	"testing"
)

// TestHuntSurvivesKillsInACluster kills each of three servers once, in random order, so that every stream loses its
// leader. One server is down from the first kill on.
func TestHuntSurvivesKillsInACluster(t *testing.T) {
	t.Parallel()
	s := newSite(t, "planted")
	servers, url := s.cluster(3)
	killed := 0
	s.killDuringHunt(url, "--url "+url, len(servers), func(serve *process) *process {
		servers[killed].kill()
		if killed > 0 {
			s.start(servers[killed-1].args)
		}
		killed++
		return serve
	})
}
