package files

import (
	"encoding/csv"
	"encoding/json"
	"flag"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// fields is a JSON object.
type fields = map[string]any

// drawnOp is an operation of a drawn history. Its outcome is "ok", "fail" or "unknown".
type drawnOp struct {
	client                int
	do, outcome           string
	key, argument, result any
}

// serialSystem is a correct system of one model, which performs one operation after the other.
type serialSystem struct {
	random *rand.Rand
	// last is the last value that was drawn. registers and lists hold the state, by key.
	last      int
	registers map[string]int
	lists     map[string][]int
}

func (s *serialSystem) clone() *serialSystem {
	c := *s
	c.registers = maps.Clone(s.registers)
	c.lists = maps.Clone(s.lists)
	return &c
}

func (s *serialSystem) unique() int {
	s.last++
	return s.last
}

// register returns the value of a register, or nil.
func (s *serialSystem) register(key string) any {
	if value, ok := s.registers[key]; ok {
		return value
	}
	return nil
}

func (s *serialSystem) list(key string) []int { return append([]int{}, s.lists[key]...) }

// perform draws an operation of a model for a client, and applies it.
func (s *serialSystem) perform(model string, client int) drawnOp {
	op := drawnOp{client: client, outcome: "ok"}
	key := []string{"x", "y"}[s.random.IntN(2)]
	reads := s.random.IntN(2) == 0
	switch model {
	case "register", "cas-register":
		s.performOnRegister(&op, "", reads, model == "cas-register")
	case "kv":
		op.key = key
		s.performOnRegister(&op, key, reads, true)
	case "set", "log", "queue":
		s.performOnList(&op, model, reads)
	case "counter":
		op.do, op.result = "read", s.registers[""]
		if !reads {
			amount := 1 + s.random.IntN(3)
			op.do, op.argument, op.result = "add", amount, nil
			s.registers[""] += amount
		}
	case "mutex":
		op.do, op.result = "acquire", s.registers[""] == 0
		if s.registers[""] == client {
			op.do, op.result = "release", true
			s.registers[""] = 0
		} else if s.registers[""] == 0 {
			s.registers[""] = client
		}
	case "bank":
		op.do, op.result = "read", fields{"1": 50 - s.registers[""], "2": 50 + s.registers[""]}
		if !reads {
			op.do, op.argument, op.result = "transfer", fields{"from": 1, "to": 2, "amount": 3}, nil
			s.registers[""] += 3
		}
	default:
		s.performTransaction(&op, key, reads, model == "list-append")
	}
	return op
}

func (s *serialSystem) performOnRegister(op *drawnOp, key string, reads, swaps bool) {
	switch {
	case reads:
		op.do, op.result = "read", s.register(key)
	case swaps && s.random.IntN(2) == 0:
		old := max(1, s.last-s.random.IntN(2))
		next := s.unique()
		op.do, op.argument, op.result = "cas", []int{old, next}, s.registers[key] == old
		if s.registers[key] == old {
			s.registers[key] = next
		}
	default:
		s.registers[key] = s.unique()
		op.do, op.argument = "write", s.last
	}
}

func (s *serialSystem) performOnList(op *drawnOp, model string, reads bool) {
	switch {
	case !reads:
		op.do = map[string]string{"set": "add", "log": "append", "queue": "enqueue"}[model]
		op.argument = s.unique()
		s.lists[""] = append(s.list(""), s.last)
	case model != "queue":
		op.do, op.result = "read", s.list("")
	case len(s.lists[""]) > 0:
		op.do, op.result = "dequeue", s.lists[""][0]
		s.lists[""] = s.lists[""][1:]
	default:
		op.do = "dequeue"
	}
}

func (s *serialSystem) performTransaction(op *drawnOp, key string, reads, onLists bool) {
	call := []any{"r", key, nil}
	result := []any{"r", key, s.register(key)}
	switch {
	case reads && onLists:
		result[2] = s.list(key)
	case reads:
	case onLists:
		call = []any{"append", key, s.unique()}
		result = call
		s.lists[key] = append(s.list(key), s.last)
	default:
		s.registers[key] = s.unique()
		call = []any{"w", key, s.last}
		result = call
	}
	op.do, op.argument, op.result = "txn", []any{call}, []any{result}
}

// drawSerialHistory returns a history of a model. Some operations fail or have an unknown outcome, and in about half of
// the histories the system forgets an acknowledged one.
func drawSerialHistory(model string, random *rand.Rand) (ops []drawnOp) {
	s := &serialSystem{random: random, registers: map[string]int{}, lists: map[string][]int{}}
	n := 2 + random.IntN(8)
	forgotten := random.IntN(2 * n)
	for i := range n {
		before := s.clone()
		op := s.perform(model, 1+random.IntN(3))
		if random.IntN(6) == 0 && model != "mutex" {
			op.outcome = []string{"fail", "unknown"}[random.IntN(2)]
			op.result = nil
			op.client = 10 + i
		}
		if i == forgotten || op.outcome != "ok" {
			s.registers, s.lists = before.registers, before.lists
		}
		ops = append(ops, op)
	}
	return ops
}

// lineLayouts returns the lines of the i-th operation in each layout. Fields that are nil are left out.
var lineLayouts = map[string]func(i int, op drawnOp) []fields{
	"flat": func(i int, op drawnOp) []fields {
		return []fields{{"client": op.client, "call": 2 * i, "return": 2*i + 1, "op": op.do, "key": op.key,
			"value": op.argument, "output": op.result, "outcome": op.outcome}}
	},
	"input": func(i int, op drawnOp) []fields {
		return []fields{{"client": op.client, "call": 2 * i, "return": 2*i + 1, "op": op.do, "key": op.key,
			"input": op.argument, "output": op.result, "outcome": op.outcome}}
	},
	"structs": func(i int, op drawnOp) []fields {
		var input any = fields{"op": op.do, "key": op.key, "value": op.argument}
		if op.do == "txn" {
			input = op.argument
		}
		return []fields{{"client": op.client, "call": 2 * i, "return": 2*i + 1, "input": input,
			"output": fields{"value": op.result, "status": op.outcome}}}
	},
	"errors": func(i int, op drawnOp) []fields {
		line := fields{"client": op.client, "call": 2 * i, "return": 2*i + 1, "op": op.do, "key": op.key,
			"value": op.argument, "output": op.result}
		if op.outcome != "ok" {
			line["error"] = "context deadline exceeded"
		}
		return []fields{line}
	},
	"events": func(_ int, op drawnOp) []fields {
		end := fields{"process": op.client, "type": strings.Replace(op.outcome, "unknown", "info", 1), "f": op.do,
			"key": op.key, "value": op.result}
		if op.result == nil || op.result == true {
			end["value"] = op.argument
		}
		return []fields{{"process": op.client, "type": "invoke", "f": op.do, "key": op.key, "value": op.argument}, end}
	},
	"events with outputs": func(_ int, op drawnOp) []fields {
		return []fields{{"process": op.client, "type": "invoke", "f": op.do, "key": op.key, "value": op.argument},
			{"process": op.client, "type": strings.Replace(op.outcome, "unknown", "info", 1), "f": op.do,
				"key": op.key, "output": op.result}}
	},
}

// withoutNil deletes the fields of a line that are nil, at any depth.
func withoutNil(line fields) fields {
	for name, value := range line {
		if inner, ok := value.(fields); ok {
			withoutNil(inner)
		} else if value == nil {
			delete(line, name)
		}
	}
	return line
}

func jsonLines(lines []fields) string {
	var b strings.Builder
	for _, line := range lines {
		json.NewEncoder(&b).Encode(withoutNil(line))
	}
	return b.String()
}

// These match the name of a field, that of an account, and a word in JSON.
var (
	quotedName    = regexp.MustCompile(`"([a-z]+)":`)
	quotedAccount = regexp.MustCompile(`"(\d)":`)
	quotedWord    = regexp.MustCompile(`"([a-z]+)"`)
)

func ednLines(lines []fields) string {
	text := quotedName.ReplaceAllString(jsonLines(lines), ":$1 ")
	text = quotedAccount.ReplaceAllString(text, "$1 ")
	text = quotedWord.ReplaceAllString(text, ":$1")
	return strings.ReplaceAll(text, "null", "nil")
}

func csvTable(lines []fields) string {
	columns := fields{}
	for _, line := range lines {
		maps.Copy(columns, withoutNil(line))
	}
	names := slices.Sorted(maps.Keys(columns))
	rows := [][]string{names}
	for _, line := range lines {
		row := make([]string, len(names))
		for i, name := range names {
			if text, isText := line[name].(string); isText {
				row[i] = text
			} else if line[name] != nil {
				cell, _ := json.Marshal(line[name])
				row[i] = string(cell)
			}
		}
		rows = append(rows, row)
	}
	var b strings.Builder
	csv.NewWriter(&b).WriteAll(rows)
	return b.String()
}

// unknownWord is a name that suggests no role.
const unknownWord = "zork"

// keyword matches a keyword in EDN that may name a field.
var keyword = regexp.MustCompile(`[{,] ?:([a-z][\w-]*) `)

// renamings returns the file once for each of its fields, with that field renamed in all lines.
func renamings(file string) map[string]string {
	all := map[string]string{}
	if header, rows, _ := strings.Cut(file, "\n"); !strings.ContainsAny(header, "{[ \t") {
		names := strings.Split(header, ",")
		for i, name := range names {
			all[name] = strings.Join(slices.Replace(slices.Clone(names), i, i+1, unknownWord), ",") + "\n" + rows
		}
		return all
	}
	for _, m := range quotedName.FindAllStringSubmatch(file, -1) {
		all[m[1]] = strings.ReplaceAll(file, m[0], `"`+unknownWord+`":`)
	}
	for _, m := range keyword.FindAllStringSubmatch(file, -1) {
		all[m[1]] = strings.ReplaceAll(file, ":"+m[1]+" ", ":"+unknownWord+" ")
	}
	return all
}

// checkRenamings fails the test if renaming a field reverses the verdict on a file, which it returns.
func checkRenamings(t *testing.T, file string, o Options) (verdict string) {
	t.Helper()
	verdict, _ = outputOf(JudgeReader(strings.NewReader(file), "h", o))
	opposite, hasVerdict := map[string]string{"valid": "invalid", "invalid": "valid"}[verdict]
	if !hasVerdict {
		return verdict
	}
	all := renamings(file)
	for _, name := range slices.Sorted(maps.Keys(all)) {
		if got, _ := outputOf(JudgeReader(strings.NewReader(all[name]), "h", o)); got == opposite {
			t.Errorf("with the field %s renamed, this %s history of the model %s is %s:\n%s", name, verdict, o.Model,
				got, all[name])
		}
	}
	return verdict
}

var renameSeeds = flag.Int("schism.rename-seeds", 3, "the number of histories for each model and layout")

func TestRenamedFieldNeverReversesAVerdict(t *testing.T) {
	formats := []func([]fields) string{jsonLines, ednLines, csvTable}
	verdicts := map[string]int{}
	for stream, m := range Models() {
		if m.Levels == nil || m.Name == "etcd" { // these read only the fixed fields of schism's and etcd's own files
			continue
		}
		o := Options{Model: m.Name}
		if m.Name == "bank" {
			o.Initial = "1=50,2=50"
		}
		random := rand.New(rand.NewPCG(1, uint64(stream)))
		for _, layout := range slices.Sorted(maps.Keys(lineLayouts)) {
			for n := range *renameSeeds {
				var lines []fields
				for i, op := range drawSerialHistory(m.Name, random) {
					lines = append(lines, lineLayouts[layout](i, op)...)
				}
				verdicts[checkRenamings(t, formats[n%len(formats)](lines), o)]++
			}
		}
	}
	if verdicts["valid"] == 0 || verdicts["invalid"] == 0 {
		t.Errorf("want valid and invalid histories, not %v", verdicts)
	}
	t.Log(verdicts)
}
