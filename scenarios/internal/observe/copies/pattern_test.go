package copies

import (
	"encoding/base64"
	"encoding/hex"
	"slices"
	"testing"
)

func TestReportsDoNotFindAValueWithinAnotherNumber(t *testing.T) {
	longer := []Pattern{NewPattern("1.25"), NewPattern("11.2")}
	for data, want := range map[string]bool{
		"1.2": true, "1.2~8Bab": true, "x=1.2.": true, "\x031.2\x00": true, "1.25 1.2": true,
		"\x031.20\x01": true, // in protobuf, '0' is the tag of the field 6
		"1.25":         false, "11.2": false, "127.0.1.2": false, "1.2.3": false, "": false,
		"00:00:01.234Z": false, "\x041.25\x00": false, "\x0411.2\x00": false,
	} {
		if got := NewPattern("1.2").StandsIn([]byte(data), longer); got != want {
			t.Errorf("%q: got %v", data, got)
		}
	}
	for data, want := range map[string]bool{
		"GET /x HTTP/1.1\r\nUser-Agent: Go-http-client/1.1\r\n": false, "PUT /x/1.1 HTTP/1.1\r\n": true,
	} {
		if got := NewPattern("1.1").StandsIn([]byte(data), nil); got != want {
			t.Errorf("%q: got %v", data, got)
		}
	}
	for _, encode := range []func([]byte) string{hex.EncodeToString, base64.StdEncoding.EncodeToString} {
		for _, prefix := range []string{"", "=", "x="} {
			for text, want := range map[string]bool{"1.2;": true, "1.25;": false, "11.2;": false, "1.3;": false} {
				data := encode([]byte(prefix + text))
				if got := NewPattern("1.2").StandsIn([]byte(data), longer); got != want {
					t.Errorf("%q as %s: got %v", prefix+text, data, got)
				}
			}
		}
	}
}

func TestValueIsFoundBehindAKeyThatEndsInADigit(t *testing.T) {
	longer := []Pattern{NewPattern("74.2"), NewPattern("4.25")}
	for _, tt := range []struct {
		data string
		want bool
	}{{"k474.2~16Babc", true}, {"k474.2\n", true}, {"k474.25\n", false}, {"k574.2\n", false}} {
		t.Run(tt.data, func(t *testing.T) {
			if got := NewPattern("4.2").Behind("k47").StandsIn([]byte(tt.data), longer); got != tt.want {
				t.Errorf("got %v", got)
			}
		})
	}
}

// A broadcast has values such as 0, of which base64 may keep no whole character.
func TestValueOfOneCharacterIsFound(t *testing.T) {
	for data, want := range map[string]bool{"": false, "[]": false, "[1 2]": false, "ABCD": false, "[0 1]": true} {
		if got := NewPattern("0").StandsIn([]byte(data), nil); got != want {
			t.Errorf("%q: got %v", data, got)
		}
	}
}

func TestParseFindsTheVerbTheKeyAndTheValue(t *testing.T) {
	for text, want := range map[string][3]string{
		"": {}, "read": {"read"}, "get x": {"get", "x"}, "put x 1.2": {"put", "x", "1.2"},
		"put x five": {"put", "x", "five"}, "cas x 1.1 probe.2": {"cas", "x", "probe.2"},
	} {
		if op := Parse(text); !slices.Equal([]string{op.Verb, op.Key, op.Value}, want[:]) {
			t.Errorf("%q: got %+v", text, op)
		}
	}
	if got, want := Mark("cas x 1.1 2.10", "77"), "cas x 1.177 2.1077"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
