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
	// The package jsontext would not do, since a user's module may need GOEXPERIMENT=nojsonv2.
	d := json.NewDecoder(bytes.NewReader(r.data))
	d.UseNumber()
	if v = jsonValue(r, d, jsonToken(r, d), 0); r.err == nil {
		r.data = r.data[d.InputOffset():]
	}
	return v, "", true
}

// jsonValue decodes the value that begins with the token first. Tokens keep the order of fields. r only counts values
// and holds the error.
func jsonValue(r *reader, d *json.Decoder, first json.Token, depth int) value {
	if !r.enter(depth) {
		return nil
	}
	switch first := first.(type) {
	case json.Number:
		return number(shorten(string(first), maxString))
	case string:
		return unlessBase64(first)
	case bool:
		return first
	}

	// The loops do not call d.More, after which the end of the data would count as a syntax error.
	switch first {
	case json.Delim('['):
		var elements list
		for token := jsonToken(r, d); r.err == nil && token != json.Delim(']'); token = jsonToken(r, d) {
			elements = append(elements, jsonValue(r, d, token, depth+1))
		}
		return elements
	case json.Delim('{'):
		var fields record
		for token := jsonToken(r, d); r.err == nil && token != json.Delim('}'); token = jsonToken(r, d) {
			name, _ := token.(string)
			fields = append(fields, field{name, jsonValue(r, d, jsonToken(r, d), depth+1)})
		}
		return fields
	}
	return nil
}

// jsonToken reads the next token. After an error, it returns nil.
func jsonToken(r *reader, d *json.Decoder) json.Token {
	if r.err != nil {
		return nil
	}
	token, err := d.Token()
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		r.fail(ErrShort)
	} else if err != nil {
		r.fail(errFormat)
	}
	return token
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
