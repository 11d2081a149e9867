// Package fields tests that whatever a user sets in a System takes effect, is refused, or gets a notice. It has only
// tests.
package fields
