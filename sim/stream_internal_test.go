package sim

import "testing"

func TestStreamKeepsItsOrderAtAnyLength(t *testing.T) {
	var st stream
	for i := range 3 * longStream {
		st.items = append(st.items, item{due: Time(i)})
	}
	for i := range 3 * longStream {
		if got := st.pop().due; got != Time(i) {
			t.Fatalf("got the item %d, want %d", got, i)
		}
	}
	if len(st.items) != 0 {
		t.Errorf("%d items are left", len(st.items))
	}
}

func TestPopDoesNotMoveALongStream(t *testing.T) {
	st := stream{items: make([]item, 1000)}
	second := &st.items[1]
	st.pop()
	if &st.items[0] != second {
		t.Error("pop has moved the items, so draining the stream takes quadratic time")
	}
}
