package scenarios

import (
	"sync"

	"schism/scenarios/harness"
)

// testProfile adds up the code coverage of all hunts of a test binary.
var testProfile struct {
	sync.Mutex
	CodeCoverage
}

// prepareCoverage builds the programs with counters, if SCHISM_COVERPROFILE asks for them and there are any.
func (h *testHunt) prepareCoverage() {
	h.t.Helper()
	if h.CoverProfile == "" {
		return
	}
	switch err := harness.PrepareCodeCoverage(h.s); err {
	case harness.ErrNoPrograms:
	case nil:
		h.code = new(CodeCoverage)
	default:
		h.t.Fatalf("SCHISM_COVERPROFILE: %v", err)
	}
}

// saveCoverage adds the code coverage of the hunt to the profile. It writes the file after each hunt, since no hunt can
// detect that it is the last one.
func (h *testHunt) saveCoverage() {
	h.t.Helper()
	if h.code == nil {
		return
	}
	testProfile.Lock()
	defer testProfile.Unlock()
	testProfile.Add(h.code)
	if err := testProfile.Save(h.CoverProfile); err != nil {
		h.t.Errorf("SCHISM_COVERPROFILE: %v", err)
	}
}
