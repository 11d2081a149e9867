package command

import (
	"bytes"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// leb128 encodes a number that is not negative, without the code under test. The result is valid both as a signed
// and as an unsigned number if isSigned is set.
func leb128(n int, isSigned bool) string {
	if n < 64 || n < 128 && !isSigned {
		return string([]byte{byte(n)})
	}
	return string([]byte{byte(n%128 + 128)}) + leb128(n/128, isSigned)
}

func wasmSection(id byte, content string) string {
	return string([]byte{id}) + leb128(len(content), false) + content
}

func wasmSegment(address int, data string) string {
	return "\x00\x41" + leb128(address, true) + "\x0b" + leb128(len(data), false) + data
}

func dataSection(segments ...string) string {
	return wasmSection(11, leb128(len(segments), false)+strings.Join(segments, ""))
}

// TestMergedSegmentHasTheSameMemory draws segments that may be empty, overlap and come in any order.
func TestMergedSegmentHasTheSameMemory(t *testing.T) {
	// Go's linker pads the size of a section to five bytes.
	const before, after = wasmHeader + "\x05\x83\x80\x80\x80\x00\x01\x00\x01", "\x00\x05\x04name"
	for seed := range uint64(500) {
		random := rand.New(rand.NewPCG(seed, 0))
		base := random.IntN(1 << random.IntN(31))
		memory := make([]byte, 400)
		low := len(memory)
		high := 0
		var segments []string
		for range 1 + random.IntN(1<<random.IntN(9)) {
			offset := random.IntN(200)
			data := make([]byte, random.IntN(1<<random.IntN(8)))
			for i := range data {
				data[i] = byte(random.Uint32())
			}
			copy(memory[offset:], data)
			low = min(low, offset)
			high = max(high, offset+len(data))
			segments = append(segments, wasmSegment(base+offset, string(data)))
		}

		got, err := mergeSegments([]byte(before + dataSection(segments...) + after))
		if err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
		want := before + dataSection(wasmSegment(base+low, string(memory[low:high]))) + after
		if diff := cmp.Diff([]byte(want), got); diff != "" {
			t.Fatalf("seed %d (-want +got):\n%s", seed, diff)
		}
	}
}

// unmergedModules are modules, without their header, that must stay as they are.
var unmergedModules = []struct{ name, sections string }{
	{"no sections", ""},
	{"no segments", dataSection()},
	{"a passive segment", dataSection(wasmSegment(1, "a"), "\x01\x01b")},
	{"an address in a global", dataSection(wasmSegment(1, "a"), "\x00\x23\x00\x0b\x01b")},
	{"an address that is a sum", dataSection(wasmSegment(1, "a"), "\x00\x41\x01\x41\x02\x6a\x0b\x01b")},
	{"a negative address", dataSection(wasmSegment(1, "a"), "\x00\x41\x7f\x0b\x01b")},
	{"a data count", wasmSection(12, "\x02") + dataSection(wasmSegment(1, "a"), wasmSegment(3, "b"))},
	{"a large gap", dataSection(wasmSegment(1, "a"), wasmSegment(1+maxMergedSize, "b"))},
}

func TestUnusualSegmentsAreKept(t *testing.T) {
	for _, test := range unmergedModules {
		t.Run(test.name, func(t *testing.T) {
			module := wasmHeader + test.sections
			if got, err := mergeSegments([]byte(module)); err != nil || string(got) != module {
				t.Errorf("got %q and the error %v, want %q", got, err, module)
			}
		})
	}
}

var malformedModules = []struct{ name, module, want string }{
	{"empty", "", "it does not start with the header of WebAssembly 1"},
	{"no size", wasmHeader + "\x01", "section 1 at byte 8: a number is cut off"},
	{"large size", wasmHeader + "\x01\xff\xff\xff\xff\x7f", "section 1 at byte 8: a number has more than 32 bits"},
	{"short section", wasmHeader + "\x01\x05ab", "section 1 at byte 8: its length is 5, but the input ends after 2"},
	{"two data sections", wasmHeader + dataSection() + dataSection(), "a second data section at byte 11"},
	{"no count", wasmHeader + wasmSection(11, ""),
		"the data section at byte 8: the number of segments: a number is cut off"},
	{"missing segment", wasmHeader + dataSection(wasmSegment(1, "a"), ""),
		"the data section at byte 8: segment 2 of 2: the section ends before it"},
	{"short address", wasmHeader + dataSection("\x00\x41\x80"),
		"the data section at byte 8: segment 1 of 1: its address: a number is cut off"},
	{"only an address", wasmHeader + dataSection("\x00\x41\x01"),
		"the data section at byte 8: segment 1 of 1: the section ends after its address"},
	{"short data", wasmHeader + dataSection("\x00\x41\x01\x0b\x03a"),
		"the data section at byte 8: segment 1 of 1: its length is 3, but the input ends after 1"},
	{"trailing bytes", wasmHeader + dataSection(wasmSegment(1, "a")+"b"),
		"the data section at byte 8: it continues after its last segment"},
}

func TestMalformedModuleIsRefused(t *testing.T) {
	for _, test := range malformedModules {
		t.Run(test.name, func(t *testing.T) {
			if _, err := mergeSegments([]byte(test.module)); err == nil || err.Error() != test.want {
				t.Errorf("got the error %v, want %q", err, test.want)
			}
		})
	}
}

// FuzzMergeSegments checks that the input is left alone, and that a result is accepted again without a change.
func FuzzMergeSegments(f *testing.F) {
	f.Add([]byte(wasmHeader + dataSection(wasmSegment(100, "ab"), wasmSegment(64, "c"), wasmSegment(101, "de"))))
	for _, test := range unmergedModules {
		f.Add([]byte(wasmHeader + test.sections))
	}
	for _, test := range malformedModules {
		f.Add([]byte(test.module))
	}
	f.Fuzz(func(t *testing.T, module []byte) {
		original := bytes.Clone(module)
		once, err := mergeSegments(module)
		if !bytes.Equal(module, original) {
			t.Fatal("the input was changed")
		}
		if err != nil {
			return
		}
		if twice, err := mergeSegments(once); err != nil || !bytes.Equal(once, twice) {
			t.Errorf("merging again turns %d bytes into %d, with the error %v", len(once), len(twice), err)
		}
	})
}
