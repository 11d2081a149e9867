package programs

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"schism/checker/model"
	"schism/scenarios/harness"
	"schism/scenarios/internal/clients/padding"
	"schism/scenarios/internal/clients/promise"
	"schism/scenarios/programs/internal/request"
	"schism/scenarios/services"
)

// requestTemplates holds the part that HTTP and Redis clients have in common: a template for each operation.
type requestTemplates struct {
	workload  services.Workload
	templates map[string]string
	replies   replyPatterns
	// surveyed holds the Keys and Operations that the workload would have without its promises.
	surveyed services.Workload
	// listed holds the operations that the test names. putsOffDequeues is set if workload lacks dequeues only because
	// of its level.
	listed          []string
	putsOffDequeues bool
	// spreadsKeys is set if the Keys of workload are a default, and not the user's.
	spreadsKeys bool
	// memo is nil, except in the copy for a run.
	memo *padding.Memo
}

// modelsByOperation names the model that an operation implies, in the order in which they are tried.
var modelsByOperation = [][2]string{{"write", "kv"}, {"cas", "kv"}, {"append", "log"}, {"increment", "counter"},
	{"enqueue", "queue"}, {"transfer", "bank"}, {"acquire", "mutex"}, {"txn", "list-append"}}

// inferModel returns the model of w, which may follow from the operations that have templates.
func inferModel(w services.Workload, templates map[string]string) (string, error) {
	for _, pair := range modelsByOperation {
		if _, ok := templates[pair[0]]; ok || w.Model != "" {
			return cmp.Or(w.Model, pair[1]), nil
		}
	}
	if _, ok := templates["add"]; ok {
		return "", fmt.Errorf(`want Workload.Model: "set" or "counter"`)
	}
	return "kv", nil
}

// check completes the workload, and checks the templates, which come from the named field.
func (t *requestTemplates) check(field string) error {
	w := &t.workload
	names := slices.Sorted(maps.Keys(t.templates))
	if i := slices.Index(names, "read"); i > 0 {
		names[0], names[i] = names[i], names[0] // the simplest operation comes first
	}
	if err := (services.Workload{Model: w.Model, Operations: names}).Check(); err != nil {
		return fmt.Errorf("in %s: %s", field, strings.Replace(err.Error(), " in Workload.Operations", "", 1))
	}
	t.surveyed = *w
	t.surveyed.Promises = nil
	t.surveyed.Operations = operationsOf(&t.surveyed, names)
	hasOperations := len(w.Operations) > 0
	w.Operations = operationsOf(w, names)
	t.putsOffDequeues = !hasOperations && w.Model == "queue" && !slices.Contains(w.Operations, "dequeue")
	if err := w.Check(); err != nil {
		return err
	}
	needed := map[string][]string{"queue": {"dequeue"}, "mutex": {"acquire", "release"},
		"list-append": {"txn"}}[w.Model]
	if needed == nil {
		needed = []string{"read"} // for the final reads
	}
	for _, name := range slices.Concat(needed, w.Operations) {
		template, ok := t.templates[name]
		if !ok {
			return fmt.Errorf("want a template for the operation %s in %s", name, field)
		}
		template, path, _ := strings.Cut(template, pathArrow)
		_, pathErr := request.Pattern(request.ShapeOf(w.Model, model.Request{Do: name}), path)
		manyKeys := w.Model == "kv" || len(w.Keys) > 0 && slices.Max(w.Keys) > 1
		if err := cmp.Or(pathErr, request.Check(name, template, manyKeys)); err != nil {
			return fmt.Errorf("in %s[%q]: %w", field, name, err)
		}
	}
	return nil
}

// operationsOf returns the operations that the clients of w draw, given the names of those that have templates.
func operationsOf(w *services.Workload, names []string) []string {
	isTotalQueue := func(p services.Promise) bool { return p.Level == "total-queue" }
	switch {
	case len(w.Operations) > 0:
		return w.Operations
	case w.Level == "total-queue" || slices.ContainsFunc(w.Promises, isTotalQueue):
		return []string{"enqueue"}
	}
	return names
}

// workloadOf returns the workload of a run. The operations of a survey must not depend on the promises, or the commands
// that it has printed would show other runs once the user has pasted them.
func (t *requestTemplates) workloadOf(r *harness.Run) services.Workload {
	w := t.workload
	if t.putsOffDequeues {
		w.Operations = nil // package services draws them
	}
	if harness.PromisesOf(r).IsSurvey {
		w.Keys = t.surveyed.Keys
		w.Operations = t.surveyed.Operations
	}
	return w
}

// ready implements clients.
func (t *requestTemplates) ready() *promise.Workload {
	stated := t.workload
	if t.spreadsKeys {
		stated.Keys = nil
	}
	w := stated.Service().Ready
	w.Operations = slices.Concat(w.Operations, t.listed)
	return w
}

// returnsPosition reports whether the reply to r must be its position; see services.Workload.UniquePositions.
func (t *requestTemplates) returnsPosition(r model.Request) bool {
	return t.workload.UniquePositions && (r.Do == "append" || r.Do == "enqueue")
}

// level returns the level that holds without faults.
func (t *requestTemplates) level() string { return firstLevel(&t.workload) }

// firstLevel returns the level of w under the mildest faults.
func firstLevel(w *services.Workload) string {
	if len(w.Promises) > 0 && w.Promises[0].Level != "" {
		return w.Promises[0].Level
	}
	return cmp.Or(w.Level, "linearizable")
}

// spreadKeys gives most runs of a linearizable key-value cluster many keys, unless the user has chosen them. With three
// keys, a value that one server has lost is overwritten long before that server leads and answers a read. Three keys
// remain the best way to see a stale read. A single server gets many keys only if it has an operator, whose compactions
// may lose old values.
func (b *blueprint) spreadKeys() {
	const few, many = 3, 48
	t := b.templates()
	if t == nil || slices.Max(b.sizes) == 1 && len(b.operator.described) == 0 || b.writesBlanks() {
		return
	}
	t.spreadsKeys = len(t.workload.Keys) == 0
	for _, w := range []*services.Workload{&t.workload, &t.surveyed} {
		if w.Model == "kv" && firstLevel(w) == "linearizable" && len(w.Keys) == 0 {
			w.Keys = []int{few, many, many}
		}
	}
}

// pathArrow precedes the path into the reply at the end of a template.
const pathArrow = " -> "

// nameOf returns the name of the template for r.
func (t *requestTemplates) nameOf(r model.Request) string {
	if _, ok := t.templates["increment"]; ok && r.Do == "add" && r.Value == "1" {
		return "increment"
	}
	return r.Do
}

// requestOf returns an operation of a client as a request, with its values in full.
func requestOf(op any, client string) model.Request { return requestWith(nil, op, client) }

// requestWith is requestOf with the memo of a run, which may be nil.
func requestWith(memo *padding.Memo, op any, client string) model.Request {
	r, _ := op.(model.Request)
	if kv, ok := op.(harness.KVOp); ok && kv.Put {
		return model.Request{Do: "write", Key: kv.Key, Value: kv.Value, Client: client}
	} else if ok {
		return model.Request{Do: "read", Key: kv.Key, Client: client}
	}
	r.Client = client
	return memo.Expand(r)
}

// outputOf returns a reply in the type that belongs to op. memo may be nil.
func outputOf(memo *padding.Memo, op any, reply model.Reply) any {
	if _, ok := op.(harness.KVOp); ok {
		return reply.Value
	}
	return memo.Contract(reply)
}
