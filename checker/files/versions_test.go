package files

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/anishathalye/porcupine"
)

// The structs of the key-value lab of MIT 6.5840. Op is 0 for a get, and 1 for a put.
type (
	labInput struct {
		Op         uint8
		Key, Value string
		Version    uint64
	}
	labOutput struct {
		Value   string
		Version uint64
		Err     string
	}
	// labEntry is the state of a key. Version counts its writes, so it is 0 if the key does not exist.
	labEntry struct {
		Value   string
		Version uint64
	}
)

// labModel follows the lab's description, for the keys "0" and "1".
var labModel = porcupine.Model{
	Init: func() any { return [2]labEntry{} },
	Step: func(state, input, output any) (bool, any) {
		table, in, out := state.([2]labEntry), input.(labInput), output.(labOutput)
		entry := &table[in.Key[0]-'0']
		switch {
		case in.Op == 0 && out.Err == "ErrNoKey":
			return entry.Version == 0, table
		case in.Op == 0:
			return *entry == labEntry{out.Value, out.Version}, table
		case in.Version == entry.Version:
			*entry = labEntry{in.Value, in.Version + 1}
			return out.Err == "OK" || out.Err == "ErrMaybe", table
		}
		return out.Err == "ErrVersion" || out.Err == "ErrMaybe" || out.Err == "ErrNoKey" && entry.Version == 0, table
	},
}

// labBugs lists the bugs that labServer can have. The first is none.
var labBugs = []string{"", "ignores the version", "loses a put", "applies a refused put", "keeps the version",
	"refuses a right put", "reads an old state", "hides a retry", "denies the key"}

// labServer is a server of the lab, together with its clerks. Its bug shows in one request of three.
type labServer struct {
	random     *rand.Rand
	bug        string
	table, old [2]labEntry
}

func (s *labServer) serve(in labInput) labOutput {
	shows := func(bug string) bool { return s.bug == bug && s.random.IntN(3) == 0 }
	key := in.Key[0] - '0'
	entry := s.table[key]
	if in.Op == 0 {
		if shows("reads an old state") {
			entry = s.old[key]
		}
		if entry.Version == 0 {
			return labOutput{Err: "ErrNoKey"}
		}
		return labOutput{entry.Value, entry.Version, "OK"}
	}
	accepts := in.Version == entry.Version && !shows("refuses a right put") || shows("ignores the version")
	if accepts && !shows("loses a put") || shows("applies a refused put") {
		s.old[key] = entry
		s.table[key] = labEntry{in.Value, entry.Version + 1}
		if entry.Version > 0 && shows("keeps the version") {
			s.table[key].Version--
		}
	}
	switch {
	case shows("hides a retry"):
		return labOutput{Err: "ErrVersion"}
	case s.random.IntN(6) == 0:
		return labOutput{Err: "ErrMaybe"}
	case accepts:
		return labOutput{Err: "OK"}
	case entry.Version == 0 || shows("denies the key"):
		return labOutput{Err: "ErrNoKey"}
	}
	return labOutput{Err: "ErrVersion"}
}

// drawHistory returns the operations of three clients that call from the time 2 until end. draw returns the input of a
// call, and serve performs it at some moment before its return.
func drawHistory[In, Out any](random *rand.Rand, end int64, draw func(now int64) In,
	serve func(In) Out) (ops []porcupine.Operation) {
	var inFlight [3]*porcupine.Operation
	for now := int64(2); now < end || inFlight != [3]*porcupine.Operation{}; now++ {
		client := random.IntN(len(inFlight))
		switch op := inFlight[client]; {
		case op == nil && now < end:
			inFlight[client] = &porcupine.Operation{ClientId: client, Input: draw(now), Call: now}
		case op == nil:
		case op.Output == nil:
			op.Output = serve(op.Input.(In))
		default:
			op.Return = now
			ops = append(ops, *op)
			inFlight[client] = nil
		}
	}
	return ops
}

