//go:build expensive && nightly

package outside

func init() {
	fuzzCommand = `go test -run '^$' -fuzz FuzzRegister -fuzztime 2000x`
	guestRuns = "100"
	guestTests = []string{".", "./chain", "./counter", "./lease", "./register"}
}

var _ = TestGuests
var _ = TestPropertyTestsFindTheTutorialsBug
