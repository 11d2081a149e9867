package node

import (
	"math/rand/v2"
	"strings"
	"testing"
)

const (
	ping = "\x00\x00\x08\x06\x00\x00\x00\x00\x00" + "12345678"
	// put has the fields 1: "x", 2: {1: "1.2"} and 3: 7.
	put = "\x00\x00\x11\x00\x01\x00\x00\x00\x01" + "\x00\x00\x00\x00\x0c" + "\x0a\x01x\x12\x05\x0a\x031.2\x18\x07"
)

func TestHTTP2IsSummarized(t *testing.T) {
	for _, tt := range []struct{ data, want string }{
		{http2Preface + ping + ping, "HTTP/2 preface PING"},
		{ping + put, "gRPC {x 1.2}"},
		{put[:20], "20 bytes"},
		{strings.Repeat("\x00", 9), "9 bytes"},
	} {
		if got := summary([]byte(tt.data)); got != tt.want {
			t.Errorf("%q: got %q, want %q", tt.data, got, tt.want)
		}
	}
}

func FuzzHTTP2SummaryIsOneShortLine(f *testing.F) {
	random := rand.New(rand.NewPCG(1, 1))
	for range 200 {
		data := []byte(put)
		data[random.IntN(len(data))] = byte(random.Uint32())
		f.Add(data)
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		got := strings.TrimSuffix(http2Summary(data), "…")
		if len(got) > 2*maxExcerpt || strings.ContainsFunc(got, isUnprintable) {
			t.Errorf("got %q", got)
		}
	})
}
