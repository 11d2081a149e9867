package files

import (
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"

	"github.com/anishathalye/porcupine"
)

// This file draws histories of stores with conditional writes, and judges them by the rules of model.Details.

// storeInput is a request to a store. Do is read, write or delete.
type storeInput struct {
	Do, Key, Value, If  string
	IfMissing, IfExists bool
}

func (in storeInput) isConditional() bool { return in.If != "" || in.IfMissing || in.IfExists }

// storeOutput is a reply. Err is "", or else exists, changed, missing or lost.
type storeOutput struct{ Err, Value, Version string }

// storeEntry is the state of a key. Its value is "" if it does not exist.
type storeEntry struct{ value, version string }

// storeBugs lists the bugs that a store can have. The first is none.
var storeBugs = []string{"", "creates twice", "ignores the version", "revives a missing key", "refuses a right write",
	"loses a write", "applies a refused write", "keeps the version", "reads an old state", "denies the key",
	hiddenBug}

// hiddenBug cannot show, since correct stores acknowledge the delete of a missing key, too.
const hiddenBug = "deletes a missing key"

// store is a server like ZooKeeper, Kubernetes or S3. Its bug shows in one request of two.
type store struct {
	*dialect
	random     *rand.Rand
	bug        string
	table, old map[string]storeEntry
	revision   int
	// shown lists the versions that each key has had.
	shown map[string][]string
}

// draw returns a request, whose version is often the right one.
func (s *store) draw(now int64) storeInput {
	pick := func(words ...string) string { return words[s.random.IntN(len(words))] }
	in := storeInput{Do: pick("read", "read", "create", "write", "write", "write", "delete"), Key: pick("x", "x", "y")}
	if in.Do == "read" {
		return in
	}
	if in.Do != "delete" {
		in.Value = pick("a", fmt.Sprint("v", now), fmt.Sprint("v", now))
	}
	if in.Do == "create" {
		in.Do = "write"
		in.IfMissing = true
		return in
	}

	current := s.table[in.Key].version
	in.If = pick("", current, current, pick(append(s.shown[in.Key], "77")...))
	in.IfExists = in.If == "" && (s.name == "ZooKeeper" || s.name == "S3" && s.random.IntN(2) == 0)
	return in
}

// serve performs a request. The request or its reply may get lost.
func (s *store) serve(in storeInput) storeOutput {
	switch s.random.IntN(20) {
	case 0:
		s.perform(in)
		fallthrough
	case 1:
		return storeOutput{Err: "lost"}
	}
	return s.perform(in)
}

func (s *store) shows(bug string) bool { return s.bug == bug && s.random.IntN(2) == 0 }

func (s *store) perform(in storeInput) storeOutput {
	entry := s.table[in.Key]
	if in.Do == "read" {
		if s.shows("reads an old state") {
			entry = s.old[in.Key]
		}
		if entry.value == "" {
			return storeOutput{Err: "missing"}
		}
		return storeOutput{"", entry.value, entry.version}
	}

	refusal := s.refusal(in, entry)
	if refusal != "" && !s.shows("applies a refused write") {
		return storeOutput{Err: refusal}
	}
	next := s.after(in, entry)
	if !s.shows("loses a write") {
		s.old[in.Key] = entry
		s.table[in.Key] = next
	}
	if refusal != "" {
		return storeOutput{Err: refusal}
	}
	return storeOutput{Version: next.version}
}

// refusal returns the error for a change of an entry, or "".
func (s *store) refusal(in storeInput, entry storeEntry) string {
	needsKey := !in.IfMissing && (in.isConditional() || s.name != "S3")
	switch exists := entry.value != ""; {
	case in.IfMissing && exists && !s.shows("creates twice"):
		return "exists"
	case !exists && in.Do == "write" && s.shows("revives a missing key"),
		!exists && in.Do == "delete" && s.shows(hiddenBug):
	case needsKey && (!exists || s.shows("denies the key")):
		return "missing"
	case in.If != "" && (in.If != entry.version && !s.shows("ignores the version") || s.shows("refuses a right write")):
		return "changed"
	}
	return ""
}

// after returns an entry after a change.
func (s *store) after(in storeInput, entry storeEntry) storeEntry {
	s.revision++
	next := storeEntry{value: in.Value}
	switch count, _ := strconv.Atoi(entry.version); {
	case in.Do == "delete":
		return next
	case entry.value != "" && s.shows("keeps the version"):
		next.version = entry.version
	case s.name == "S3":
		next.version = "md5-" + in.Value
	case s.name == "Kubernetes":
		next.version = strconv.Itoa(100 + s.revision)
	case entry.value == "":
		next.version = "0"
	default:
		next.version = strconv.Itoa(count + 1)
	}
	s.shown[in.Key] = append(s.shown[in.Key], next.version)
	return next
}

