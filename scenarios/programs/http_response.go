package programs

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"net/http"
	"slices"

	"schism/checker/model"
	"schism/scenarios/programs/internal/node"
	"schism/scenarios/programs/internal/request"
	"schism/sim"
)

// noncommittalStatuses lists the statuses with which a healthy server may answer an update both before and after it has
// taken effect.
var noncommittalStatuses = []int{http.StatusAccepted, http.StatusMultiStatus, http.StatusFound, http.StatusSeeOther}

// httpExchange is an operation with the response that it got.
type httpExchange struct {
	request  model.Request
	shape    request.Shape
	template httpTemplate
	// strict is set if a response counts only in the forms that the clients recognize. A request that forms the cluster
	// is in no history, so any sign of success is enough for it.
	strict bool

	status int
	body   []byte
	// reply is the text of the response for patterns.
	reply string
}

// Decode implements [node.Protocol].
func (c *httpClients) Decode(op any, received []byte, closed bool) *node.Answer {
	response, body, err := c.readResponse(received, closed)
	switch {
	case !closed && err != nil:
		return nil
	case err != nil:
		return &node.Answer{Outcome: sim.Unknown, Problem: err.Error()}
	}
	x := c.exchange(op, response.StatusCode, body)
	a := &node.Answer{Problem: response.Status, Reply: x.reply, UnlessLeader: c.replies.needsRole(x.reply)}
	if x.redirects() {
		a.Redirect = response.Header.Get("Location")
		a.MayBeDone = x.strict && x.status == http.StatusFound && x.request.Do != "read"
		if _, isCommand := op.(node.Command); x.losesMethodInGo() && !isCommand {
			a.Followed = func() {
				c.notice(fmt.Sprintf("a server redirects %s with the status %d: the clients repeat the request, but "+
					"Go's http.Client would send a GET without the body; 307 and 308 keep both", x.template.method,
					x.status))
			}
		}
	}
	out, outcome, err := c.result(x)
	a.Outcome = outcome
	if err != nil {
		a.Outcome = sim.Unknown
		a.Problem = err.Error()
	} else if outcome == sim.OK {
		a.Output = outputOf(c.memo, op, out)
	}
	a.Noncommittal = x.strict && a.Outcome == sim.Unknown && x.shape == request.Ack &&
		slices.Contains(noncommittalStatuses, x.status)
	return a
}

// readResponse returns the final response and its body. Any number of interim responses, such as 103 Early Hints, may
// precede it (RFC 9110, section 15.2).
func (c *httpClients) readResponse(received []byte, closed bool) (*http.Response, []byte, error) {
	source := bytes.NewReader(received)
	reader := bufio.NewReaderSize(source, 256)
	for {
		response, err := http.ReadResponse(reader, nil)
		if err != nil {
			return nil, nil, err
		}
		if response.StatusCode/100 != 1 || response.StatusCode == http.StatusSwitchingProtocols {
			rest := received[len(received)-source.Len()-reader.Buffered():]
			if !closed && !mayBeComplete(response, rest) {
				return nil, nil, io.ErrUnexpectedEOF
			}
			body, err := io.ReadAll(response.Body)
			return response, body, err
		}
	}
}

// mayBeComplete reports whether the bytes after the header of a response can hold its whole body while the connection
// is open. A large body arrives in hundreds of segments, and must not be copied for each of them.
func mayBeComplete(response *http.Response, rest []byte) bool {
	switch {
	case response.Body == http.NoBody:
		return true
	case response.TransferEncoding != nil: // an empty line follows the last chunk
		return bytes.Contains(rest, []byte("\n\r\n"))
	}
	return response.ContentLength >= 0 && int64(len(rest)) >= response.ContentLength
}

// exchange pairs an operation with its response.
func (c *httpClients) exchange(op any, status int, body []byte) *httpExchange {
	r := requestWith(c.memo, op, "")
	template := c.templates[c.nameOf(r)]
	command, isCommand := op.(node.Command)
	if isCommand {
		template = string(command)
	}
	return &httpExchange{request: r, shape: request.ShapeOf(c.workload.Model, r), template: splitRequest(template),
		strict: !isCommand, status: status, body: body,
		reply: fmt.Sprintf("%d %s", status, bytes.TrimSpace(body))}
}

// redirects reports whether the status asks the client to send the same request to another address.
func (x *httpExchange) redirects() bool {
	if !x.strict {
		return x.status/100 == 3 && x.status != http.StatusSeeOther
	}
	switch x.status {
	case http.StatusMovedPermanently, http.StatusFound, http.StatusTemporaryRedirect, http.StatusPermanentRedirect:
		return true
	case http.StatusSeeOther: // it asks for a GET
		return x.request.Do == "read" && x.template.method == http.MethodGet
	}
	return false
}

// losesMethodInGo reports whether package net/http would follow the redirect with another method.
func (x *httpExchange) losesMethodInGo() bool {
	return (x.status == http.StatusMovedPermanently || x.status == http.StatusFound) &&
		x.template.method != http.MethodGet && x.template.method != http.MethodHead
}

// succeeds reports whether the status means that the operation is done, and that the body is its whole result.
func (c *httpClients) succeeds(x *httpExchange) bool {
	switch {
	case c.declaresDone(x):
		return true
	case !x.strict:
	case x.status == http.StatusAccepted:
		// The operation may take effect later (RFC 9110, section 15.3.3), which only these levels allow.
		return x.shape == request.Ack && (c.level() == "eventual" || c.level() == "convergent")
	case x.status == http.StatusPartialContent, x.status == http.StatusMultiStatus:
		return false
	}
	return x.status/100 == 2
}

// declaresDone reports whether Replies.Done matches the response. The body of a redirect is never the result of a read.
func (c *httpClients) declaresDone(x *httpExchange) bool {
	return c.replies.isDone(x.reply) && (x.shape == request.Ack || x.status/100 == 2)
}

// result interprets a response that is not followed.
func (c *httpClients) result(x *httpExchange) (out model.Reply, o sim.Outcome, err error) {
	r := x.request
	if out, outcome, ok := c.replies.classify(x.shape, r, x.reply); ok {
		return out, outcome, nil
	}
	notFound := x.status == http.StatusNotFound
	declines := x.status == http.StatusConflict || x.status == http.StatusPreconditionFailed
	switch {
	case slices.Contains(c.Refused, x.status):
		return out, sim.Failed, nil
	case notFound && x.shape != request.Ack && x.shape != request.Lists:
	case notFound && r.Do == "delete", declines && request.MayDecline(r) && r.Do != "delete":
		out.No = true
	case !c.succeeds(x):
		return out, sim.Unknown, nil
	case c.Value != nil && x.shape == request.Single:
		out.Value, err = c.Value(x.body)
		if err != nil {
			err = fmt.Errorf("HTTP.Value: %w", err)
		}
	case x.status/100 == 3 && !request.MayDecline(r): // a redirect has no result, whatever the path of the request is
	default:
		if c.returnsPosition(r) {
			r.Do = "append" // the reply to an enqueue is otherwise dropped
		}
		out, err = request.FromBody(x.shape, r, x.body, x.template.path)
		if err == nil && x.strict && !(x.shape == request.Ack && c.declaresDone(x)) {
			err = request.Recognize(x.shape, r, x.body, x.template.path, out)
		}
	}
	return out, sim.OK, err
}
