package node

import "testing"

func TestTimeOfAWaitSurvivesAChangeOfTheClock(t *testing.T) {
	var h clockHistory
	h.add(1000, 0)
	h.add(1010, 10)
	h.add(1100, 50) // the clock has run fast
	if h.timeOf(1010) != 10 || h.timeOf(1105) != 55 || h.clockAt(60) != 1110 || len(h) != 2 {
		t.Errorf("the readings %v give %d, %d and %d", h, h.timeOf(1010), h.timeOf(1105), h.clockAt(60))
	}
}
