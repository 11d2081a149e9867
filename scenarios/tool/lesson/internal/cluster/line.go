package cluster

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"schism/sim"
	"schism/sim/printable"
)

// Verb is the kind of a line of work.
type Verb string

// The verbs. lesson.Experiment.Work describes them.
const (
	Create    Verb = "create"
	Put       Verb = "put"
	Delete    Verb = "delete"
	Swap      Verb = "swap"
	Get       Verb = "get"
	GetLocal  Verb = "get local"
	GetSynced Verb = "get synced"
	GetPast   Verb = "get past"
	Watch     Verb = "watch"
	Compact   Verb = "compact"
	Join      Verb = "join"
	Lock      Verb = "lock"
	Store     Verb = "store"
	Connect   Verb = "connect"
)

// form is the syntax of a verb, and its requests in each store. A store without requests skips the line.
type form struct {
	verb            Verb
	syntax          string
	etcd, zooKeeper []string
}

var forms = []form{
	{Create, "create KEY VALUE", []string{"put KEY VALUE"}, []string{"create /KEY VALUE"}},
	{Put, "put KEY VALUE", []string{"put KEY VALUE"}, []string{"set /KEY VALUE", "create /KEY VALUE"}},
	{Delete, "delete KEY", []string{"delete KEY"}, []string{"delete /KEY"}},
	{Swap, "swap KEY OLD VALUE", []string{"txn {value KEY = OLD} then {put KEY VALUE} else {}"}, nil},
	{Get, "get KEY", []string{"get KEY"}, []string{"get /KEY"}},
	{GetLocal, "get KEY local", []string{"get KEY serializable"}, []string{"get /KEY"}},
	{GetSynced, "get KEY synced", []string{"get KEY"}, []string{"sync /KEY", "get /KEY"}},
	{GetPast, "get KEY rev REV", []string{"get KEY rev REV"}, nil},
	{Watch, "watch KEY", []string{"watch KEY id ID"}, []string{"exists /KEY watch"}},
	{Compact, "compact REV", []string{"compact rev REV"}, nil},
	{Join, "join", []string{"lease-grant lease ID ttl 2", "put workers/SELF up lease ID"},
		[]string{`create /workers ""`, "create /workers/SELF up ephemeral"}},
	{Lock, "lock", nil, []string{"create /lock 1 ephemeral"}},
	{Store, "store", nil, []string{string(Store)}},
	{Connect, "connect SERVER", nil, nil},
}

// Line is one operation as the page shows it, which takes one or two requests, or else the choice of a server.
type Line struct {
	// At is the earliest time of the line, and Pause the time to wait after the line before it.
	At              sim.Time
	Pause           time.Duration
	Verb            Verb
	Key, Value, Old string
	Revision        int
	Server          sim.NodeID

	text string
	form *form
}

// String returns the text that ParseLine has read.
func (l Line) String() string { return l.text }

// ParseLine reads a line such as "at 2s put color blue" or "20ms get x".
func ParseLine(text string) (Line, error) {
	rest, timed := strings.CutPrefix(text, "at ")
	first, after, _ := strings.Cut(rest, " ")
	d, err := time.ParseDuration(first)
	if err == nil {
		rest = after
	}
	for i := range forms {
		l := Line{Pause: d, Verb: forms[i].verb, text: text, form: &forms[i]}
		if timed {
			l.At, l.Pause = sim.Time(d), 0
		}
		if d >= 0 && d <= time.Hour && (err == nil || !timed) && l.match(strings.Fields(rest)) {
			return l, nil
		}
	}
	return Line{}, fmt.Errorf(`want an operation such as "at 2s put color blue", not %s`, printable.Excerpt(text))
}

// match reports whether words have the syntax of the line's form, and sets its arguments.
func (l *Line) match(words []string) bool {
	syntax := strings.Fields(l.form.syntax)
	ok := len(words) == len(syntax)
	for i := 0; ok && i < len(words); i++ {
		switch word := words[i]; syntax[i] {
		case "KEY":
			l.Key, ok = word, word == "color" || len(word) == 1 && strings.Contains("xyz", word)
		case "VALUE":
			l.Value = word
		case "OLD":
			l.Old = word
		case "REV":
			l.Revision, _ = strconv.Atoi(word)
			ok = l.Revision > 0
		case "SERVER": // no operation precedes such a line, so it needs a time of its own
			ok = len(word) == 2 && word[0] == 'n' && '1' <= word[1] && word[1] <= '9' && l.At > 0
			if ok {
				l.Server = sim.Server(int(word[1] - '0'))
			}
		default:
			ok = word == syntax[i]
		}
	}
	return ok
}

// Requests returns the requests of a client's line, which has the given index in its work.
func (l Line) Requests(zab bool, client sim.NodeID, index int) []string {
	patterns := l.form.etcd
	if zab {
		patterns = l.form.zooKeeper
	}
	fill := strings.NewReplacer("KEY", l.Key, "VALUE", strconv.Quote(l.Value), "OLD", strconv.Quote(l.Old),
		"REV", strconv.Itoa(l.Revision), "SELF", client.String(), "ID", strconv.Itoa(10*index+client.Number()))
	var requests []string
	for _, p := range patterns {
		requests = append(requests, fill.Replace(p))
	}
	return requests
}
