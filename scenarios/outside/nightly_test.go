//go:build expensive && nightly

package outside

func init() {
	printedSeeds = digestSeeds
	fuzzCommand = `go test -run '^$' -fuzz FuzzRegister -fuzztime 2000x`
	guestRuns = "100"
}
