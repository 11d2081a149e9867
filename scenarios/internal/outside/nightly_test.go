//go:build expensive && nightly

package outside

func init() {
	fuzzCommand = `go test -run '^$' -fuzz FuzzRegister -fuzztime 2000x`
	guestRuns = "100"
}

var _ = TestGuests
var _ = TestPropertyTestsFindTheTutorialsBug
