package explain

import (
	"fmt"
	"sync"
	"testing"

	"schism/raft/kvapi"
	"schism/sim"
	"schism/sim/wire"
)

type note struct{ text string }

func (*note) Kind() string                 { return "Note" }
func (m *note) String() string             { return m.text }
func (*note) Fold(d sim.Digest) sim.Digest { return d }

type shared struct {
	sync.Mutex
	counts map[string]int
}

type part struct {
	owner *keeper
	vote  sim.NodeID
}

type keeper struct {
	part
	term    int
	cells   map[string]struct{ Value []byte }
	seen    map[[1]int]bool
	members map[sim.NodeID]struct{}
	log     []any
	pending *note
	stats   *shared
}

func (*keeper) Step(sim.Time, sim.Event, *sim.Effects) {}

func TestFieldsAreTheOwnStateOfAMachine(t *testing.T) {
	k := &keeper{term: 2, cells: map[string]struct{ Value []byte }{"y": {[]byte("1.2")}, "x": {[]byte("1.1")}},
		seen: map[[1]int]bool{{1}: true}, members: map[sim.NodeID]struct{}{sim.Server(3): {}}, log: []any{nil, "a"},
		pending: &note{"1.3"}, stats: &shared{counts: map[string]int{"x": 1}}}
	k.part = part{k, sim.Server(2)}
	before, isWhole := fieldsOf(k)
	const want = `[{vote n2} {term 2} {cells["x"].Value 1.1} {cells["y"].Value 1.2} {members[n3] true} {log[1] a}]`
	if got := fmt.Sprint(before); got != want || !isWhole {
		t.Errorf("got %s, %v", got, isWhole)
	}
	after, _ := fieldsOf(&keeper{term: 2, log: []any{nil, "b"}})
	if got := fmt.Sprint(forgotten(before, after)); got != `[vote=n2 cells["x"] members[n3] log[1]=a]` {
		t.Errorf("a restart forgets %s", got)
	}
	if _, isWhole := fieldsOf(&keeper{log: make([]any, maxFields)}); isWhole {
		t.Error("a machine of any size is read")
	}
}

func TestPrivateFieldsOfSchismAreNotNamed(t *testing.T) {
	buffer := wire.NewDecoder([]byte("private"))
	fields, _ := fieldsOf(&keeper{log: []any{buffer, kvapi.KeyValue{Key: "x"}}})
	if got := fmt.Sprint(fields); got != "[{log[1].Key x}]" {
		t.Errorf("got %q, want only the exported field", got)
	}
}

func TestBinaryFieldShowsOnlyItsSize(t *testing.T) {
	for _, tt := range []struct{ name, text, want string }{
		{"control characters", "O\x00\x01", "<3 bytes>"},
		{"no UTF-8", "a\xff", "<2 bytes>"},
		{"text", "grün\n", `"grün\n"`},
	} {
		t.Run(tt.name, func(t *testing.T) {
			if got := fieldText(tt.text); got != tt.want {
				t.Errorf("got %s, want %s", got, tt.want)
			}
		})
	}
}
