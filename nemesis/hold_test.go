package nemesis_test

import (
	"testing"

	"pgregory.net/rapid"

	"schism/nemesis"
	"schism/sim"
)

func TestHoldBuilderKnowsTheLengthOfItsText(t *testing.T) {
	traffics := []sim.Traffic{acks, {Kind: "pre vote", From: c1, To: n2}, {Kind: "Ack", From: n2, To: n1}}
	rapid.Check(t, func(t *rapid.T) {
		var b nemesis.HoldBuilder
		length := len(b.Fault().String())
		counts := map[sim.Traffic]int{}
		for range rapid.IntRange(1, 30).Draw(t, "messages") {
			traffic := rapid.SampledFrom(traffics).Draw(t, "traffic")
			counts[traffic] += rapid.SampledFrom([]int{1, 2, 97}).Draw(t, "distance")
			length += b.Add(traffic, counts[traffic])
			if text := b.Fault().String(); len(text) != length {
				t.Fatalf("%q has %d bytes, not %d", text, len(text), length)
			}
		}
	})
}

func TestHoldPrintsEachTrafficOnce(t *testing.T) {
	var b nemesis.HoldBuilder
	b.Add(acks, 2)
	b.Add(sim.Traffic{Kind: "Request", From: c1, To: n2}, 1)
	b.Add(acks, 5)
	b.Add(acks, 6)
	if got := b.Fault().String(); got != "hold Ack #2 #5-6 from n1 to n2 and Request #1 from c1 to n2" {
		t.Errorf("got %q", got)
	}
}

func TestLongHoldHasFewPlainerForms(t *testing.T) {
	const ranges = 1000
	var b nemesis.HoldBuilder
	for i := range ranges {
		b.Add(acks, 2*i+1)
	}

	plainer := b.Fault().Plainer()
	removed := 0
	for _, f := range plainer {
		removed += ranges - len(f.(nemesis.HoldMessages).Messages)
	}
	if len(plainer) > 100 || removed != ranges {
		t.Errorf("%d forms remove %d ranges in all, want a few that remove each once", len(plainer), removed)
	}
}
