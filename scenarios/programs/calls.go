package programs

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"schism/checker/model"
	"schism/scenarios/programs/internal/node"
	"schism/scenarios/programs/internal/request"
	"schism/sim/printable"
)

// This file refuses the calls of a script whose keys or values the clients cannot send or compare exactly.

// callCheck returns an error if the clients of a run must refuse a call with the given input.
type callCheck func(input any) error

// checkJSONCall is the [callCheck] of clients that are programs, which get their operations as JSON.
func checkJSONCall(input any) error {
	r := requestOf(input, "")
	texts := []string{r.Key, r.Value, r.Old, r.From, r.To}
	for _, a := range r.Txn {
		texts = append(texts, a.Key, a.Value)
	}
	if i := slices.IndexFunc(texts, func(text string) bool { return !utf8.ValidString(text) }); i >= 0 {
		return fmt.Errorf("want UTF-8, not %s, since the client's program gets the operation as JSON",
			printable.Excerpt(texts[i]))
	}
	return nil
}

// keyNames maps the name by which the servers know a key to the first key of a run that has had that name.
type keyNames map[string]string

// add returns an error if the servers would take a key for another one.
func (k keyNames) add(key, name string) error {
	if other, isTaken := k[name]; isTaken && other != key {
		return fmt.Errorf("the keys %s and %s would both reach the server as %s", printable.Excerpt(other),
			printable.Excerpt(key), printable.Excerpt(name))
	}
	k[name] = key
	return nil
}

// reader returns the operation that reads the values of the workload.
func (t *requestTemplates) reader() model.Request {
	switch t.workload.Model {
	case "queue":
		return model.Request{Do: "dequeue"}
	case "list-append":
		return model.Request{Do: "txn"}
	}
	return model.Request{Do: "read"}
}

// checkValues returns an error if check does so for a value of r that a read can return. Amounts are not such values.
func (t *requestTemplates) checkValues(r model.Request, check func(value string) error) error {
	if t.workload.Model == "counter" || t.workload.Model == "bank" {
		return nil
	}
	values := []string{r.Value}
	for _, a := range r.Txn {
		values = append(values, a.Value)
	}
	for _, value := range slices.DeleteFunc(values, func(value string) bool { return value == "" }) {
		if err := check(value); err != nil {
			return fmt.Errorf("a read could not recognize the value %s: %w", printable.Excerpt(value), err)
		}
	}
	return nil
}

// checkMeaning returns an error if reply, which consists of a value, has another meaning in the run.
func (t *requestTemplates) checkMeaning(run *node.Run, reply string) error {
	read := t.reader()
	if _, _, isClassified := t.replies.classify(request.Single, read, reply); isClassified {
		return fmt.Errorf("Replies gives the reply %s another meaning", printable.Excerpt(reply))
	}
	// The learned meanings ignore numbers, and do not apply to a value that looks like a drawn one.
	isLearned := run.Replies != nil && !strings.ContainsAny(strings.TrimPrefix(reply, okPrefix), "0123456789") &&
		(run.Replies.IsAbsence(reply) || run.Replies.IsError(reply))
	if isLearned {
		return fmt.Errorf("the servers also reply %s if they have no value to return", printable.Excerpt(reply))
	}
	return nil
}

// okPrefix precedes the body of a successful response in the text that Replies matches.
const okPrefix = "200 "

// callCheck returns the check for the calls of a run.
func (c *httpClients) callCheck(run *node.Run) callCheck {
	names := keyNames{}
	return func(input any) error {
		r := requestOf(input, "")
		read := c.reader()
		read.Key = r.Key
		own := splitRequest(c.templates[c.nameOf(r)])
		ofRead := splitRequest(c.templates[read.Do])
		if err := cmp.Or(c.checkRequest(own, r), c.checkRequest(ofRead, read)); err != nil {
			return err
		}

		name := request.KeyAtServer(ofRead.target, ofRead.body, r.Key)
		if strings.Contains(r.Key, " ") && request.KeyAtServer(own.target, own.body, r.Key) != name {
			return fmt.Errorf("the space in the key %s would become a plus sign in only one of its requests, which "+
				"has {key} in the path of the URL", printable.Excerpt(r.Key))
		}
		err := c.checkValues(r, func(value string) error { return c.checkReadable(run, ofRead.path, value) })
		if err != nil {
			return err
		}
		return names.add(r.Key, name)
	}
}

// checkRequest returns an error unless the template t carries the arguments of r exactly.
func (c *httpClients) checkRequest(t httpTemplate, r model.Request) error {
	if err := request.CheckTarget(t.target, r); err != nil {
		return err
	}
	if isEscaped := request.ContentType(t.body) == request.FormType && !c.plain; isEscaped {
		return nil
	}
	return request.CheckBody(t.body, r)
}

// checkReadable returns an error unless a read with the given path into its reply would return exactly value.
func (c *httpClients) checkReadable(run *node.Run, path, value string) error {
	shape := request.ShapeOf(c.workload.Model, c.reader())
	if c.Value != nil && shape == request.Single {
		return nil // the form of the reply is the test's own
	}
	if err := request.CheckReadable(shape, path, value); err != nil {
		return err
	}
	if path == "" && shape == request.Single {
		return c.checkMeaning(run, okPrefix+value)
	}
	return nil
}

// callCheck returns the check for the calls of a run. The protocol itself carries any bytes.
func (c *redisClients) callCheck(run *node.Run) callCheck {
	names := keyNames{}
	shape := request.ShapeOf(c.workload.Model, c.reader())
	checkReadable := func(value string) error {
		switch {
		case shape == request.Lists:
			return request.CheckElement(value)
		case shape != request.Single:
			return nil
		}
		return c.checkMeaning(run, value)
	}
	return func(input any) error {
		r := requestOf(input, "")
		if err := c.checkValues(r, checkReadable); err != nil {
			return err
		}
		return names.add(r.Key, request.KeyAtServer("", c.templates[c.reader().Do], r.Key))
	}
}
