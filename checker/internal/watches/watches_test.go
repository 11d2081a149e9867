package watches

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"schism/checker"
	"schism/checker/internal/etcdreport"
	"schism/checker/model"
	"schism/checker/record"
)

// operations has three writes in the form of etcd's robustness tests: x is 1, then 2, and then deleted.
const operations = `{"ClientId":1,"Input":{"Type":"txn","Txn":{"OperationsOnSuccess":[{"Type":"put-operation",
 "Put":{"Key":"x","Value":{"Value":"1","Hash":0},"LeaseID":0}}]}},"Call":1,
 "Output":{"Txn":{"Failure":false,"Results":[{"Deleted":0}]},"Revision":2,"Error":""},"Return":2}
{"ClientId":1,"Input":{"Type":"txn","Txn":{"OperationsOnSuccess":[{"Type":"put-operation",
 "Put":{"Key":"x","Value":{"Value":"2","Hash":0},"LeaseID":0}}]}},"Call":3,
 "Output":{"Txn":{"Failure":false,"Results":[{"Deleted":0}]},"Revision":3,"Error":""},"Return":4}
{"ClientId":1,"Input":{"Type":"txn","Txn":{"OperationsOnSuccess":[{"Type":"delete-operation",
 "Delete":{"Key":"x"}}]}},"Call":5,
 "Output":{"Txn":{"Failure":false,"Results":[{"Deleted":1}]},"Revision":4,"Error":""},"Return":6}
`

// event returns an event as watch.json has it.
func event(kind, key, value string, revision int) string {
	return fmt.Sprintf(`{"Type":"%s-operation","Key":"%s","Value":{"Value":"%s","Hash":0},"Revision":%d}`, kind, key,
		value, revision)
}

func TestEachRuleOfWatches(t *testing.T) {
	one, two, three := event("put", "x", "1", 2), event("put", "x", "2", 3), event("delete", "x", "", 4)
	for name, test := range map[string]struct {
		events []string
		want   string // "" is valid
	}{
		"all events":                  {[]string{one, two, three}, ""},
		"the beginning":               {[]string{one, two}, ""},
		"a write without a reply":     {[]string{one, two, three, event("put", "y", "5", 5)}, ""},
		"events go back":              {[]string{two, one}, "comes after revision 3"},
		"an event comes twice":        {[]string{one, one}, "comes twice"},
		"another value":               {[]string{event("put", "x", "9", 2)}, `is the value "9", but elsewhere`},
		"a deletion that was none":    {[]string{event("delete", "x", "", 2)}, "is a deletion, but"},
		"another key":                 {[]string{event("put", "y", "1", 2)}, "the write with this revision did not"},
		"a revision before the start": {[]string{event("put", "x", "1", 0)}, "was not requested"},
		"a missing event":             {[]string{one, three}, `revision 3 of "x" is missing`},
		"a missing event at the top":  {[]string{two, three}, `revision 2 of "x" is missing`},
	} {
		t.Run(name, func(t *testing.T) {
			h, err := record.Read(strings.NewReader(operations))
			if err != nil {
				t.Fatal(err)
			}
			watches, err := record.ReadWatches(strings.NewReader(`{"Request":{"Key":"","Revision":1,"WithPrefix":true},
				"Responses":[{"Events":[` + strings.Join(test.events, ",") + `],"Revision":9}]}`))
			if err != nil {
				t.Fatal(err)
			}
			report := Judge(h.Ops, watches)
			if valid := report.Verdict == checker.Valid; valid != (test.want == "") ||
				!strings.Contains(report.Reason, test.want) {
				t.Errorf("got %s, want %q", report, test.want)
			}
		})
	}
}

func TestEachRuleOfResponses(t *testing.T) {
	put := func(key string, revision int64) record.WatchResponse {
		return record.WatchResponse{Events: []record.WatchEvent{{Key: key, Value: "1", Revision: revision}}}
	}
	for _, test := range []struct {
		want      string
		responses []record.WatchResponse
	}{
		{"the first change has 2", []record.WatchResponse{put("x", 1)}},
		{"split over two responses", []record.WatchResponse{put("x", 2), put("y", 2)}},
		{"comes after the progress notification", []record.WatchResponse{{Progress: 2}, put("x", 2)}},
		{"notification for revision 2 comes after", []record.WatchResponse{put("x", 3), {Progress: 2}}},
	} {
		t.Run(test.want, func(t *testing.T) {
			w := record.Watch{Prefix: true, Responses: test.responses}
			for _, response := range test.responses {
				w.Events = append(w.Events, response.Events...)
			}

			report := Judge(nil, []record.Watch{w})
			if report.Verdict != checker.Invalid || !strings.Contains(report.Reason, test.want) {
				t.Errorf("got %s", report)
			}
		})
	}
}

// FuzzReadWatches: whatever the files, the watches are judged, or there is an error.
func FuzzReadWatches(f *testing.F) {
	f.Add([]byte(operations), []byte(`{"Request":{"Key":"","Revision":1,"WithPrefix":true},"Responses":[{"Events":[`+
		event("put", "x", "1", 2)+`]}]}`))
	f.Fuzz(func(t *testing.T, history, watched []byte) {
		etcd, _ := model.Find("etcd")
		h, err := record.ReadModel(bytes.NewReader(history), etcd)
		if err != nil {
			return
		}
		all, err := record.ReadWatches(bytes.NewReader(watched))
		if err != nil {
			return
		}
		if Judge(h.Ops, all).Verdict == checker.Valid && etcdreport.Replayable(h.Ops) {
			etcdreport.Judge(h.Ops, all, checker.Options{Budget: 1000})
		}
	})
}
