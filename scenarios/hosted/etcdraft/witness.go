package etcdraft

import (
	"schism/checker/kvspec"
	"schism/raft/kvapi"
	"schism/raft/mvcc"
	"schism/sim"
)

// witness records all changes of the stores in the order of revisions. They show the judge which operations without
// an answer were done.
type witness struct {
	seen   kvapi.Revision
	events []kvapi.Event
}

// record adds the changes of a store that no other store has made before.
func (w *witness) record(store *mvcc.Store) {
	if store.Revision() <= w.seen {
		return
	}
	news := mvcc.Window{From: max(w.seen, store.Compacted()) + 1, To: store.Revision(), Span: kvapi.Prefix("")}
	w.events, _ = store.Events(news, w.events)
	w.seen = news.To
}

// told returns the changes in the form of one watch response.
func (w *witness) told() []kvspec.Told {
	return []kvspec.Told{{Seq: sim.StillOpen, Response: &kvapi.WatchResponse{Events: w.events}}}
}