// drawLabHistory returns a history of the lab. Its first operation is a put that overlaps no other.
func drawLabHistory(seed uint64, bug string) []porcupine.Operation {
	random := rand.New(rand.NewPCG(seed, 0))
	server := labServer{random: random, bug: bug, table: [2]labEntry{{"a", 1}}}
	draw := func(now int64) labInput {
		key := random.IntN(4) / 3
		in := labInput{Op: uint8(random.IntN(2)), Key: fmt.Sprint(key)}
		if in.Op == 1 {
			in.Value = []string{"", "a", "b", fmt.Sprint("v", now)}[random.IntN(4)]
			in.Version = uint64(max(0, int(server.table[key].Version)+[]int{0, 0, 0, -1, 1}[random.IntN(5)]))
		}
		return in
	}
	first := porcupine.Operation{Input: labInput{1, "0", "a", 0}, Output: labOutput{Err: "OK"}, Return: 1}
	return append([]porcupine.Operation{first}, drawHistory(random, 70, draw, server.serve)...)
}

// judgeDump judges operations as a user would save them.
func judgeDump(t *testing.T, ops []porcupine.Operation, fields string) (verdict, text string) {
	var file bytes.Buffer
	for _, op := range ops {
		if err := json.NewEncoder(&file).Encode(op); err != nil {
			t.Fatal(err)
		}
	}
	dump := file.String()
	verdict, text = outputOf(JudgeReader(&file, "h", Options{Model: "kv", Fields: fields}))
	return verdict, text + dump
}

// TestVersionsAgreeWithTheLab compares the model kv with labModel. Counted versions are tokens, too, so a history that
// the lab accepts must also be valid with opaque versions.
func TestVersionsAgreeWithTheLab(t *testing.T) {
	const opaque = "version.kind=opaque,version.0=missing,outcome.errversion=refused,outcome.errnokey=missing"
	caught := make(map[string]int)
	for seed := range differentialTrials() {
		bug := labBugs[seed%2*(1+seed/2%uint64(len(labBugs)-1))]
		ops := drawLabHistory(seed, bug)
		want := "valid"
		if !porcupine.CheckOperations(labModel, ops) {
			want = "invalid"
			caught[bug]++
		}
		if got, text := judgeDump(t, ops, ""); got != want {
			t.Fatalf("seed %d, bug %q: got %s, want %s: %s", seed, bug, got, want, text)
		}
		if bug != "" {
			continue
		}
		if got, text := judgeDump(t, ops, opaque); got != "valid" {
			t.Fatalf("seed %d with opaque versions: got %s, want valid: %s", seed, got, text)
		}
	}
	for _, bug := range labBugs {
		if (caught[bug] == 0) != (bug == "") {
			t.Errorf("the bug %q has made %d histories invalid", bug, caught[bug])
		}
	}
	t.Logf("invalid histories: %v", caught)
}

// A delete without a reply may precede any later put, and each such order leaves the key another set of past versions.
func TestLostDeletesNeedNoLongSearch(t *testing.T) {
	var file bytes.Buffer
	now := 0
	add := func(client int, fields string) {
		now += 2
		fmt.Fprintf(&file, `{"client": %d, "call": %d, "return": %d, "key": "x", %s}`+"\n", client, now, now+1, fields)
	}
	add(1, `"op": "delete", "outcome": "unknown"`)
	for version := 1; version <= 600; version += 2 {
		add(2, fmt.Sprintf(`"op": "put", "value": "v%d", "etag": %[1]d`, version))
		add(2, fmt.Sprintf(`"op": "put", "value": "v%d", "etag": %[1]d, "if": %d`, version+1, version))
	}
	add(2, `"op": "get", "output": null`)

	o := Options{Model: "kv", Fields: "version=if,output-version=etag", Steps: 50_000}
	if verdict, text := outputOf(JudgeReader(&file, "h", o)); verdict != "valid" {
		t.Errorf("got %s, want valid: %s", verdict, text)
	}
}
