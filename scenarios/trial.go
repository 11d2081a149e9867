package scenarios

import (
	"fmt"
	"io"
	"strings"
	"sync"
)

// warned holds the warnings of trial runs that this process has printed.
var warned sync.Map

// Try makes the trial runs of the systems in the table; see System.Trial. It writes each warning to w, once in a
// process, and returns the first error. Every hunt calls it. Mutants have no trial.
func (t Table) Try(w io.Writer) error {
	for _, s := range t {
		if s.System.Trial == nil || s.Mutant() {
			continue
		}
		warnings, err := s.System.Trial(s)
		if err != nil {
			return err
		}
		for _, text := range warnings {
			if w == io.Discard {
				break // a later hunt may still print them
			}
			if _, seen := warned.LoadOrStore(text, true); !seen {
				fmt.Fprintf(w, "\nWARNING: %s\n\n", strings.ReplaceAll(text, "\n", "\n  "))
			}
		}
	}
	return nil
}
