// Package padding converts between large values and the short form in which cases and histories hold them. The short
// form "1.2~4096B" stands for 4,096 bytes: itself, followed by letters that derive from it and do not compress well.
package padding

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"schism/checker/model"
	"schism/sim"
)

// short matches a short form. Its groups are the unique part and the size, of at most 7 digits.
var short = regexp.MustCompile(`(\d+(?:\.\d+)+)~(\d{1,7})B`)

// oversized matches a text that would be a short form if its size had fewer digits.
var oversized = regexp.MustCompile(`\d+(?:\.\d+)+~\d{8,}B`)

// Oversized returns the first part of a text that looks like a short form, but is too large to be expanded, or "".
func Oversized(text string) string { return oversized.FindString(text) }

// Short returns the short form of a value of the given size, or unique if the size is 0.
func Short(unique string, size int) string {
	if size == 0 {
		return unique
	}
	return fmt.Sprintf("%s~%dB", unique, size)
}

// Remove returns a value without its size.
func Remove(value string) string { return short.ReplaceAllString(value, "$1") }

// Size returns the size in the short form of a value, or 0 if it has none.
func Size(value string) int {
	match := short.FindStringSubmatch(value)
	if match == nil {
		return 0
	}
	size, _ := strconv.Atoi(match[2]) // the pattern allows only digits
	return size
}

// filler returns the letters that follow a short form.
func filler(form string) string {
	const letters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
	b, d := make([]byte, max(0, Size(form)-len(form))), sim.Digest(0).MixString(form)
	for i := range b {
		d = d.Mix(uint64(i))
		b[i] = letters[uint64(d)>>32%uint64(len(letters))]
	}
	return string(b)
}

// Memo converts values, and remembers the letters of the longest one. A run may read its one large value hundreds of
// times, and 1 MiB of letters takes milliseconds. A nil Memo remembers nothing. A Memo is not safe for concurrent use.
type Memo struct{ form, letters string }

func (m *Memo) filler(form string) string {
	if m != nil && m.form == form {
		return m.letters
	}
	letters := filler(form)
	if m != nil && len(letters) >= len(m.letters) {
		*m = Memo{strings.Clone(form), letters} // form may be a part of a large reply
	}
	return letters
}

// Expand returns r with its values in full.
func Expand(r model.Request) model.Request { return (*Memo)(nil).Expand(r) }

// Contract returns r with its values in their short forms.
func Contract(r model.Reply) model.Reply { return (*Memo)(nil).Contract(r) }

// Expand is like the function [Expand].
func (m *Memo) Expand(r model.Request) model.Request {
	expand := func(value string) string {
		return short.ReplaceAllStringFunc(value, func(form string) string { return form + m.filler(form) })
	}
	r.Value, r.Old, r.Txn = expand(r.Value), expand(r.Old), slices.Clone(r.Txn)
	for i := range r.Txn {
		r.Txn[i].Value = expand(r.Txn[i].Value)
	}
	return r
}

// Contract is like the function [Contract].
func (m *Memo) Contract(r model.Reply) model.Reply {
	r.Value = m.contract(r.Value)
	r.Values = slices.Clone(r.Values)
	for i := range r.Values {
		r.Values[i] = m.contract(r.Values[i])
	}
	return r
}

// contract shortens each value in a text. The first whose letters are wrong ends the result, with a remark that makes
// it differ from every written value: "1.2~4096B(differs-at-byte-512)".
func (m *Memo) contract(text string) string {
	var b strings.Builder
	for {
		at := short.FindStringIndex(text)
		if at == nil {
			return b.String() + text
		}
		form, rest := text[at[0]:at[1]], text[at[1]:]
		b.WriteString(text[:at[1]])
		want := m.filler(form)
		if !strings.HasPrefix(rest, want) {
			same := 0
			for same < len(rest) && want[same] == rest[same] {
				same++
			}
			return fmt.Sprintf("%s(differs-at-byte-%d)", b.String(), len(form)+same)
		}
		text = rest[len(want):]
	}
}
