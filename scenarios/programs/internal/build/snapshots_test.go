package build

import (
	"sync"
	"testing"
)

func TestNamesInTheSourceShowSnapshots(t *testing.T) {
	for _, tt := range []struct {
		main, line, library string
		want                bool
	}{
		{"kv/main.go", "func (s *store) maybeSnapshot() {", "", true},
		{"kv@v1.0.0/main.go", "func compact() {", "", true},
		{"kv/main.go", "// There are no snapshots.", "", false},
		{"kv/main.go", "func keys() []string { return slices.Compact(all) }", "", false},
		{"kv/main.go", "", "example.org/raft@v1.0.0/file_snapshot.go", true},
		{"kv/main.go", "", "example.org/lsm@v1.0.0/compaction.go", true},
		{"kv/main.go", "", "example.org/trace@v1.0.0/snapshot.go", false},
	} {
		b := &Binary{compiled: []string{tt.main, tt.library}, sources: new(sync.Map)}
		b.sources.Store(tt.main, []string{tt.line})
		if got := b.HasSnapshots(); got != tt.want {
			t.Errorf("%+v: got %v", tt, got)
		}
	}
}

func TestAllPackagesOfARequiredServerAreRead(t *testing.T) {
	const store = "kv@v1.0.0/store/store.go"
	b := &Binary{compiled: []string{"kv@v1.0.0/cmd/kv/main.go", store}, sources: new(sync.Map)}
	b.sources.Store(store, []string{"func (s *Store) Compact() {"})
	if !b.HasSnapshots() {
		t.Error("the function Compact was not found")
	}
}