// drawStoreHistory returns a history that begins with three correct writes, one of each kind.
func drawStoreHistory(random *rand.Rand, d *dialect, bug string) (ops []porcupine.Operation) {
	s := &store{dialect: d, random: random, table: map[string]storeEntry{}, old: map[string]storeEntry{},
		shown: map[string][]string{}}
	add := func(in storeInput) {
		now := int64(2*len(ops) - 6)
		ops = append(ops, porcupine.Operation{Input: in, Output: s.perform(in), Call: now, Return: now + 1})
	}
	add(storeInput{Do: "write", Key: "x", Value: "first", IfMissing: true})
	add(storeInput{Do: "write", Key: "x", Value: "second", IfExists: d.name != "Kubernetes"})
	add(storeInput{Do: "write", Key: "x", Value: "third", If: s.table["x"].version})

	s.bug = bug
	return append(ops, drawHistory(random, 60, s.draw, s.serve)...)
}

// tokenState is the state of a key in the documented model. past maps each token since its creation to its value.
type tokenState struct {
	storeEntry
	past map[string]string
}

// successors returns the states in which an operation can leave s. tokens lists the versions of the history, and a
// write whose reply lacks its version may have got any of them, or a new one.
func (s tokenState) successors(in storeInput, out storeOutput, tokens []string) (all []tokenState) {
	exists := s.value != ""
	holds := !(in.IfMissing && exists) && !(in.IfExists && !exists) && (in.If == "" || in.If == s.version)
	unchangedIf := func(isAllowed bool) []tokenState {
		if isAllowed {
			return []tokenState{s}
		}
		return nil
	}
	switch {
	case in.Do == "read":
		return unchangedIf(out.Err == "lost" || storeEntry{out.Value, out.Version} == s.storeEntry)
	case out.Err == "missing":
		return unchangedIf(!exists || in.Do == "write" && !in.isConditional()) // a plain write has simply failed
	case out.Err == "exists" || out.Err == "changed":
		return unchangedIf(!holds)
	case !holds:
		return unchangedIf(in.Do == "delete" && !exists)
	case in.Do == "delete":
		return []tokenState{{}}
	case out.Version != "":
		tokens = []string{out.Version}
	}

	for _, token := range tokens {
		if value, isUsed := s.past[token]; !isUsed || value == in.Value {
			past := map[string]string{token: in.Value}
			maps.Copy(past, s.past)
			delete(past, "new")
			all = append(all, tokenState{storeEntry{in.Value, token}, past})
		}
	}
	return all
}

// hasOrder reports whether some order of the operations on one key explains them, by trying each. A lost one may take
// effect at any later time, or never. failed remembers the dead ends.
func hasOrder(s tokenState, rest []porcupine.Operation, tokens []string, failed map[string]bool) bool {
	isAnswered := func(op porcupine.Operation) bool { return op.Output.(storeOutput).Err != "lost" }
	if !slices.ContainsFunc(rest, isAnswered) {
		return true
	}
	place := fmt.Sprint(s)
	for _, op := range rest {
		place += " " + strconv.FormatInt(op.Call, 10)
	}
	if failed[place] {
		return false
	}
	failed[place] = true

	for i, op := range rest {
		precedes := func(other porcupine.Operation) bool { return isAnswered(other) && other.Return < op.Call }
		if slices.ContainsFunc(rest, precedes) {
			continue
		}
		for _, next := range s.successors(op.Input.(storeInput), op.Output.(storeOutput), tokens) {
			if hasOrder(next, slices.Concat(rest[:i], rest[i+1:]), tokens, failed) {
				return true
			}
		}
	}
	return false
}

// documentedVerdict judges a history of a store by brute force.
func documentedVerdict(ops []porcupine.Operation) string {
	for _, key := range []string{"x", "y"} {
		var own []porcupine.Operation
		tokens := []string{"new"}
		for _, op := range ops {
			if in := op.Input.(storeInput); in.Key == key {
				own = append(own, op)
				tokens = append(tokens, in.If, op.Output.(storeOutput).Version)
			}
		}
		tokens = slices.DeleteFunc(slices.Compact(slices.Sorted(slices.Values(tokens))),
			func(token string) bool { return token == "" })
		if !hasOrder(tokenState{}, own, tokens, map[string]bool{}) {
			return "invalid"
		}
	}
	return "valid"
}

var firstHistory = flag.Uint64("stores.first", 0, "the seed of the first history of the stores")

// TestFormatsAgreeOnConditionalWrites writes each history in every layout, and follows the advice of the command.
func TestFormatsAgreeOnConditionalWrites(t *testing.T) {
	caught := make(map[string]int)
	for trial := range min(differentialTrials()/2, 5000) { // each history is judged about 25 times
		seed := *firstHistory + trial
		random := rand.New(rand.NewPCG(seed, 2))
		d := &dialects[seed%3]
		bug := storeBugs[seed%2*(1+seed/6%uint64(len(storeBugs)-1))]
		ops := drawStoreHistory(random, d, bug)
		want := documentedVerdict(ops)
		if want == "invalid" {
			caught[bug]++
		}

		for _, l := range layouts {
			file := l.write(d, ops)
			if got, dialogue := followAdvice(d, savedAs(random, file)); got != want {
				t.Fatalf("seed %d, %s as %s, bug %q: got %s, want %s:\n%s\n%s", seed, d.name, l.name, bug, got, want,
					dialogue, file)
			}
		}
	}

	for _, bug := range storeBugs {
		if (caught[bug] == 0) != (bug == "" || bug == hiddenBug) {
			t.Errorf("the bug %q has made %d histories invalid", bug, caught[bug])
		}
	}
	t.Logf("invalid histories: %v", caught)
}
