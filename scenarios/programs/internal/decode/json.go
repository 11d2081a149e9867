package decode

import (
	"bytes"
	"encoding/base64"
	"encoding/json/jsontext"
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
	d := jsontext.NewDecoder(bytes.NewBuffer(r.data), jsontext.AllowDuplicateNames(true),
		jsontext.AllowInvalidUTF8(true))
	if v = jsonValue(r, d, 0); r.err == nil {
		r.data = r.data[d.InputOffset():]
	}
	return v, "", true
}

// jsonValue decodes tokens, which keeps the order of fields. r only counts values and holds the error.
func jsonValue(r *reader, d *jsontext.Decoder, depth int) value {
	if !r.enter(depth) {
		return nil
	}
	switch token := jsonToken(r, d); token.Kind() {
	case jsontext.KindNumber:
		return number(shorten(token.String(), maxString))
	case jsontext.KindString:
		return unlessBase64(token.String())
	case jsontext.KindTrue, jsontext.KindFalse:
		return token.Bool()
	case jsontext.KindBeginArray:
		var elements list
		for r.err == nil && d.PeekKind() != jsontext.KindEndArray {
			elements = append(elements, jsonValue(r, d, depth+1))
		}
		jsonToken(r, d)
		return elements
	case jsontext.KindBeginObject:
		var fields record
		for r.err == nil && d.PeekKind() != jsontext.KindEndObject {
			name := jsonToken(r, d).String()
			fields = append(fields, field{name, jsonValue(r, d, depth+1)})
		}
		jsonToken(r, d)
		return fields
	}
	return nil
}

// jsonToken reads the next token. After an error, it returns the zero token.
func jsonToken(r *reader, d *jsontext.Decoder) jsontext.Token {
	if r.err != nil {
		return jsontext.Token{}
	}
	token, err := d.ReadToken()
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
