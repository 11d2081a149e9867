package harness

import (
	"slices"

	"schism/sim"
)

// markPinnedWatchMoved is the mark with which the clients of the built-in stores record that a pinned watch has left
// its server.
const markPinnedWatchMoved = "pinned-watch-moved"

// noticeMovedWatches adds a notice if a pinned watch has moved. A test of that watch's server may then prove nothing.
func (h *host) noticeMovedWatches(r *Report) {
	isMove := func(m sim.Reached) bool { return m.Mark == markPinnedWatchMoved }
	if h.hasCalls && slices.ContainsFunc(r.Reached, isMove) {
		r.notice("a watch that was pinned to one server has moved to another with the connection " +
			"of its client, so its later events come from there")
	}
}
