package decode

// ordered is a format in which the replies come in the order of the requests, and have no other link to them. Such a
// format embeds a [queue].
type ordered interface {
	expectsReplies() bool
	stopPairing()
}

// queue pairs replies with requests by their order.
//
// The requests in it are always the oldest unanswered ones, without a gap. If a request cannot be added, then no later
// one may be added either, since it would get the reply to the missing one.
type queue struct {
	// open holds the requests of each side that have no reply yet, the oldest first.
	open    [2][]*Message
	stopped bool
}

// push adds a request that the given side has sent.
func (q *queue) push(from Side, request *Message) {
	if len(q.open[from]) == maxOpen {
		q.stopPairing()
	}
	if !q.stopped {
		q.open[from] = append(q.open[from], request)
	}
}

// next returns the request that the next reply of the given side answers, or nil if that is unknown.
func (q *queue) next(from Side) *Message {
	if open := q.open[from.other()]; len(open) > 0 {
		return open[0]
	}
	return nil
}

// pop is like next, and removes the request.
func (q *queue) pop(from Side) *Message {
	request := q.next(from)
	if request != nil {
		q.open[from.other()] = q.open[from.other()][1:]
	}
	return request
}

// stopPairing leaves all later requests without a reply. The requests that are in the queue still get theirs.
func (q *queue) stopPairing() { q.stopped = true }

// expectsReplies reports whether a request may be unanswered.
func (q *queue) expectsReplies() bool {
	return q.stopped || len(q.open[Dialer]) > 0 || len(q.open[Listener]) > 0
}
