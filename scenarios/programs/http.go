package programs

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"schism/scenarios/harness"
	"schism/scenarios/programs/internal/node"
	"schism/sim"
)

// HTTP describes the clients of a key-value service over HTTP/1.1 without TLS. Port, Get and Put are required.
//
// A status of 2xx is success, and 404 for a get is a key without a value. A redirect other than 303 is followed with
// the same method and body. After any other status, the outcome of a put is unknown.
type HTTP struct {
	Port int
	// Get and Put are a method, a path and an optional body, with the placeholders {key} and {value}:
	//
	//	GET /kv/{key}
	//	PUT /kv/{key} {value}
	//	POST /set {"key": "{key}", "value": "{value}"}
	Get, Put string
	// Header holds further headers of each request. If a body is a JSON object or a form, Content-Type has a default.
	Header map[string]string
	// Value returns the value in the body of a successful get. The default is the body without surrounding space.
	Value func(body []byte) (string, error)
	// Refused lists the statuses with which a server declares that it has not done an operation and never will, for
	// example because it does not lead.
	Refused []int
	// Service draws and judges the operations. Nil means scenarios.KV(3).
	Service *harness.ServiceOf[harness.KVOp, string]
}

// splitRequest returns the parts of HTTP.Get or HTTP.Put.
func splitRequest(template string) (method, target, body string) {
	method, rest, _ := strings.Cut(template, " ")
	target, body, _ = strings.Cut(rest, " ")
	return method, target, body
}

func (h HTTP) check() (*Program, error) {
	if h.Port < 1 || h.Port > 65535 {
		return nil, fmt.Errorf("HTTP.Port: want a port from 1 to 65535, not %d", h.Port)
	}
	for _, r := range [...]struct{ field, text, example, words string }{
		{"Get", h.Get, "GET /kv/{key}", "{key}"}, {"Put", h.Put, "PUT /kv/{key} {value}", "{key} and {value}"},
	} {
		words := slices.Compact(slices.Sorted(slices.Values(placeholder.FindAllString(r.text, -1))))
		if !regexp.MustCompile(`^[A-Z]+ /`).MatchString(r.text) || strings.Join(words, " and ") != r.words {
			return nil, fmt.Errorf("HTTP.%s: want a request with %s, such as %q, not %q", r.field, r.words, r.example,
				r.text)
		}
	}
	return nil, nil
}

func (h HTTP) service(r *node.Run, _ func(sim.NodeID) *node.Program) harness.Service {
	y := harness.KV(3)
	if h.Service != nil {
		y = *h.Service
	}
	protocol := &node.HTTP{Port: h.Port, Header: http.Header{}, Request: h.request, Result: h.result}
	if _, _, body := splitRequest(h.Put); json.Valid([]byte(body)) {
		protocol.Header.Set("Content-Type", "application/json")
	} else if strings.Contains(body, "={value}") {
		protocol.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	}
	for name, value := range h.Header { // order: fills a map
		protocol.Header.Set(name, value)
	}
	return over(y, func(id sim.NodeID) node.Transport { return node.NewHTTPTransport(r, id, protocol) })
}

func (h HTTP) request(input any) (method, target, body string) {
	op := input.(harness.KVOp)
	if method, target, body = splitRequest(h.Get); op.Put {
		method, target, body = splitRequest(h.Put)
	}
	fill := func(template, key, value string) string {
		return strings.ReplaceAll(strings.ReplaceAll(template, "{key}", key), "{value}", value)
	}
	return method, fill(target, url.QueryEscape(op.Key), url.QueryEscape(op.Value)), fill(body, op.Key, op.Value)
}

func (h HTTP) result(input any, status int, body []byte) (any, sim.Outcome, error) {
	switch put := input.(harness.KVOp).Put; {
	case slices.Contains(h.Refused, status):
		return nil, sim.Failed, nil
	case status == http.StatusNotFound && !put, status/100 == 2 && put:
		return "", sim.OK, nil
	case status/100 != 2:
		return nil, sim.Unknown, nil
	case h.Value == nil:
		return strings.TrimSpace(string(body)), sim.OK, nil
	}
	value, err := h.Value(body)
	if err != nil {
		return nil, sim.Unknown, fmt.Errorf("HTTP.Value: %w", err)
	}
	return value, sim.OK, nil
}
