package command

// This file merges the data segments of a WebAssembly module. The binary format is defined in chapter 5 of the
// WebAssembly Core Specification.

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
)

// wasmHeader is the magic number and the version with which a module starts.
const wasmHeader = "\x00asm\x01\x00\x00\x00"

// The IDs of sections.
const (
	wasmData      = 11
	wasmDataCount = 12
)

// The bytes around the address of a segment that fills memory 0 at a constant address.
const (
	segmentOpening = "\x00\x41" // active in memory 0, i32.const
	segmentClosing = "\x0b"     // end
)

// signBit is set in the last byte of a negative number in signed LEB128.
const signBit = 0x40

// maxMergedSize bounds the merged segment, in bytes. A few distant segments could otherwise fill gigabytes.
const maxMergedSize = 64 << 20

// errKeepSegments is the error for segments that may be valid, but cannot be merged.
var errKeepSegments = errors.New("the data segments cannot be merged")

// dataSegment is a part of the initial memory of a module.
type dataSegment struct {
	address int64
	data    []byte
}

// mergeSegments returns a module that has the same initial memory as module, in one data segment. Go's linker cuts the
// memory at its zeros into up to 100,000 segments, whose addresses take far more room after compression than the zeros.
//
// The module must not import its memory, since the gaps between the segments are filled with zeros. If its segments
// have a form that Go's linker does not write today, it is returned unchanged: a larger page is better than none.
func mergeSegments(module []byte) ([]byte, error) {
	merged, err := replaceDataSection(module)
	if errors.Is(err, errKeepSegments) {
		return module, nil
	}
	return merged, err
}

// replaceDataSection returns a copy of module whose data section has at most one segment.
func replaceDataSection(module []byte) ([]byte, error) {
	rest, isModule := bytes.CutPrefix(module, []byte(wasmHeader))
	if !isModule {
		return nil, errors.New("it does not start with the header of WebAssembly 1")
	}

	merged := []byte(wasmHeader)
	hasData := false
	for len(rest) > 0 {
		id := rest[0]
		start := len(module) - len(rest)
		content, after, err := cutVector(rest[1:])
		if err != nil {
			return nil, fmt.Errorf("section %d at byte %d: %w", id, start, err)
		}

		switch {
		case id == wasmDataCount:
			// This section allows instructions to refer to segments by their index.
			return nil, errKeepSegments
		case id != wasmData:
			merged = append(merged, rest[:len(rest)-len(after)]...)
		case hasData:
			return nil, fmt.Errorf("a second data section at byte %d", start)
		default:
			hasData = true
			if content, err = mergeDataSection(content); err != nil {
				return nil, fmt.Errorf("the data section at byte %d: %w", start, err)
			}
			merged = appendVector(append(merged, id), content)
		}
		rest = after
	}
	return merged, nil
}

// mergeDataSection returns the content of a data section with at most one segment.
func mergeDataSection(content []byte) ([]byte, error) {
	segments, err := readSegments(content)
	if err != nil || len(segments) == 0 {
		return content, err
	}

	low := int64(math.MaxInt64)
	high := int64(0)
	for _, s := range segments {
		low = min(low, s.address)
		high = max(high, s.address+int64(len(s.data)))
	}
	if high-low > maxMergedSize {
		return nil, errKeepSegments
	}

	// Where segments overlap, the later one wins, as it does when a module is instantiated.
	memory := make([]byte, high-low)
	for _, s := range segments {
		copy(memory[s.address-low:], s.data)
	}
	return appendSegment([]byte{1}, dataSegment{low, memory}), nil
}

// readSegments parses the content of a data section. The segments alias content.
func readSegments(content []byte) ([]dataSegment, error) {
	count, rest, err := cutUint32(content)
	if err != nil {
		return nil, fmt.Errorf("the number of segments: %w", err)
	}

	var segments []dataSegment
	for i := range count {
		var s dataSegment
		if s, rest, err = cutSegment(rest); err != nil {
			return nil, fmt.Errorf("segment %d of %d: %w", i+1, count, err)
		}
		segments = append(segments, s)
	}
	if len(rest) > 0 {
		return nil, errors.New("it continues after its last segment")
	}
	return segments, nil
}

// cutSegment parses the segment at the start of b.
func cutSegment(b []byte) (s dataSegment, rest []byte, err error) {
	if len(b) < len(segmentOpening) {
		return s, nil, errors.New("the section ends before it")
	}
	operand, isConstant := bytes.CutPrefix(b, []byte(segmentOpening))
	if !isConstant {
		return s, nil, errKeepSegments
	}

	// The operand of i32.const is signed. A negative one stands for an address from 2 GiB on.
	if _, size := binary.Uvarint(operand); size > 0 && operand[size-1]&signBit != 0 {
		return s, nil, errKeepSegments
	}
	if s.address, rest, err = cutUint32(operand); err != nil {
		return s, nil, fmt.Errorf("its address: %w", err)
	}
	if len(rest) == 0 {
		return s, nil, errors.New("the section ends after its address")
	}
	rest, isClosed := bytes.CutPrefix(rest, []byte(segmentClosing))
	if !isClosed {
		// The address is the result of further instructions.
		return s, nil, errKeepSegments
	}

	s.data, rest, err = cutVector(rest)
	return s, rest, err
}

// appendSegment appends the encoding of s.
func appendSegment(b []byte, s dataSegment) []byte {
	b = binary.AppendUvarint(append(b, segmentOpening...), uint64(s.address))
	if last := &b[len(b)-1]; *last&signBit != 0 {
		// The address would be read as negative, so it needs another byte.
		*last |= 0x80
		b = append(b, 0)
	}
	return appendVector(append(b, segmentClosing...), s.data)
}

// cutUint32 parses the number at the start of b, which is encoded in unsigned LEB128.
func cutUint32(b []byte) (n int64, rest []byte, err error) {
	value, size := binary.Uvarint(b)
	if size == 0 {
		return 0, nil, errors.New("a number is cut off")
	}
	if size < 0 || size > binary.MaxVarintLen32 || value > math.MaxUint32 {
		return 0, nil, errors.New("a number has more than 32 bits")
	}
	return int64(value), b[size:], nil
}

// cutVector parses the bytes at the start of b, which follow their length.
func cutVector(b []byte) (data, rest []byte, err error) {
	length, rest, err := cutUint32(b)
	if err != nil {
		return nil, nil, err
	}
	if length > int64(len(rest)) {
		return nil, nil, fmt.Errorf("its length is %d, but the input ends after %d", length, len(rest))
	}
	return rest[:length], rest[length:], nil
}

// appendVector appends the length of data, and data.
func appendVector(b, data []byte) []byte {
	return append(binary.AppendUvarint(b, uint64(len(data))), data...)
}
