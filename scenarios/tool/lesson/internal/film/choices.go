package film

import "schism/sim"

// narrateChoices describes the lines with which the reader has chosen the server of a client.
func (r *recorder) narrateChoices() {
	for c, lines := range r.cluster.Work {
		for _, l := range lines {
			if l.Server != 0 && l.At <= r.End {
				r.now = l.At
				r.say(KindNote, c, "%s now asks %s first.", sim.Client(c+1), l.Server)
			}
		}
	}
}
