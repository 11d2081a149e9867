//go:build expensive

package zoo

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"schism/scenarios/internal/failure/explain"
)

func TestOperationsThatTheViolationIsNotAboutAreToldOnce(t *testing.T) {
	i := slices.IndexFunc(recipeMutants, func(m raftMutant) bool {
		return m.bug == "in an election among clients, a deposed winner can still publish a value as leader"
	})
	m := &recipeMutants[i]
	s := told(shrunken(t, m.mutated(), m.seed, 300), t)
	folded := regexp.MustCompile(`c\d +<- n\d: get election/ .* \(at least \d+ times.*\)\n`)
	if text := s.String(); !folded.MatchString(text) {
		t.Errorf("the slice tells of all reads:\n%s", text)
	}
}

func TestSliceOfAJudgementNamesTheOperations(t *testing.T) {
	m := &raftMutants[11] // a range is read in two pieces
	c := shrunken(t, m.mutated(), m.seed, 200)
	r, s, err := c.Explain()
	if err != nil {
		t.Fatal(err)
	}
	for _, op := range r.Judged().Core {
		call := strings.TrimSuffix(explain.Shortened(fmt.Sprintf("calls %v", op.Input), explain.MaxSliceCall), "…")
		if text := s.String(); !strings.Contains(text, call) {
			t.Errorf("the slice does not tell of %v:\n%s", op.Input, text)
		}
	}
}
