package files

import (
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"io"
	"strings"
	"testing"
	"testing/iotest"
	"unicode/utf16"
)

// inUTF16 returns text in UTF-16, after a byte order mark.
func inUTF16(order binary.AppendByteOrder, text string) (data []byte) {
	for _, unit := range utf16.Encode([]rune("\ufeff" + text)) {
		data = order.AppendUint16(data, unit)
	}
	return data
}

func packed(data []byte) []byte {
	var b bytes.Buffer
	z := gzip.NewWriter(&b)
	z.Write(data)
	z.Close()
	return b.Bytes()
}

func TestJudgeTakesFilesAsTheyAreSaved(t *testing.T) {
	// The last line shows that the first cas has failed, so the file is read twice.
	history := `{"client":1,"call":1,"return":2,"op":"cas","old":"é","value":6,"output":{}}` + "\n" +
		strings.Repeat(`{"client":1,"call":3,"return":4,"op":"put","value":1}`+"\n", 2500) +
		`{"client":1,"call":5,"return":6,"op":"cas","old":1,"value":2,"output":{"swapped":true}}`
	judge := func(r io.Reader) string {
		_, text := outputOf(JudgeReader(r, "file", Options{Model: "cas-register"}))
		return text
	}
	want := judge(strings.NewReader(history))
	if !strings.Contains(want, "2502 ok") {
		t.Fatalf("the clean file gives\n%s", want)
	}

	for _, tt := range []struct {
		name string
		file []byte
	}{
		{"UTF-8 with a mark", []byte("\ufeff" + history)},
		{"UTF-16", inUTF16(binary.LittleEndian, history)},
		{"UTF-16, big-endian", inUTF16(binary.BigEndian, history)},
		{"gzip", packed([]byte("\ufeff" + history))},
		{"UTF-16 in gzip", packed(inUTF16(binary.LittleEndian, history))},
	} {
		t.Run(tt.name, func(t *testing.T) {
			if got := judge(bytes.NewReader(tt.file)); got != want {
				t.Errorf("a file gives\n%s\nwant\n%s", got, want)
			}
			if got := judge(iotest.HalfReader(bytes.NewReader(tt.file))); got != want {
				t.Errorf("a stream gives\n%s\nwant\n%s", got, want)
			}
		})
	}
}

func TestEachModelTakesPackedFilesInUTF16(t *testing.T) {
	// Most models refuse this operation, but they must refuse it for the same reason.
	const history = `{:type :invoke, :f :txn, :value [[:append 1 2]], :process 0}
{:type :ok, :f :txn, :value [[:append 1 2]], :process 0}`
	for _, name := range modelNames() {
		_, want := outputOf(JudgeReader(strings.NewReader(history), "file", Options{Model: name}))
		file := bytes.NewReader(packed(inUTF16(binary.LittleEndian, history)))
		if _, got := outputOf(JudgeReader(file, "file", Options{Model: name})); got != want {
			t.Errorf("%s gives\n%s\nwant\n%s", name, got, want)
		}
	}
}

func TestJudgeExplainsADamagedArchive(t *testing.T) {
	_, got := outputOf(JudgeReader(strings.NewReader("\x1f\x8bxx"), "file", Options{Model: "kv"}))
	if want := "file: want a file that gzip can unpack: unexpected EOF"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
