package sites

import (
	"slices"
	"strings"
	"testing"
)

func TestBelowFollowsNamesThroughImportedPackages(t *testing.T) {
	const functions = "func take() {; go claim(); }; func claim() {; take(); db.Put(); }; func other() {; take(); }"
	const store = "func (d *DB) Put() {; flush(); }; func flush() {}; func Get() {}"
	for _, tt := range []struct{ name, imports, want string }{
		{"imported", `import (; "os"; "m/store"; );`, "claim m/store.DB.Put m/store.flush"},
		{"only named", `const name = "m/store";`, "claim"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s, _, _ := programOf(tt.imports+functions, store)
			var names []string
			for _, line := range s.Below("take") {
				names = append(names, line.Function)
			}
			if got := strings.Join(slices.Compact(names), " "); got != tt.want {
				t.Errorf("got %q, want %q", got, tt.want)
			}
		})
	}
}
