// Package literal parses the numbers in history files, and initial states such as "x=1 y=2".
package literal

import (
	"cmp"
	"strconv"
	"strings"
)

// maxExponent bounds the exponent of a number, and so the length of its canonical form. It covers all of float64.
const maxExponent = 400

// Number returns the canonical form of a decimal number of JSON or EDN, without rounding: "+1.50", "15e-1" and "1.5M"
// all give "1.5". It returns false if text is no number. Digits with a leading zero, such as "007", are none.
func Number(text string) (string, bool) {
	if text == "" || text[0] > '9' {
		return "", false
	}
	if Digits(text) && (text[0] != '0' || text == "0") {
		return text, true
	}
	sign := ""
	if text[0] == '-' || text[0] == '+' {
		sign, text = strings.TrimPrefix(text[:1], "+"), text[1:]
	}
	if strings.HasSuffix(text, "N") || strings.HasSuffix(text, "M") {
		text = text[:len(text)-1]
	}
	exponent := 0
	if at := strings.IndexAny(text, "eE"); at >= 0 {
		var err error
		if exponent, err = strconv.Atoi(text[at+1:]); err != nil || exponent > maxExponent || exponent < -maxExponent {
			return "", false
		}
		text = text[:at]
	}
	whole, fraction, _ := strings.Cut(text, ".")
	if !Digits(whole) || fraction != "" && !Digits(fraction) || whole[0] == '0' && whole != "0" {
		return "", false
	}
	if text = shift(whole+fraction, len(whole)+exponent); text == "0" {
		return text, true
	}
	return sign + text, true
}

// shift returns digits with a decimal point at the given index, and without needless zeros.
func shift(digits string, point int) string {
	digits = strings.Repeat("0", max(0, -point)) + digits + strings.Repeat("0", max(0, point-len(digits)))
	point = max(0, point)
	whole := cmp.Or(strings.TrimLeft(digits[:point], "0"), "0")
	if fraction := strings.TrimRight(digits[point:], "0"); fraction != "" {
		return whole + "." + fraction
	}
	return whole
}

// Digits reports whether text consists of one or more decimal digits.
func Digits(text string) bool {
	for i := range len(text) {
		if text[i] < '0' || text[i] > '9' {
			return false
		}
	}
	return text != ""
}
