package programio_test

import (
	"testing"

	"schism/scenarios/internal/observe/programio"
	"schism/sim"
)

func TestStallQuotesEachStatementOnce(t *testing.T) {
	var quotes []programio.Quote
	for n := range sim.NodeID(3) {
		quotes = append(quotes,
			programio.Quote{Kind: programio.RepeatedLine, Server: n + 1, Text: "not leader", Statement: "a", Count: 70})
	}
	quotes = append(quotes,
		programio.Quote{Kind: programio.RareLine, Server: 3, Text: "no known peers", Statement: "b", Count: 1})

	const want = `
    n1 keeps logging, at least 70 times, last at 0.000000s: not leader (similar on n2 and n3)
    n3 has also logged, at 0.000000s: no known peers`
	if got := programio.DescribeQuotes(quotes); got != want {
		t.Errorf("got%s\nwant%s", got, want)
	}
}
