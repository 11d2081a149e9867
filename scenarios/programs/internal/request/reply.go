package request

import (
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"schism/checker/model"
)

// Shape is the form of the output of an operation.
type Shape uint8

// The shapes.
const (
	// Ack has no content, or a position, token or count, or a Boolean for an operation that can decline.
	Ack Shape = iota
	Single
	List
	Balances
	Lists
)

// ShapeOf returns the shape of the output of r in a model.
func ShapeOf(modelName string, r model.Request) Shape {
	switch {
	case r.Do == "txn":
		return Lists
	case !model.SignatureOf(r.Do).ReturnsValue:
		return Ack
	case modelName == "log" || modelName == "set":
		return List
	case modelName == "bank":
		return Balances
	}
	return Single
}

// MayDecline reports whether r can have the reply No, as a compare-and-set that finds another value does.
func MayDecline(r model.Request) bool { return model.SignatureOf(r.Do).MayDecline }

// FromBody returns the output of r in the body of a successful response. If the path is "", the body is the value
// itself, or a list in JSON or with spaces or commas between its elements; that of an update is ignored. If the path of
// an update leads nowhere, the result is an error: many servers report failures with the status of success. A list
// consists of all matches of a regular expression, and any other output of the first.
func FromBody(shape Shape, r model.Request, body []byte, path string) (model.Reply, error) {
	text := strings.TrimSpace(string(body))
	switch pattern, err := Pattern(shape, path); {
	case err != nil:
		return model.Reply{}, err
	case pattern != nil && shape == Ack:
		return acknowledgement(r, text, pattern)
	case pattern != nil && shape == List:
		return allMatches(r, text, pattern)
	case pattern != nil:
		m := append(pattern.FindStringSubmatch(text), "", "")
		text = m[1]
		body = []byte(m[1])
		path = ""
	}
	switch {
	case text == "" && shape != Lists && shape != Ack, path == "" && shape == Ack:
		return model.Reply{}, nil
	case path == "" && shape == Single:
		return model.Reply{Value: text}, nil
	}
	doc, err := ParseJSON(body)
	if _, isNumber := doc.(json.Number); (err != nil || isNumber) && path == "" && shape == List {
		return model.Reply{Values: strings.FieldsFunc(text, func(r rune) bool {
			return r == ',' || unicode.IsSpace(r)
		})}, nil
	}
	if err == nil {
		doc, err = Follow(doc, path, r)
	}
	if err != nil {
		return model.Reply{}, err
	} else if doc == nil && shape == Ack {
		return model.Reply{}, fmt.Errorf("want a value at the path %s", path)
	}
	if shape == List && strings.Contains(path, "*") {
		doc = flatten(doc)
	}
	return FromValue(shape, r, doc)
}

// allMatches returns the elements in all matches of a pattern. The group of each match holds an element or a list.
func allMatches(r model.Request, text string, pattern *regexp.Regexp) (out model.Reply, _ error) {
	for _, m := range pattern.FindAllStringSubmatch(text, -1) {
		part, err := FromBody(List, r, []byte(m[1]), "")
		if err != nil {
			return model.Reply{}, err
		}
		out.Values = append(out.Values, part.Values...)
	}
	return out, nil
}

// acknowledgement returns the output of an update whose reply must match a pattern. A group holds a Boolean, or the
// position, sum or token.
func acknowledgement(r model.Request, text string, pattern *regexp.Regexp) (model.Reply, error) {
	switch m := pattern.FindStringSubmatch(text); {
	case m == nil:
		return model.Reply{}, fmt.Errorf("want a reply that matches /%s/", pattern)
	case len(m) == 1:
		return model.Reply{}, nil
	case m[1] == "true" || m[1] == "false":
		return FromValue(Ack, r, m[1] == "true")
	default:
		return FromValue(Ack, r, m[1])
	}
}

// FromValue returns the output of r in a value that has the types of [ParseJSON].
func FromValue(shape Shape, r model.Request, doc any) (out model.Reply, err error) {
	if accepted, ok := doc.(bool); ok && shape == Ack && (accepted || MayDecline(r)) {
		return model.Reply{No: !accepted}, nil
	}
	if shape == Ack && MayDecline(r) && (doc == nil || r.Do != "acquire") {
		return out, unexpected("true or false", doc) // as success, a missing field would be a false violation
	}
	switch shape {
	case Ack, Single:
		out.Value, err = scalar(doc)
		if shape == Ack && !slices.Contains([]string{"append", "add", "acquire"}, r.Do) {
			out.Value = ""
		}
	case List:
		out.Values, err = list(doc)
	case Balances:
		out.Values, err = balances(doc)
	case Lists:
		out.Values, err = lists(r, doc)
	}
	return out, err
}

func scalar(doc any) (string, error) {
	switch doc := doc.(type) {
	case nil:
		return "", nil
	case string:
		return doc, nil
	case json.Number:
		return doc.String(), nil
	}
	return "", unexpected("a string or a number", doc)
}

func list(doc any) (values []string, err error) {
	items, ok := doc.([]any)
	if !ok && doc != nil {
		return nil, unexpected("a list", doc)
	}
	for _, item := range items {
		value, err := scalar(item)
		if err != nil {
			return nil, err
		}
		values = append(values, value)
	}
	return values, nil
}

// flatten joins the lists within a list, to which a path with several stars leads.
func flatten(doc any) any {
	items, isList := doc.([]any)
	if !isList {
		return doc
	}
	var flat []any
	for _, item := range items {
		if inner, isList := flatten(item).([]any); isList {
			flat = append(flat, inner...)
		} else {
			flat = append(flat, item)
		}
	}
	return flat
}

// balances returns accounts and their balances in turn. doc is such a list, or an object.
func balances(doc any) ([]string, error) {
	accounts, ok := doc.(map[string]any)
	if !ok {
		return list(doc)
	}
	var pairs []any
	for _, name := range slices.Sorted(maps.Keys(accounts)) {
		pairs = append(pairs, name, accounts[name])
	}
	return list(pairs)
}

// lists returns the results of a transaction. doc has one item for each access: for a read the list, or a triple such
// as ["r", "x", ["1.2"]].
func lists(r model.Request, doc any) ([]string, error) {
	items, _ := doc.([]any)
	if len(items) != len(r.Txn) {
		return nil, unexpected(fmt.Sprint("a list of ", len(r.Txn), ", one for each access"), doc)
	}
	values := make([]string, len(items))
	for i, item := range items {
		if triple, _ := item.([]any); len(triple) == 3 && triple[0] == "r" {
			item = triple[2]
		}
		if r.Txn[i].Write {
			continue
		}
		elements, err := list(item)
		if err != nil {
			return nil, err
		}
		values[i] = strings.Join(elements, " ")
	}
	return values, nil
}

func unexpected(want string, doc any) error {
	text, _ := json.Marshal(doc)
	return fmt.Errorf("want %s, not %.60s", want, text)
}
