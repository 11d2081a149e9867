package copies

import (
	"bytes"
	"encoding/base64"
	"encoding/hex"
	"iter"
	"slices"
	"strings"
)

// Pattern finds a text in data: as it is, which is its first form, in hexadecimal, or in base64.
type Pattern []form

// form is one encoding of a text.
type form struct {
	bytes []byte
	// next lists the characters of which one must follow, or is "".
	next string
	// key is the text that may directly precede the first form, or is empty.
	key []byte
}

const base64Alphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/"

// NewPattern returns the pattern of a text that is not empty.
func NewPattern(text string) Pattern {
	p := Pattern{{bytes: []byte(text)}, {bytes: []byte(hex.EncodeToString([]byte(text)))}}
	// Base64 depends on the offset of the text, in groups of 3 bytes. The characters at its edges also encode the
	// neighbouring bytes. The first is left out. But the last distinguishes "1.2" from "1.3", so it must be one of the
	// characters that begin with the right bits.
	for offset := range 3 {
		encoded := base64.RawStdEncoding.EncodeToString(append(make([]byte, offset), text...))
		bits := 8 * (offset + len(text))
		f := form{bytes: []byte(encoded[(8*offset+5)/6 : bits/6])}
		if known := bits % 6; known > 0 {
			first := strings.IndexByte(base64Alphabet, encoded[bits/6])
			f.next = base64Alphabet[first : first+1<<(6-known)]
		}
		if len(f.bytes) > 0 { // a single byte can be all edge
			p = append(p, f)
		}
	}
	return p
}

// Behind returns p for a value that is stored under the given key. Many logs have nothing between the two, so that the
// value 4.2 of the key k47 looks like a part of the number 474.2.
func (p Pattern) Behind(key string) Pattern {
	p = slices.Clone(p)
	p[0].key = []byte(key)
	return p
}

// OccursIn reports whether data contains the text in any form. A match may be part of a longer number. That is good
// enough for aiming a fault, where a wrong match costs little; reports use [Pattern.StandsIn].
func (p Pattern) OccursIn(data []byte) bool {
	for range p.matches(data) {
		return true
	}
	return false
}

// StandsIn is like OccursIn, but it rejects the matches that are probably due to chance: those within a longer number
// in a text, and those within a match of one of the longer patterns. The caller passes the other values of the run that
// contain this one, since binary data does not show where a value ends: 1.2 is not in "\x041.25\x00" if a client has
// written 1.25.
func (p Pattern) StandsIn(data []byte, longer []Pattern) bool {
	for range p.Places(data, longer) {
		return true
	}
	return false
}

// Places yields the start and the end of each match that [Pattern.StandsIn] accepts.
func (p Pattern) Places(data []byte, longer []Pattern) iter.Seq2[int, int] {
	return func(yield func(from, to int) bool) {
		for from, to := range p.matches(data) {
			start := 0
			if key := p[0].key; len(key) > 0 && bytes.HasSuffix(data[:from], key) {
				start = from // the digits of the key belong to no number
			}
			isPlain := bytes.Equal(data[from:to], p[0].bytes) // in an encoding, digits are ordinary neighbours
			isChance := isPlain && (isInLongerNumber(data[start:], from-start, to-start) || isVersion(data, from))
			if !isChance && !isCovered(data[start:], from-start, to-start, longer) && !yield(from, to) {
				return
			}
		}
	}
}

// MayStandIn reports whether data has the text as it is, outside the matches of the longer patterns. Unlike
// [Pattern.StandsIn], it accepts a part of a longer number, since a store may put any digits next to a value.
func (p Pattern) MayStandIn(data []byte, longer []Pattern) bool {
	for from := 0; ; from++ {
		i := bytes.Index(data[from:], p[0].bytes)
		if i < 0 {
			return false
		}
		from += i
		if !isCovered(data, from, from+len(p[0].bytes), longer) {
			return true
		}
	}
}

// isVersion reports whether the number at data[from:] is one of the versions in an HTTP message, such as "HTTP/1.1".
// That is also the first value of a run.
func isVersion(data []byte, from int) bool {
	return bytes.HasSuffix(data[:from], []byte("HTTP/")) || bytes.HasSuffix(data[:from], []byte("http-client/"))
}

// matches yields the start and the end of each match in data.
func (p Pattern) matches(data []byte) iter.Seq2[int, int] {
	return func(yield func(from, to int) bool) {
		for _, f := range p {
			if f.isRuledOut(data) {
				continue
			}
			for from := 0; ; from++ {
				i := bytes.Index(data[from:], f.bytes)
				if i < 0 {
					break
				}
				from += i
				if f.fitsAt(data, from) && !yield(from, from+len(f.bytes)) {
					return
				}
			}
		}
	}
}

// isRuledOut is a quick test for large data, which mostly consists of the letters of a padded value. A search stops at
// each occurrence of its first byte, so it is much faster if it begins at a digit of the form.
func (f form) isRuledOut(data []byte) bool {
	const large = 16 << 10
	if len(data) < large {
		return false
	}
	digit := bytes.IndexAny(f.bytes, "0123456789")
	return digit > 0 && !bytes.Contains(data, f.bytes[digit:])
}

// isCovered reports whether a match of one of the patterns in data includes data[from:to].
func isCovered(data []byte, from, to int, patterns []Pattern) bool {
	for _, p := range patterns {
		for start, end := range p.matches(data) {
			if start <= from && to <= end {
				return true
			}
		}
	}
	return false
}

// isInLongerNumber reports whether data[from:to] is part of a longer number that has text on both sides, as 1.2 is in
// the time "00:00:01.234Z". Next to a byte that is no text, a digit may as well be a length or a tag.
func isInLongerNumber(data []byte, from, to int) bool {
	isDigit := func(i int) bool { return 0 <= i && i < len(data) && '0' <= data[i] && data[i] <= '9' }
	isText := func(i int) bool {
		return i < 0 || i >= len(data) || ' ' <= data[i] && data[i] <= '~' || data[i] == '\n'
	}
	start, end := from, to
	for isDigit(start - 1) {
		start--
	}
	for isDigit(end) || isDigit(end+1) && data[end] == '.' {
		end++
	}
	return end-start > to-from && isText(start-1) && isText(end)
}

// fitsAt reports whether the bytes around a match allow it. A match must not continue an address, as "1.2" does in
// "127.0.1.2". A mere digit next to it is no reason for doubt, since binary formats have lengths and tags there.
func (f form) fitsAt(data []byte, at int) bool {
	if at >= 2 && data[at-1] == '.' && '0' <= data[at-2] && data[at-2] <= '9' {
		return false
	}
	end := at + len(f.bytes)
	return f.next == "" || end < len(data) && strings.IndexByte(f.next, data[end]) >= 0
}
