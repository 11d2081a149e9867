package build

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"

	"schism/scenarios/harness"
)

// Sources is the harness.Deployment.Sources of a system, and lists its plain binaries.
type Sources []*Binary

// Record returns the identities of the sources, one word for each.
func (s Sources) Record() string {
	var words []string
	for _, b := range s {
		words = append(words, b.RecordSource())
	}
	return strings.Join(words, " ")
}

// setUp is the type of harness.System.Setup.
type setUp = func(*harness.Run) harness.System

// hushedSetups maps each *harness.Run that is in a hushed setup to its *Hush. The user's code may wrap the setup of a
// system, so there is no argument in which to pass that.
var hushedSetups sync.Map

// Hush returns a setup whose runs hush the log statements that were added since Record has returned the given line. It
// returns nil if there are none.
func (s Sources) Hush(recorded string, plain setUp) setUp {
	words := strings.Fields(recorded)
	if len(words) != len(s) {
		return nil
	}

	h := &Hush{identities: map[string]string{}, binaries: map[*Binary]*Binary{}}
	for i, b := range s {
		h.identities[b.Dir] = words[i]
		h.BinaryFor(b)
	}
	if len(h.places) == 0 {
		return nil
	}

	notice := "these log statements are new, and do not change the run: " + ListPlaces(h.places)
	return func(r *harness.Run) harness.System {
		hushedSetups.Store(r, h)
		defer hushedSetups.Delete(r)
		r.Notice(notice)
		return plain(r)
	}
}

// HushOf returns the builds of a hushed run, or nil for another. It must be called during the setup of r.
func HushOf(r *harness.Run) *Hush {
	value, _ := hushedSetups.Load(r)
	h, _ := value.(*Hush)
	return h
}

// Hush holds the hushed builds for one earlier source. It is safe for concurrent use.
type Hush struct {
	// identities maps the folder of each main package to the identity of its earlier source.
	identities map[string]string

	mu       sync.Mutex
	binaries map[*Binary]*Binary
	places   []string
}

// BinaryFor returns the binary that replaces a plain one, which may have the race detector.
func (h *Hush) BinaryFor(plain *Binary) *Binary {
	h.mu.Lock()
	defer h.mu.Unlock()
	if b := h.binaries[plain]; b != nil {
		return b
	}

	h.binaries[plain] = plain
	added := plain.NewLogs(h.identities[plain.Dir])
	if added == nil {
		return plain
	}
	hushed, err := added.Build(context.Background(), added.Hushed(), os.Stderr)
	if err != nil {
		fmt.Fprintf(os.Stderr, "schism: the new log statements of %s may change the run: %v\n", plain.Name, err)
		return plain
	}

	h.binaries[plain] = hushed
	for _, place := range added.Places() {
		if !slices.Contains(h.places, place) {
			h.places = append(h.places, place)
		}
	}
	return hushed
}
