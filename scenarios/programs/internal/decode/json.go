package decode

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"errors"
	"io"
	"strings"
)

// nextJSON is the [codec] of JSON. It accepts only objects and arrays, since other values have no end of their own.
func nextJSON(r *reader) (v value, name string, ok bool) {
	const space = " \t\r\n"
	if rest := bytes.TrimLeft(r.data, space); len(rest) < len(r.data) {
		r.data = rest
		return nil, "", false
	}
	if r.data[0] != '{' && r.data[0] != '[' {
		r.fail(errFormat)
		return nil, "", false
	}
	d := json.NewDecoder(bytes.NewReader(r.data))
	d.UseNumber()
	if v = jsonValue(r, d, 0); r.err == nil {
		r.data = r.data[d.InputOffset():]
	}
	return v, "", true
}

// jsonValue decodes tokens, which keeps the order of fields. r only counts values and holds the error.
func jsonValue(r *reader, d *json.Decoder, depth int) value {
	if !r.enter(depth) {
		return nil
	}
	token, err := d.Token()
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		r.fail(ErrShort)
	} else if err != nil {
		r.fail(errFormat)
	}
	switch token := token.(type) {
	case json.Number:
		return number(shorten(string(token), maxString))
	case string:
		return unlessBase64(token)
	case bool:
		return token
	case json.Delim:
		if token == '[' || token == '{' {
			return jsonComposite(r, d, token, depth)
		}
	}
	return nil
}

// jsonComposite decodes an array or an object after its opening bracket.
func jsonComposite(r *reader, d *json.Decoder, bracket json.Delim, depth int) value {
	var elements list
	var fields record
	for d.More() && r.err == nil {
		if bracket == '[' {
			elements = append(elements, jsonValue(r, d, depth+1))
		} else if name, err := d.Token(); err == nil {
			key, _ := name.(string)
			fields = append(fields, field{key, jsonValue(r, d, depth+1)})
		} else {
			break
		}
	}
	if jsonValue(r, d, depth); bracket == '[' { // that is the closing bracket, or the error
		return elements
	}
	return fields
}

// unlessBase64 returns the text that s encodes, as encoding/json does with a []byte, or else s itself. A short string
// without padding stays, since it may be a word that decodes by chance.
func unlessBase64(s string) string {
	const certain = 8
	b, err := base64.StdEncoding.Strict().DecodeString(s)
	isASCII := !bytes.ContainsFunc(b, func(r rune) bool { return r < ' ' || r > '~' })
	if err == nil && isASCII && (len(s) >= certain || strings.HasSuffix(s, "=") || bytes.Contains(b, []byte("."))) {
		return string(b)
	}
	return s
}
