package nemesis

import (
	"slices"
	"strings"
	"testing"

	"schism/sim"
)

func TestVariantsOfALine(t *testing.T) {
	for _, tt := range []struct {
		fault          string
		servers, count int
		last           string
		cuts           int
	}{
		{"split any", 5, 15, "split {n4 n5} | {n1 n2 n3}", 12},
		{"split any for 1s", 4, 7, "split {n1 n4} | {n2 n3}", 8},
		{"split any", 1, 0, "", 0},
		{"split 2|3", 5, 10, "split {n4 n5} | {n1 n2 n3}", 12},
		{"split 2|2|1", 5, 15, "split {n2 n5} | {n3 n4} | {n1}", 16},
		{"split 2|2|2", 6, 15, "split {n1 n6} | {n2 n5} | {n3 n4}", 24},
		{"split 1|1|1|1|1|1|1|1|1|1|1", 11, 1,
			"split {n1} | {n2} | {n3} | {n4} | {n5} | {n6} | {n7} | {n8} | {n9} | {n10} | {n11}", 110},
		{"split {1 server n1 c1} | rest", 4, 3, "split {n4 n1 c1} | rest", 12},
		{"split leader+1 | rest", 5, 1, "split leader+1 | rest", 0},
		{"deafen 1 server", 5, 5, "deafen n5", 4},
		{"mute 2 servers", 3, 3, "mute {n2 n3}", 2},
		{"isolate n2", 3, 1, "isolate n2", 4},
		{"cut 1 server -> n3", 3, 2, "cut n2 -> n3", 1},
		{"cut clients <-> all", 3, 1, "cut clients <-> all", 6},
		{"bridge all", 5, 1, "bridge all", 8},
		{"ring all", 5, 1, "ring all", 10},
		{"crash 1 server losing 100%", 5, 5, "crash n5 losing 100%", 0},
		{"crash 2 followers", 5, 1, "crash 2 followers", 0},
	} {
		t.Run(tt.fault, func(t *testing.T) {
			names := &Names{Servers: tt.servers, Clients: 1, TakesRange: true}
			s, err := names.ParseSchedule("1s..2s " + tt.fault)
			if err != nil || s[0].String() != "1s..2s "+tt.fault {
				t.Fatal(s, err)
			}
			var servers []sim.NodeID
			for i := range tt.servers {
				servers = append(servers, sim.Server(i+1))
			}

			all := slices.Collect(VariantsOf(s[0].Do, servers, []sim.NodeID{sim.Client(1)}))
			if len(all) != tt.count {
				t.Fatalf("got %d variants, want %d", len(all), tt.count)
			}
			hasMore := func(limit int) bool { return HasMoreVariants(s[0].Do, servers, limit) }
			if hasMore(tt.count) || tt.count > 3 && !hasMore(tt.count-1) {
				t.Error("HasMoreVariants has another count")
			}
			if n := len(all) - 1; n >= 0 && (all[n].Do.String() != tt.last || len(all[n].Cuts) != tt.cuts) {
				t.Errorf("the last is %q, with %d cuts", all[n].Do, len(all[n].Cuts))
			}
		})
	}
}

func TestBadRanges(t *testing.T) {
	for text, want := range map[string]string{
		"2s..2s split any":                     "the range is empty",
		"3s..2s split any":                     "the end comes before the beginning",
		"1s..2s split any\n3s..4s crash n1":    "line 2, column 5: a second range",
		"1s..2s..3s split any":                 "..",
		"2s.. split any":                       "want a duration",
		"1s split any\n2s split any":           "only one line",
		"0s after x before 9s split any":       "with a time or a range",
		"1s crash n1\n+1s..3s split any":       "counts from the start",
		"1s..2s call put x 1":                  "only a fault can have a range",
		"1s..2s after leader-elected crash n1": "after",
	} {
		names := &Names{Servers: 3, Clients: 1, TakesRange: true, Marks: NameList{More: true}}
		if _, err := names.ParseSchedule(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %s", text, err, want)
		}
	}
	if _, err := ParseSchedule("1s..2s crash n1"); err == nil {
		t.Error("a plan or a case can have a range")
	}
}
