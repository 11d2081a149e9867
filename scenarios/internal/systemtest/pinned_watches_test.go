package systemtest

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"schism/checker"
	"schism/scenarios"
)

func TestPinnedWatchStaysOrHasANotice(t *testing.T) {
	t.Parallel()
	const (
		raft    = "1s call put x 0; 2s call watch x id 1 at n2 by c2; "
		zab     = "1s call put x 0; 2s call get /x watch at n2 by c2; "
		isolate = "3s isolate n2 for 4s; 5s call put x 1 by c1"
	)
	notifier := regexp.MustCompile(`notified by (n\d)`)
	for _, tt := range []struct {
		name, store, script string
		// from matches the servers that send events.
		from      string
		hasNotice bool
	}{
		{"an isolation", "raft/kv", raft + isolate, "n2", false},
		{"a restart", "raft/kv", raft + "3s crash n2 for 4s; 5s call put x 1 by c1", "n2", false},
		{"its server is gone", "raft/kv", raft + "3s crash n2 forever; 5s call put x 1 by c1", "", true},
		{"its server is removed", "raft/kv", raft + "3s call member-remove node n2 by c1; 5s call put x 1 by c1",
			"", true},
		{"a later pin", "raft/kv", raft + "3s call watch y id 2 at n3 by c2; 5s call put x 1 by c1", "n3", true},
		{"no pin", "raft/kv", "2s call watch x id 1 by c2; 3s crash leader for 4s; 5s call put x 1 by c1", "n.", false},
		{"a session moves", "zab/zk", zab + isolate, "n[13]", true},
		{"a session stays", "zab/zk", zab + "3s call put x 1 by c1", "n2", false},
		{"the watch has fired", "zab/zk", zab + "2.5s call put x 2 by c1; " + isolate, "n2", false},
	} {
		t.Run(tt.store+"/"+tt.name, func(t *testing.T) {
			s := scenarios.Must(tt.store + "/calm").WithServers(3).WithFaults(tt.script)
			r := s.Run(1, scenarios.Options{Story: true})

			var from []string
			for _, m := range notifier.FindAllStringSubmatch(r.Story(), -1) {
				from = append(from, m[1])
			}
			isFrom := regexp.MustCompile("^" + tt.from + "$").MatchString(strings.Join(slices.Compact(from), " "))
			hasNotice := strings.Contains(strings.Join(r.Notices, "\n"), "pinned to")
			if r.Verdict != checker.Valid || !isFrom || hasNotice != tt.hasNotice {
				t.Errorf("want events from %q, and a notice: %t\n%s", tt.from, tt.hasNotice, r.Story())
			}
		})
	}
}
