package record

import (
	"slices"
	"strings"

	"schism/checker/model"
)

// guessOrder guesses the client, and either the times of operations or the type of events.
func (n *inference) guessOrder() {
	n.guessNamed("client", (*column).isScalar, &n.top)
	n.guessNamed("client", (*column).isScalar, n.located["input"])
	if n.located["call"] == nil && !n.isEventType(n.located["type"]) {
		for _, c := range n.free(&n.top) {
			if !c.many && c.some(isCallWord) && (c.some(isReturnWord) || c.some(isOutcomeWord)) {
				if opInType := n.located["type"]; opInType != nil && n.located["op"] == nil {
					n.guess("op", opInType)
				}
				n.guess("type", c)
				return
			}
		}
		n.guessNamed("call", isTime, &n.top)
		// In porcupine's Event, Kind is false for a call, and Id pairs it with the return.
		if kind := n.top.field("kind"); n.located["call"] == nil && kind.only(kindBool) && n.top.field("id") != nil {
			n.guess("type", kind)
			n.guessWord("type", "", "false", "call")
			n.guessWord("type", "", "true", "return")
		}
	}
	if n.located["call"] != nil {
		n.guessReturn()
	}
}

// guessReturn guesses the time of the return. A name such as "ret" or "response" may also hold the output, so it counts
// only if its first value can be the time of a return.
func (n *inference) guessReturn() {
	call, form := parseMoment(n.located["call"].first)
	n.guessNamed("return", func(c *column) bool {
		return c.isScalar() && c.some(func(word string) bool {
			at, other := parseMoment(word)
			return other != "" && (form == "" || other == form && at.compare(call) >= 0)
		})
	}, &n.top)
}

// isEventType reports whether the column c, which may be nil, says whether a line is a call.
func (n *inference) isEventType(c *column) bool {
	return c != nil && (n.given.path("type") != "" || c.some(func(word string) bool {
		return isCallWord(word) || isOutcomeWord(word) || n.given.meaning("type", "", word) != ""
	}))
}

func isOutcomeWord(word string) bool {
	_, ok := outcomes[word]
	return ok
}

// guessOperation guesses the input, the field with the name of the operation, and the meaning of its words.
func (n *inference) guessOperation() {
	if n.located["input"] == nil && (n.located["op"] == nil || n.located["value"] == nil) {
		n.guessNamed("input", func(c *column) bool {
			isText := c.some(hasSpace) && n.beginsWithOperation(c.first)
			return c.only(kindMap) || isText && n.located["op"] == nil
		}, &n.top)
		n.guessStruct()
		n.locateArguments()
	}
	input := n.located["input"]
	if n.located["op"] == nil && n.located["type"].some(n.namesOperation) {
		n.located["op"] = n.located["type"]
	}
	// Beside a field f with the names, a field op numbers the operations.
	if f := n.top.field("f"); !n.used[f] && f.some(n.namesOperation) && n.located["op"].only(kindNumber) &&
		n.given.path("op") == "" {
		n.guess("op", f)
	}
	inputNamesOp := !input.has(kindMap) && (input.some(n.beginsWithOperation) || input.has(kindList))
	if n.located["op"] == nil && !inputNamesOp {
		// The words are better evidence than the name, but a value can be the word "put", too.
		for _, c := range n.free(input, &n.top) {
			if c.all(n.namesOperation) || c.some(n.namesOperation) && rank("op", c.plain) >= 0 {
				n.guess("op", c)
				break
			}
		}
		n.guessNamed("op", (*column).isScalar, input, &n.top)
	}
	for i := 0; n.located["op"] != nil && i < len(n.located["op"].texts); i++ {
		word := wordOf(n.located["op"].texts[i])
		do := n.operationNamed(word)
		if do != "" && do != model.Operation(word) && !n.located["op"].has(kindKeyword) {
			n.guessWord("op", "", word, do)
		}
	}
}

// guessStruct takes the struct that holds the name of the operation for the input. The two halves of an operation often
// have one such field, such as "data", for the request and for the reply.
func (n *inference) guessStruct() {
	op := n.located["op"]
	holdsOp := func(c *column) bool {
		return op == nil && rank("op", c.plain) >= 0 || c == op && n.located["call"] == nil
	}
	candidates := n.free(&n.top)
	if value := n.located["value"]; n.located["call"] == nil && value != nil && value == n.top.field("value") {
		candidates = append(candidates, value)
	}
	for _, c := range candidates {
		if n.located["input"] == nil && slices.ContainsFunc(c.fields, holdsOp) {
			n.guess("input", c)
			if c == n.located["value"] {
				n.located["value"] = nil
			}
		}
	}
}

func hasSpace(word string) bool { return strings.Contains(word, " ") }

// longNames has further names of operations, which only the inference knows.
var longNames = map[string]string{"compareandswap": "cas", "compareandset": "cas", "enq": "enqueue", "deq": "dequeue",
	"load": "read", "store": "write", create: create, "setnx": create, "putifabsent": create, "setifabsent": create}

// operationNamed returns the operation that a word such as "get", "OpGet" or "kv.compare_and_swap" names, or "".
func (n *inference) operationNamed(word string) string {
	name := plainName(word)
	for _, affix := range []string{"operation", "op", "kind", "kv", "type"} {
		name = strings.TrimSuffix(strings.TrimPrefix(name, affix), affix)
	}
	for _, do := range []string{model.Operation(word), model.Operation(name), longNames[name]} {
		if do == "remove" && n.model == "kv" {
			return "delete"
		}
		if isOperation(operationOf(do)) {
			return do
		}
	}
	return ""
}

