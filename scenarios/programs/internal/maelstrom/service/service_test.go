package service

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"schism/scenarios/programs/internal/maelstrom/protocol"
)

// ask performs a request such as "n0 cas x 1 2", and returns the reply in short. The word "create" may follow a cas.
func ask(s Service, text string, pick func(int) int) string {
	words := append(strings.Fields(text), "", "", "", "")
	body := protocol.Body{"type": words[1], "key": words[2], "value": words[3], "from": words[3], "to": words[4],
		"create_if_not_exists": words[5] == "create"}
	reply := s.Handle(protocol.New(words[0], "service", body), pick)
	if reply == nil {
		return "no reply"
	}
	delete(reply, "text")
	return protocol.New("service", words[0], reply).String()
}

func newest(int) int { return 0 }

func oldest(n int) int { return n - 1 }

// checkScript performs the requests in steps, each of which is followed by " -> " and its reply.
func checkScript(t *testing.T, s Service, pick func(int) int, steps ...string) {
	t.Helper()
	for _, step := range steps {
		request, want, _ := strings.Cut(step, " -> ")
		if got := ask(s, request, pick); got != want {
			t.Errorf("%s: got %s, want %s", request, got, want)
		}
	}
}

func TestAllStoresHaveTheSameRequests(t *testing.T) {
	for _, name := range []string{"lin-kv", "seq-kv", "lww-kv"} {
		checkScript(t, New(name), newest,
			"n0 read x -> error code=20", "n0 cas x 1 2 -> error code=20", "n0 cas x 1 2 create -> cas_ok",
			"n1 read x -> read_ok value=2", "n1 cas x 1 3 create -> error code=22", "n1 cas x 2 3 -> cas_ok",
			"n0 write y 4 -> write_ok", "n0 read x -> read_ok value=3", "n0 ts -> no reply")
	}
}

func TestLinKVIsNeverStale(t *testing.T) {
	checkScript(t, New("lin-kv"), oldest, "n0 write x 1 -> write_ok", "n1 read x -> read_ok value=1")
}

func TestSeqKVIsStaleUntilANodeChangesSomething(t *testing.T) {
	checkScript(t, New("seq-kv"), oldest,
		"n0 write x 1 -> write_ok", "n1 read x -> error code=20", "n1 cas x 1 2 -> error code=20",
		"n1 write y 1 -> write_ok", "n0 write x 2 -> write_ok", "n0 read x -> read_ok value=2",
		// A write that changes nothing may take effect in the past.
		"n1 write y 1 -> write_ok", "n1 read x -> read_ok value=1",
		// This comparison holds in the past, but a change must happen in the present.
		"n1 cas x 1 3 -> error code=22", "n1 read x -> read_ok value=2")
}

func TestSeqKVNeverGoesBackAndHasAWindow(t *testing.T) {
	s := New("seq-kv")
	for i := range 100 {
		ask(s, fmt.Sprint("n0 write x ", i+1), newest)
	}
	checkScript(t, s, oldest, "n1 read x -> read_ok value=69")
	checkScript(t, s, func(int) int { return 10 }, "n1 read x -> read_ok value=90")
	checkScript(t, s, oldest, "n1 read x -> read_ok value=90", "n2 read x -> read_ok value=69")
}

func TestLWWKVLosesTheWriteWithTheLowerTimestamp(t *testing.T) {
	// choose gives the replicas from which and into which to merge, and the one that serves.
	choose := func(choices ...int) func(int) int {
		return func(int) int {
			choices = slices.Concat(choices[1:], choices[:1])
			return choices[len(choices)-1]
		}
	}
	s := New("lww-kv")
	checkScript(t, s, choose(0, 0, 0), "n0 write x 1 -> write_ok", "n0 write x 2 -> write_ok")
	checkScript(t, s, choose(0, 0, 1), "n0 read x -> error code=20", "n0 write x 3 -> write_ok")
	checkScript(t, s, choose(1, 0, 0), "n0 read x -> read_ok value=2")
	checkScript(t, s, choose(0, 1, 1), "n0 read x -> read_ok value=2", "n0 write x 4 -> write_ok")
	checkScript(t, s, choose(1, 0, 0), "n0 read x -> read_ok value=4")
}

func TestOracleCountsFromZero(t *testing.T) {
	checkScript(t, New("lin-tso"), oldest, "n0 ts -> ts_ok ts=0", "n1 read x -> no reply", "n1 ts -> ts_ok ts=1")
}
