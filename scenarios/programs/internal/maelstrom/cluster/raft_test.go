package cluster

import (
	"fmt"
	"testing"

	"schism/scenarios/internal/observe/raftrules"
	"schism/scenarios/programs/internal/maelstrom/protocol"
	"schism/scenarios/programs/internal/raftwire"
	"schism/sim"
)

func TestRepliesCountOnlyForACertainRequest(t *testing.T) {
	ask := func(from, ids string, term int) string {
		return fmt.Sprintf(`{"src":%q,"dest":"n1","body":{"type":"request_vote",%s"term":%d,`+
			`"last_log_index":0,"last_log_term":0}}`+"\n", from, ids, term)
	}
	grant := func(to, ids string) string {
		return fmt.Sprintf(`{"src":"n1","dest":%q,"body":{"type":"request_vote_res",%s"term":4,`+
			`"vote_granted":true}}`+"\n", to, ids)
	}
	const id, answer, unset = `"msg_id":1,`, `"in_reply_to":1,`, `"in_reply_to":0,`
	first := ask("n2", id, 4) + grant("n2", answer)
	for name, c := range map[string]struct {
		lines    string
		isPaired bool
	}{
		"plain":        {ask("n3", id, 4) + grant("n3", answer), true},
		"retry":        {ask("n3", id, 4) + ask("n3", id, 4) + grant("n3", answer), true},
		"ID 0":         {ask("n3", `"msg_id":0,`, 4) + grant("n3", unset), true},
		"unset field":  {ask("n3", id+unset, 4) + grant("n3", answer), true},
		"reused ID":    {ask("n3", id, 5) + ask("n3", id, 4) + grant("n3", answer), false},
		"no reference": {ask("n3", "", 4) + grant("n3", ""), false},
		"only zeros":   {ask("n3", `"msg_id":0,`+unset, 4) + grant("n3", unset), false},
	} {
		names, _ := raftwire.ParseNames(nil)
		transcript := raftrules.NewTranscript(3)
		feed := newRaftFeed(names, transcript)
		messages, err := new(protocol.Reader).Read([]byte(first + c.lines))
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range messages {
			from, _ := sim.ParseNodeID(m.Src)
			to, _ := sim.ParseNodeID(m.Dest)
			feed.send(from, to, m, raftrules.Moment{})
		}
		if r := transcript.Check(); (len(r.Alarms) > 0) != c.isPaired || (len(r.Gaps) > 0) == c.isPaired {
			t.Errorf("%s: %+v", name, r)
		}
	}
}