func (n *inference) namesOperation(word string) bool { return n.operationNamed(word) != "" }

func (n *inference) beginsWithOperation(text string) bool {
	first, _, _ := strings.Cut(text, " ")
	return isOperation(operationOf(first))
}

// guessArguments guesses the key, the written value, and the two values of a compare-and-set.
func (n *inference) guessArguments() {
	input, op := n.located["input"], n.located["op"]
	if op == nil || n.located["value"].has(kindList) && n.located["call"] == nil {
		return // the arguments stand in a text, or in Jepsen's pairs
	}
	if n.model != "bank" {
		// One name for all objects changes nothing, and is no reason for a first guess. One number may be beside an
		// omitted 0.
		n.guessNamed("key", func(c *column) bool {
			return c.isScalar() && (len(c.texts) > 1 || c.has(kindNumber) || len(n.guessed.rules) > 0)
		}, input, &n.top)
	}
	if n.habits.has("cas") && !n.located["value"].has(kindList) {
		n.guessSwapped("old", "from")
		n.guessSwapped("new", "to")
	}
	if n.model != "mutex" && (input == nil || input.has(kindMap)) {
		n.guessNamed("value", anyColumn, input, &n.top)
		// Writes may share the field for the new value with compare-and-sets. It is then empty in none of them.
		if next := n.located["new"]; n.located["value"] == nil && n.habits.has("write") && next.omits() != "" {
			n.guess("value", next)
		}
	}
}

// guessSwapped guesses one of the two values of a compare-and-set, which may have the name of a field of transfers.
func (n *inference) guessSwapped(field, alias string) {
	if n.located[field] == nil {
		n.guess(field, n.located[alias])
	}
	n.guessNamed(field, func(c *column) bool { return !c.has(kindBool) }, n.located["input"], &n.top)
}

// guessReply guesses the output, the outcome and the error.
func (n *inference) guessReply() {
	if n.located["outcome"] == nil && n.located["call"] != nil || n.located["type"].some(isReturnWord) {
		// Only a column that holds no results of reads can be the outcome.
		elsewhere := n.habits.readsInValue || n.located["output"] != nil
		n.guessNamed("outcome", func(c *column) bool {
			failure := func(word string) bool { return isOutcomeWord(word) && !isSuccessWord(word) }
			return !c.many && (elsewhere && c.some(failure) || c.all(isOutcomeWord) && c.some(failure))
		}, &n.top)
	}
	if !n.habits.readsInValue {
		n.guessNamed("output", func(c *column) bool { return !c.all(isOutcomeWord) }, &n.top)
		n.guessContent()
	}
	if n.located["error"] == nil && n.located["output"].field(errorFields...) == nil {
		n.guess("error", n.named("error", anyColumn, &n.top, n.reply()))
	}
}

func isSuccessWord(word string) bool {
	m, ok := statusMeaning(word)
	return ok && m == meansOK
}

// reply returns the column of the struct around the replies, or nil.
func (n *inference) reply() *column {
	output := n.located["output"]
	if output == nil || output.has(kindMap) {
		return output
	}
	if parent, _, nested := strings.Cut(output.path, "."); nested {
		return n.top.field(parent)
	}
	return nil
}

// guessContent guesses the field with the value in a struct around a reply, unless such maps are values themselves.
func (n *inference) guessContent() {
	output := n.located["output"]
	if !output.has(kindMap) || output.field(contentFields...) != nil || n.located["value"].has(kindMap) ||
		n.model == "bank" || n.model == "" || n.given.path("output") != "" {
		return
	}
	content := n.named("content", func(c *column) bool { return !c.all(isOutcomeWord) }, output)
	if content != nil {
		n.guessed.rules = slices.DeleteFunc(n.guessed.rules, func(r rule) bool { return r.field == "output" })
		n.guess("output", content)
	}
}

// guessHalves guesses the meaning of the types of events. Jepsen's events have all arguments and results in their
// values. Events with an input, with a struct or a flag in the reply, or with other types are the halves of whole
// operations.
func (n *inference) guessHalves() {
	types := n.located["type"]
	// A file in EDN follows Jepsen, unless its compare-and-sets have no pairs.
	lacksPairs := n.habits.has("cas") && n.located["old"] != nil && !n.located["value"].has(kindList)
	if types == nil || n.located["call"] != nil || types.has(kindKeyword) && !lacksPairs {
		return
	}
	isOwn := func(word string) bool {
		given := n.given.meaning("type", "", word)
		return given == "call" || given == "return" || given == "" && word != "invoke" &&
			(isCallWord(word) || isReturnWord(word))
	}
	if !types.some(isOwn) && !n.hasStructuredEvents() {
		return
	}
	for _, text := range types.texts {
		switch word := wordOf(text); {
		case isCallWord(word) && word != "call":
			n.guessWord("type", "", word, "call")
		case isReturnWord(word) && word != "return":
			n.guessWord("type", "", word, "return")
		}
	}
	n.guessNamed("time", isTime, &n.top)
}

// hasStructuredEvents reports whether events have fields that only whole operations can have.
func (n *inference) hasStructuredEvents() bool {
	if n.located["value"].has(kindList) {
		return false
	}
	isFlag := func(c *column) bool { return flagKinds[c.plain] != noFlag && c.only(kindBool) }
	return n.located["input"] != nil && n.top.field("op", "f") == nil || n.located["input"].has(kindMap) ||
		n.located["old"] != nil || n.reply() != nil && !n.located["value"].has(kindMap) && n.model != "bank" ||
		slices.ContainsFunc(n.top.fields, isFlag)
}
